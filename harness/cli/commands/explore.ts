/**
 * `ordeal explore`: a campaign: many cases of a simulated system, each drawn from a seed, on all cores. Seeds are told in
 * order, so the result is the same whatever their number.
 */
import { availableParallelism } from 'node:os'
import { diagnosisOf } from '../../../reports/diagnosis/diagnosis.ts'
import { campaignText, failingText } from '../../../reports/text/campaign.ts'
import { campaignName } from '../../campaign/case-record.ts'
import { drawCase } from '../../campaign/draw/draw-case.ts'
import type { DrawOptions } from '../../campaign/draw/draw-options.ts'
import { inOrder, workerModule } from '../../campaign/pool.ts'
import { Tally } from '../../campaign/tally.ts'
import { EnvironmentError } from '../../core/errors.ts'
import type { CampaignRecord, FailingSeed } from '../../core/results/campaign-record.ts'
import type { Expectation } from '../../core/scenario.ts'
import { partsOf, settingsFromOptions, simulatedSystem, subjectOf } from '../../execute/campaign/campaign-parts.ts'
import type { Explored, ExploreTask } from '../../execute/campaign/explore-seed.ts'
import { keepCase } from '../../execute/campaign/stored-case.ts'
import { displayPath } from '../../execute/display-path.ts'
import { writeRunReports } from '../../execute/write-reports.ts'
import { expectationOf, integer, SEED_MAX } from '../../scenario/scenario-options.ts'
import { EXIT, exitCodeOf } from '../exit-codes.ts'
import { interruptible, keptIn } from '../terminal/interruptible.ts'
import { print, say } from '../terminal/output.ts'
import type { StatusLine } from '../terminal/status-line.ts'

export type ExploreOptions = {
  readonly system?: string
  readonly set?: readonly string[]
  readonly bug?: string
  readonly nodes?: string
  readonly seeds?: string
  readonly firstSeed?: string
  readonly workers?: string
  readonly untilFailure?: boolean
  readonly keep?: boolean
  readonly expect?: string
  readonly out: string
  readonly json?: boolean
}

const SEEDS_DEFAULT = '1000'
const SEEDS_MAX = 100_000_000
const WORKERS_MAX = 256
/** Runs kept as files; of the others the seed is told. */
const KEPT_MAX = 10
/** Failing seeds that get a line while the campaign runs; the progress line counts the others. */
const ANNOUNCED_MAX = 3

type Campaign = ExploreTask['wishes'] & {
  readonly system: string
  readonly firstSeed: number
  readonly seeds: number
  readonly workers: number
}

/** However it ends, by a signal or an error too, the tally of the seeds until then is printed. */
export async function explore(options: ExploreOptions): Promise<number> {
  const campaign = campaignOf(options)
  const expected = options.expect === undefined ? undefined : expectationOf(options.expect)
  const { system, settings, firstSeed, seeds, workers } = campaign
  const tally = new Tally({ system, settings, firstSeed, marks: simulatedSystem(system).marks })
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
    await interruptible((status, signal) => play(campaign, options, tally, status, signal), afterSignal)
  } catch (error) {
    if (tally.record.seeds > 0) printTally()
    throw error
  }
  printTally()
  return exitCode(tally.record, expected)
}

function campaignOf(options: ExploreOptions): Campaign {
  const system = simulatedSystem(options.system ?? 'raft-kv')
  const firstSeed = integer('first-seed', options.firstSeed ?? '0', 0, SEED_MAX)
  const nodes =
    options.nodes === undefined ? {} : { nodes: integer('nodes', options.nodes, system.nodes.min, system.nodes.max) }
  return {
    system: system.name,
    settings: settingsFromOptions(system, options.set ?? [], options.bug),
    ...nodes,
    firstSeed,
    seeds: integer('seeds', options.seeds ?? SEEDS_DEFAULT, 1, Math.min(SEEDS_MAX, SEED_MAX - firstSeed + 1)),
    workers:
      options.workers === undefined ? availableParallelism() : integer('workers', options.workers, 1, WORKERS_MAX),
  }
}

async function play(
  campaign: Campaign,
  options: ExploreOptions,
  tally: Tally,
  status: StatusLine,
  signal: AbortSignal,
): Promise<void> {
  const { system, firstSeed, seeds, workers, ...wishes } = campaign
  const started = performance.now()
  let kept = 0
  for await (const { seed, result } of inOrder<ExploreTask, Explored>(tasks(campaign, wishes), {
    module: workerModule(import.meta.url, '../../execute/campaign/explore-worker'),
    workers,
    signal,
  })) {
    const isFailing = result.verdict !== 'valid'
    const keeps = (isFailing || options.keep === true) && kept < KEPT_MAX
    if (keeps) kept += 1
    const { folder, cause } = keeps ? keepSeed({ system, seed, wishes }, options.out) : {}
    tally.add(seed, result, folder, cause)
    const { record } = tally
    const failing = record.failing.at(-1)
    if (isFailing && failing !== undefined && record.failing.length <= ANNOUNCED_MAX) {
      status.clear()
      say(failingText(failing))
      if (options.untilFailure === true) break
    }
    status.progress(() => progressText(record, seeds, (performance.now() - started) / 1000))
  }
}

function* tasks({ system, firstSeed, seeds }: Campaign, wishes: DrawOptions): Generator<ExploreTask> {
  for (let i = 0; i < seeds; i++) yield { system, seed: firstSeed + i, wishes }
}

/** The folder, with all reports, and the cause; nothing if the disk fails. The seed alone is enough to run it again. */
function keepSeed({ system, seed, wishes }: ExploreTask, out: string): Pick<FailingSeed, 'folder' | 'cause'> {
  const planned = drawCase(seed, subjectOf(system), wishes)
  try {
    const { directory, record, run } = keepCase(planned, partsOf(planned), out, campaignName(planned))
    writeRunReports(directory, record, run.history)
    const folder = displayPath(directory)
    const diagnosis = diagnosisOf(record, run.history)
    if (diagnosis === undefined) return { folder }
    const { headline, what, why } = diagnosis
    return { folder, cause: { headline, what, ...(why !== undefined && { why }) } }
  } catch (error) {
    if (!(error instanceof EnvironmentError)) throw error
    say(`warning: the run of seed ${seed} was not kept: ${error.message}`)
    return {}
  }
}

function progressText({ seeds, simulatedNs, verdicts }: CampaignRecord, all: number, seconds: number): string {
  const failing = verdicts.invalid + verdicts.unknown
  const speed = `${(seeds / seconds).toFixed(1)} runs/s, ${Math.round(simulatedNs / 1e9 / seconds)} simulated s/s`
  return `${seeds} of ${all} seeds · ${speed} · ${failing} not valid`
}

function exitCode(record: CampaignRecord, expected: Expectation | undefined): number {
  if (expected === undefined) return EXIT[record.verdict]
  const { verdict, failing } = record
  const named = expected.anomaly === undefined || failing.some(({ anomaly }) => anomaly?.name === expected.anomaly)
  return exitCodeOf({ verdict, expectationMet: verdict === expected.verdict && named })
}
