/**
 * `ordeal suite` runs a test matrix of systems, faults and seeds, or one shard of it, within a time budget. Each
 * configuration in the matrix is called a cell.
 */

import { randomInt, randomUUID } from 'node:crypto'
import { join } from 'node:path'
import { counted } from '../../../reports/format.ts'
import { table } from '../../../reports/text/table.ts'
import { entryPoint } from '../../core/entry-points.ts'
import { EnvironmentError, UsageError } from '../../core/errors.ts'
import { readOption } from '../../core/option-rows.ts'
import { integer, SEED_MAX } from '../../core/option-values.ts'
import { quoted } from '../../core/replay-command.ts'
import { type Shard, seedsText, shardText } from '../../core/results/suite-result.ts'
import { unlessThrown } from '../../core/unless-thrown.ts'
import { ClusterCapacity } from '../../execute/cluster-capacity.ts'
import { displayPath } from '../../execute/display-path.ts'
import type { Observer } from '../../execute/observer.ts'
import { MACHINE_VARIABLE } from '../../execute/version.ts'
import { storeError } from '../../run/store/store-error.ts'
import { occupyFolder } from '../../runtime/host/busy-folder.ts'
import { firstOfCycle } from '../../scenario/exploration/turns.ts'
import { excusedBy } from '../../suite/baseline.ts'
import type { Baseline } from '../../suite/baseline-file.ts'
import { continueInterrupted } from '../../suite/interrupted.ts'
import {
  appendToJournal,
  beginJournal,
  type Preamble,
  readJournals,
  type SuiteJournal,
  type SuiteOutline,
} from '../../suite/journal.ts'
import type { CellRun } from '../../suite/judged-run.ts'
import { refuseUnrelatedFiles, removeReports } from '../../suite/result-files.ts'
import { type RunTask, runHere, runShard, tidyShardFolder } from '../../suite/run-suite.ts'
import { type ScheduleOptions, Scheduler } from '../../suite/scheduler.ts'
import { SEED_COUNT } from '../../suite/seeds.ts'
import { requiredRuns, shardOf } from '../../suite/shard.ts'
import { planSuite, type ReadySuite, type SuitePlanOptions } from '../../suite/suite-plan.ts'
import { EXIT } from '../exit-codes.ts'
import { inJobs } from '../jobs.ts'
import { interruptible } from '../terminal/interruptible.ts'
import { print, printMessage } from '../terminal/output.ts'
import { publish, type ResultOptions, readBaseline, writeResult } from './suite-result.ts'

export type SuiteOptions = SuitePlanOptions &
  ResultOptions & {
    readonly shard?: string
    readonly jobs?: string
    readonly retries: string
    readonly firstSeed?: string
    readonly list?: boolean
    /** If true, an interrupted suite in `out` is not continued. */
    readonly fresh?: boolean
    readonly exitZero?: boolean
    /** If true, `jobs` is only the limit, and a further cluster starts when the machine has room for it. */
    readonly findsCapacity?: boolean
  }

type CheckedSuite = {
  readonly path: string
  readonly options: SuiteOptions
  readonly ready: ReadySuite
  readonly shard: Shard
  readonly schedule: ReturnType<typeof scheduleOf>
  readonly baseline: Baseline | undefined
}

const RETRIES_MAX = 100
const RECOVERY =
  'Make the folder writable, with free space, and run the same command again. This writes the reports of the runs so far:'

export async function suite(path: string, options: SuiteOptions): Promise<number> {
  const shard = shardOf(options.shard, process.env, printMessage)
  const schedule = scheduleOf(options)
  const ready = await planSuite(path, options)
  for (const note of notesOn(options)) printMessage(note)
  const share = shareOf(ready, shard)
  if (share.length === 0)
    printMessage(`warning: shard ${shardText(shard)} has nothing to do: the suite has more shards than runs`)
  if (options.list === true) {
    print(table(share))
    return EXIT.valid
  }
  const baseline = readBaseline(options)
  // Several shards may share one `--out` folder, since each writes its reports into a subfolder of its own.
  const release = shard.total === 1 ? occupyOut(options.out) : undefined
  try {
    const exitCode = await runAndReport({ path, options, ready, shard, schedule, baseline })
    return options.exitZero === true ? EXIT.valid : exitCode
  } finally {
    await release?.()
  }
}

/** Throws UsageError FOLDER_IN_USE or FOREIGN_FILES, and EnvironmentError STORE_FULL or STORE_UNWRITABLE. */
export function occupyOut(out: string): () => Promise<void> {
  refuseUnrelatedFiles(out)
  try {
    return occupyFolder(out)
  } catch (error) {
    throw error instanceof UsageError ? error : storeError(out, error)
  }
}

async function runAndReport({ path, options, ready, shard, schedule, baseline }: CheckedSuite): Promise<number> {
  const { plan, cells, budgetMs } = ready
  const only = shard.total > 1 ? shard : undefined
  const findEarlier = (terminal: Observer) => continueInterrupted(options.out, ready, terminal)
  const earlier = only || options.fresh ? undefined : await interruptible(findEarlier, () => 'nothing was started')
  const heading = headingOf(plan, shard, process.env[MACHINE_VARIABLE])
  const reporting = { ...options, out: only ? join(options.out, heading.id) : options.out }
  removeReports(reporting.out)
  const directory = earlier?.directory ?? beginJournal(options.out, heading)
  const { length } = shareOf(ready, shard)
  if (length === 0) {
    appendToJournal(directory, { finished: true })
    return EXIT.valid
  }
  printMessage(
    `suite ${plan.name}${only ? `, shard ${shardText(shard)}` : ''}: ${counted(length, 'cell')}, in ${displayPath(directory)}`,
  )
  const report = (): number => {
    const [journal] = readJournals([directory])
    if (journal === undefined) return EXIT.unknown
    // A folder that cannot be changed any more must not keep the result from being printed.
    unlessThrown(() => tidyShardFolder(directory), undefined)
    return publish([journal], baseline, reporting, only)
  }
  const onFinding = (): void => {
    for (const journal of readJournals([directory])) writeResult([journal], baseline, reporting, only)
  }
  if (earlier !== undefined) onFinding()
  const capacity = options.findsCapacity === true ? new ClusterCapacity() : undefined
  const hasCapacity = (running: number): boolean => capacity?.hasCapacity(running) ?? true
  const onStarted = (prefix: string): void => void capacity?.weigh(prefix)
  const firstSeed = (options.firstSeed === undefined ? firstDrawnIn(earlier) : undefined) ?? schedule.firstSeed
  const scheduler = new Scheduler(cells, { ...schedule, firstSeed, shard, budgetMs, hasCapacity })
  const execution = {
    ...ready,
    shard,
    directory,
    onFinding,
    earlier: earlier?.attempts,
    spentMs: earlier?.spentMs,
    command: commandOf(path, options),
    runInJob: schedule.jobs > 1 ? runnerInJobs(path, options, plan.identity) : undefined,
    excuse: baseline && options.failOnNew ? excusedBy(baseline, plan) : undefined,
  }
  const reportEarly = (): string => {
    report()
    return 'removing what was started'
  }
  try {
    await interruptible((terminal) => runShard(scheduler, execution, { ...terminal, onStarted }), reportEarly, {
      isKillable: false,
    })
    appendToJournal(directory, { finished: true })
  } catch (error) {
    if (!(error instanceof EnvironmentError) || error.code === 'STORE_GONE') throw error
    report()
    throw withRecovery(error, directory, options.out)
  }
  return report()
}

function withRecovery({ code, message, facts }: EnvironmentError, directory: string, out: string): EnvironmentError {
  const merge = `ordeal merge ${quoted(displayPath(directory))} --out ${quoted(out)}`
  return new EnvironmentError(code, message, { hint: `${RECOVERY} ${merge}`, facts })
}

/** A resumed exploration stays in its cycle of seeds, because a new cycle would begin with the same sweeps again. */
function firstDrawnIn(journal: SuiteJournal | undefined): number | undefined {
  const first = journal?.attempts.find(({ cell }) => journal.plan.cells[cell]?.explores !== undefined)
  return first && firstOfCycle(first.seed)
}

export function scheduleOf(
  options: SuiteOptions,
): Required<Omit<ScheduleOptions, 'shard' | 'budgetMs' | 'hasCapacity'>> {
  const retries = integer('retries', options.retries, 0, RETRIES_MAX)
  const jobs = readOption(options, 'jobs') ?? 1
  const firstSeed =
    options.firstSeed === undefined
      ? firstOfCycle(randomInt(SEED_COUNT))
      : integer('first-seed', options.firstSeed, 0, SEED_MAX)
  return { retries, jobs, firstSeed }
}

export function headingOf(plan: SuiteOutline, shard: Shard, machine: string | undefined): Preamble {
  const startedAt = new Date().toISOString()
  const time = startedAt.replace(/[-:.]/g, '')
  const id = `shard-${shard.index}-of-${shard.total}-${time}-${randomUUID().slice(0, 6)}`
  return { id, plan, shard, startedAt, ...(machine && { machine }) }
}

export function commandOf(path: string, options: SuitePlanOptions): string {
  return `ordeal suite ${quoted(path)}${options.time === undefined ? '' : ` --time ${options.time}`}`
}

export function runnerInJobs(path: string, options: SuitePlanOptions, identity: SuiteOutline['identity']) {
  return inJobs<RunTask, CellRun>(entryPoint('harness/cli/commands/suite').href, path, options, identity)
}

/** `--seeds` is a count in `ordeal explore`, so a user may expect a single number to run that many seeds. */
export function notesOn({ seeds = '' }: SuiteOptions): readonly string[] {
  return /^\d+$/.test(seeds)
    ? [`note: --seeds ${seeds} runs only seed ${seeds}; a range such as 1..5 runs several`]
    : []
}

/** @public A child process of `--jobs` calls this. */
export async function prepareJob(path: string, options: SuiteOptions, identity: ReadySuite['plan']['identity']) {
  const { cells, plan } = await planSuite(path, options)
  if (plan.identity['cells'] === identity['cells']) return runHere.bind(undefined, cells)
  throw new UsageError('BAD_SUITE', `${path} had other cells when a job read it again`, {
    hint: 'With --jobs, the cells must not depend on the time or on chance, and the file must not change.',
  })
}

/**
 * Returns a table row for each configuration (cell) of the test matrix that this shard runs, with its name and its
 * seeds.
 */
export function shareOf({ cells, budgetMs }: ReadySuite, shard: Shard): readonly (readonly string[])[] {
  const required = requiredRuns(cells, shard.total)
  return cells.flatMap(({ name, seeds }, i) => {
    const own = (required[i] ?? []).filter((run) => run.shard === shard.index)
    if (seeds === undefined && budgetMs !== undefined) return [[name, 'seeds drawn until the time is up']]
    if (own.length === 0) return []
    return [
      [name, seeds === undefined ? 'one drawn seed' : `seeds ${seedsText(own.flatMap(({ seed }) => seed ?? []))}`],
    ]
  })
}
