/** Resolves and checks the options that put a client under test: the user's producers, and `--keep-client`. */
import type { System } from '../contracts/system.ts'
import { DEFAULTS } from '../core/defaults.ts'
import { UsageError } from '../core/errors.ts'
import type { TypedOptions } from '../core/option-rows.ts'
import { duration } from '../core/option-values.ts'
import { CONTROL, LATE_ACKS } from '../core/producers.ts'
import type { Scenario } from '../core/scenario.ts'
import { ATTACHED } from '../plugins/attached-system.ts'
import { type SystemOptions, systemAmong } from '../plugins/plugins-of-options.ts'
import { PRODUCER_WORKLOADS, producerWorkload } from '../workloads/producer.ts'
import type { Parts, ResolvedScenario } from './parts.ts'
import { wasRunning } from './possible-families.ts'

/** A lost reply makes a producer send again, and a restart makes it reconnect and find the new leader. */
const PRODUCER_FAULTS = 'lost-reply:all,kill:leader,kill:all'

function producerSupport(system: System) {
  return system.runtime === 'containers' ? system.producers : undefined
}

/** On a broker that takes producers, `--client` names the first of them. They are always kept alive. */
export function withClientAsProducer(options: TypedOptions & SystemOptions): TypedOptions & SystemOptions {
  const { client, producer = [], keepClient: _, ...others } = options
  const { system = ATTACHED, ownSystems } = options
  const commands = client === undefined ? producer : [client, ...producer]
  if (commands.length === 0 || system === ATTACHED || !producerSupport(systemAmong(ownSystems, system))) return options
  return { ...others, producer: commands }
}

/** Adapts the system and the workload to the user's producers, if there are any. Throws UsageError NOT_TOGETHER. */
export function partsWithProducers(parts: Parts, commands: readonly string[] = []): Parts {
  if (commands.length === 0) {
    if (!PRODUCER_WORKLOADS.includes(parts.workload)) return parts
    throw refused(
      `the workload '${parts.workload.name}' needs your producer`,
      'Example: --system kafka --client ./producer',
    )
  }
  const { system } = parts
  if (producerSupport(system) === undefined)
    throw refused(`ordeal cannot test a producer against ${system.name}`, 'Give --system kafka or --system rabbitmq.')
  const workload = producerWorkload(parts.workload.name, commands.length)
  if (workload === undefined)
    throw refused(`a producer cannot run the workload '${parts.workload.name}'`, 'Leave out --workload.')
  const functions = [...system.functions, CONTROL, LATE_ACKS]
  const usual = { ...system.usual, nemesis: PRODUCER_FAULTS }
  // A producer chooses its brokers itself, so the history must not name a node for its operations.
  return { ...parts, workload, system: { ...system, functions, usual, followsLeader: true } }
}

/** A run that keeps its clients alive stores their time to recover, so that a later default does not change its replay. */
export function withClientRecovery(scenario: Scenario): Scenario {
  const { keepsClients, producers, clientRecoveryMs = duration('client-recovery', DEFAULTS.clientRecovery) } = scenario
  return (keepsClients ?? producers) === undefined ? scenario : { ...scenario, clientRecoveryMs }
}

/** Throws UsageError NOT_TOGETHER if the run cannot test its clients as the options ask. */
export function checkClients(run: ResolvedScenario, hasHolders: boolean): void {
  const { scenario, system, workload } = run
  if ((scenario.inFlight ?? 1) > 1) checkWindows(run)
  if (scenario.producers !== undefined) checkProducers(run, scenario.producers.length)
  else if (scenario.keepsClients === undefined && scenario.clientRecoveryMs !== undefined)
    throw refused('--client-recovery is about clients that are kept alive', 'Add --keep-client.')
  if (scenario.keepsClients === undefined) return
  if (system.runtime === 'sim' || system.versions.length > 0)
    throw refused(`--keep-client is for your own client, and ${system.name} uses ordeal's`, 'Leave it out.')
  if (hasHolders || 'acquire' in workload.schema)
    throw refused(
      `the workload '${workload.name}' ends a client to give up its lock after an unknown outcome`,
      'Leave out --keep-client.',
    )
}

function checkWindows({ scenario, system, workload }: ResolvedScenario): void {
  if (scenario.producers !== undefined)
    throw refused("--in-flight configures ordeal's own client, and would not reach your producer", 'Leave it out.')
  if (system.runtime === 'sim' || !system.sendsWindows)
    throw refused(
      `the client of ${system.name} sends one request at a time`,
      'Leave out --in-flight, and raise --concurrency.',
    )
  if (!workload.fillsWindows)
    throw refused(
      `the workload '${workload.name}' sends one request at a time`,
      'Leave out --in-flight, or take the workload log or queue.',
    )
}

function checkProducers({ scenario, system }: ResolvedScenario, count: number): void {
  const { attached, concurrency, settings } = scenario
  if (wasRunning(attached))
    throw refused('a producer needs a cluster that ordeal starts', 'Give a compose file, or only --system.')
  if (concurrency < count)
    throw refused(`${count} producers need a --concurrency of at least ${count}`, 'Leave out --concurrency.')
  const name = producerSupport(system)?.clientSettings.find((each) => settings[each] !== system.options[each]?.default)
  if (name !== undefined)
    throw refused(
      `${name}=${settings[name]} configures ordeal's own client, and would not reach your producer`,
      'Leave it out, and configure the library in your program.',
    )
}

function refused(message: string, hint: string): UsageError {
  return new UsageError('NOT_TOGETHER', message, { hint })
}
