/** Prepares the runs of `--nemesis risks`. Each has one risky setting, the plan that exposes it, and the safe values of the others. */
import { declaredBy } from '../contracts/declared-by.ts'
import type { Settings } from '../contracts/options.ts'
import { assignmentsOf } from '../core/configuration.ts'
import { UsageError } from '../core/errors.ts'
import { dashed, type OptionName, readOption } from '../core/option-rows.ts'
import { parseSettings } from '../core/option-values.ts'
import { isRisk, RISKS, type Risk, risksIn, SAFE_RISKS } from '../core/results/risks.ts'
import { loadRunPreparer, type PreparedRun, type RunPreparer } from './prepare-run.ts'
import type { ScenarioOptions } from './scenario-options.ts'

/** `--nemesis risks` refuses these options, and a cell with it does not inherit them from its suite. */
export const CHOSEN_BY_RISKS: readonly OptionName[] = [
  'time',
  'intensity',
  'beyondPromises',
  'faultTime',
  'quietTime',
  'maxOutage',
]

/** Like `loadRunPreparer`, but accepts `--nemesis risks`. The run then has the default faults, and its `trials` prepare the others. */
export async function loadPreparerWithRisks(typed: ScenarioOptions, trustPlugins = false): Promise<RunPreparer> {
  const { nemesis, ...options } = typed
  if (nemesis !== RISKS && nemesis !== SAFE_RISKS) return loadRunPreparer(typed, trustPlugins)
  const preparer = await loadRunPreparer(options, trustPlugins)
  const { name, promises } = preparer.system
  if (!promises.some(isRisk))
    throw new UsageError('UNKNOWN_NEMESIS', `${name} declares no risky settings for --nemesis ${nemesis} to try`, {
      hint: 'Choose other faults, or declare the risks as docs/reference/risks.md shows.',
    })
  if (options.producer !== undefined)
    throw new UsageError('NOT_TOGETHER', `--nemesis ${nemesis} cannot see or change the settings of your producer`, {
      hint: 'Leave out --producer, and give its settings with --client-config.',
    })
  if (options.app !== undefined)
    throw new UsageError('NOT_TOGETHER', `--nemesis ${nemesis} cannot see or change the settings of your service`, {
      hint: 'Leave out --nemesis.',
    })
  if (options.inFlight !== undefined)
    throw new UsageError('NOT_TOGETHER', `--nemesis ${nemesis} chooses the load that exposes each risk`, {
      hint: 'Leave out --in-flight, or choose other faults.',
    })
  const chosen = CHOSEN_BY_RISKS.find((option) => readOption(options, option) !== undefined)
  if (chosen !== undefined)
    throw new UsageError('NOT_TOGETHER', `--nemesis ${nemesis} cannot obey --${dashed(chosen)}`, {
      hint: 'The plan that exposes a risk has its own length and pace, and may cause an outage on purpose. Leave out the option.',
    })
  const prepareOffline = (seed: number): PreparedRun => {
    const run = preparer.prepareOffline(seed)
    return { ...run, trials: trialsOf(run, options, nemesis === SAFE_RISKS, trustPlugins) }
  }
  return {
    ...preparer,
    draft: () => ({ ...preparer.draft(), untilPlansEnd: true }),
    prepareOffline,
    prepare: async (seed) => prepareOffline(seed),
  }
}

function trialsOf(
  run: PreparedRun,
  options: ScenarioOptions,
  isSafe: boolean,
  trustPlugins: boolean,
): NonNullable<PreparedRun['trials']> {
  const { scenario, system } = run
  const prepareWith = async (set: Settings, more: ScenarioOptions = {}) => {
    const preparer = await loadRunPreparer({ ...options, ...more, set: assignmentsOf(set) }, trustPlugins)
    return preparer.prepareOffline(scenario.seed)
  }

  /** Skips each assignment that the system refuses, as Kafka refuses idempotence with acks=1. */
  async function acceptedSettings(assignments: readonly string[]): Promise<Settings> {
    let accepted = scenario.configuration?.set ?? parseSettings(options.set ?? [])
    for (const assignment of assignments) {
      const next = { ...accepted, ...parseSettings([assignment]) }
      try {
        await prepareWith(next)
        accepted = next
      } catch (error) {
        if (!(error instanceof UsageError)) throw error
      }
    }
    return accepted
  }

  return {
    isSafe,
    workload: options.workload === undefined ? undefined : scenario.workload,
    known: risksIn(declaredBy(run, scenario)),
    async prepare(risk, all, peerPort = system.runtime === 'containers' ? system.clientPort : undefined) {
      const changed = all.filter((each) => !curesToo(each, risk) || (isSafe && each === risk))
      // The risky value is spelled out, because it may be a default that depends on one of the other settings.
      const set = await acceptedSettings([...(isSafe ? [] : risk.settings), ...changed.map(safeValueOf)])
      const { nemesis, workload = scenario.workload, rate, settings = [] } = risk.exposedBy
      const required = parseSettings(isSafe ? [...settings, safeValueOf(risk)] : settings)
      return prepareWith(
        { ...set, ...required },
        {
          name: `${options.name ?? system.name}-${isSafe ? 'safe' : 'risk'}-${all.indexOf(risk) + 1}`,
          nemesis: nemesis.replaceAll('PEER_PORT', String(peerPort)),
          workload,
          ...(rate !== undefined && { rate: options.rate ?? String(rate) }),
        },
      )
    },
  }
}

/** Returns true if the safe value of `other` would also remove `risk`, as a quorum queue does for transient messages. */
function curesToo(other: Risk, risk: Risk): boolean {
  return other.instead === risk.instead || other.settings.every((each) => risk.settings.includes(each))
}

function safeValueOf({ instead, exposedBy }: Risk): string {
  return exposedBy.safeValue ?? instead
}
