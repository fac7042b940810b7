/**
 * `ordeal explore` runs a campaign on all cores: many cases of a simulated system, each drawn from a seed. Seeds are
 * reported in order, so the result does not depend on the number of cores. explore-cluster.ts explores real clusters.
 */

import { availableParallelism } from 'node:os'
import { campaignText } from '../../../reports/text/campaign.ts'
import { DEFAULTS } from '../../core/defaults.ts'
import { UsageError } from '../../core/errors.ts'
import { dashed } from '../../core/option-rows.ts'
import { expectationOf, integer, malformed, SEED_MAX } from '../../core/option-values.ts'
import type { CampaignRecord } from '../../core/results/campaign-record.ts'
import { meetsExpectation } from '../../core/results/expectation.ts'
import type { Expectation } from '../../core/scenario.ts'
import {
  pluginsOfCampaign,
  requireBugCanShow,
  settingsFromOptions,
  simulatedSystem,
  workloadFromOptions,
} from '../../execute/campaign/campaign-parts.ts'
import { type Campaign, runCampaign } from '../../execute/campaign/run-campaign.ts'
import { loadNamed, systemAmong } from '../../plugins/plugins-of-options.ts'
import { Tally } from '../../simulator/campaign/tally.ts'
import { EXIT, exitCodeOf } from '../exit-codes.ts'
import { interruptible, keptIn } from '../terminal/interruptible.ts'
import { print } from '../terminal/output.ts'
import type { suite } from './suite.ts'

export type ExploreOptions = {
  readonly system?: string
  readonly plugin?: readonly string[]
  readonly set?: readonly string[]
  readonly bug?: string
  readonly workload?: string
  readonly standard?: boolean
  readonly nodes?: string
  readonly seeds?: string
  readonly firstSeed?: string
  readonly jobs?: string
  readonly untilFailure?: boolean
  readonly keep?: boolean
  readonly expect?: string
  readonly out: string
  readonly json?: boolean
}

const OF_CAMPAIGNS = [
  ...['system', 'plugin', 'set', 'bug', 'workload', 'standard', 'nodes', 'seeds', 'firstSeed', 'jobs'],
  ...['workers', 'untilFailure', 'keep', 'expect', 'out', 'json'],
]
const SEEDS_DEFAULT = '1000'
const SEEDS_MAX = 100_000_000
const WORKERS_MAX = 256

/** Prints the tally of the seeds that have run, even if a signal or an error ends the campaign early. */
export async function explore(options: ExploreOptions, elsewhere?: typeof suite): Promise<number> {
  if (await isReal(options)) return (await import('./explore-cluster.ts')).exploreCluster(options, elsewhere)
  const campaign = await campaignOf(options)
  const expected = options.expect === undefined ? undefined : expectationOf(options.expect)
  if (expected?.verdict === 'unknown' && expected.anomaly !== undefined)
    throw malformed('expect', `${options.expect}`, 'unknown without a code, because a campaign keeps no codes')
  const { system, draw, firstSeed, seeds, workers } = campaign
  const tally = new Tally({
    system,
    settings: draw.settings,
    ...(draw.standard && { standard: true }),
    firstSeed,
    marks: simulatedSystem(system).marks,
  })
  const started = performance.now()
  const printTally = () => {
    const { record } = tally
    const seconds = (performance.now() - started) / 1000
    const isCutOff = record.seeds < seeds && options.untilFailure !== true
    print(
      options.json === true
        ? `${JSON.stringify({ ...record, seconds, workers, ...(isCutOff ? { seedsWanted: seeds } : {}) })}\n`
        : campaignText(record, seconds, isCutOff ? seeds : undefined),
    )
  }
  const afterSignal = () => {
    printTally()
    return keptIn(options.out)()
  }
  try {
    await interruptible((terminal) => runCampaign(campaign, options, tally, terminal), afterSignal)
  } catch (error) {
    if (tally.record.seeds > 0) printTally()
    throw error
  }
  printTally()
  return exitCode(tally.record, expected)
}

/** Throws UsageError BAD_OPTION if a simulated system has an option for real clusters. */
async function isReal(typed: ExploreOptions): Promise<boolean> {
  if ('compose' in typed) return true
  const { options } = await loadNamed(typed)
  const { name, runtime } = systemAmong(options.ownSystems, options.system ?? DEFAULTS.system)
  const unfit = Object.keys(typed).find((option) => !OF_CAMPAIGNS.includes(option))
  if (runtime !== 'sim' || unfit === undefined) return runtime !== 'sim'
  throw new UsageError('BAD_OPTION', `--${dashed(unfit)} is for real clusters, and ${name} is simulated`, {
    hint: 'Leave it out, or name a real system, such as --system etcd.',
  })
}

async function campaignOf(typed: ExploreOptions): Promise<Campaign> {
  const { options, plugins: loaded } = await loadNamed(typed)
  const system = simulatedSystem(options.system ?? 'raft-kv')
  const plugins = pluginsOfCampaign(system.name, loaded)
  if (typed.plugin !== undefined && plugins.length === 0)
    throw new UsageError('BAD_OPTION', `--plugin has no effect on a campaign of the built-in system ${system.name}`, {
      hint: 'Name the simulated system of your plugin with --system. For your own workloads, checkers or faults, use `ordeal run`.',
    })
  const firstSeed = integer('first-seed', options.firstSeed ?? '0', 0, SEED_MAX)
  const nodes =
    options.nodes === undefined ? {} : { nodes: integer('nodes', options.nodes, system.nodes.min, system.nodes.max) }
  const draw = {
    settings: settingsFromOptions(system, options.set ?? [], options.bug),
    ...workloadFromOptions(system, options, options.bug),
    ...nodes,
  }
  requireBugCanShow(draw)
  return {
    system: system.name,
    plugins,
    draw,
    firstSeed,
    seeds: integer('seeds', options.seeds ?? SEEDS_DEFAULT, 1, Math.min(SEEDS_MAX, SEED_MAX - firstSeed + 1)),
    workers: options.jobs === undefined ? availableParallelism() : integer('jobs', options.jobs, 1, WORKERS_MAX),
  }
}

function exitCode(record: CampaignRecord, expected: Expectation | undefined): number {
  if (expected === undefined) return EXIT[record.verdict]
  const { verdict, failing } = record
  const names = failing.flatMap(({ anomaly, cause }) => [anomaly?.name ?? [], cause?.anomalies ?? []].flat())
  return exitCodeOf({ verdict, expectationMet: meetsExpectation(expected, verdict, [], { kinds: names }) })
}
