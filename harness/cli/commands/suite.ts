/** `ordeal suite`: runs the cells of a suite, or one shard of them, within a budget. */
import { randomInt, randomUUID } from 'node:crypto'
import { readdirSync, rmSync } from 'node:fs'
import { join, relative } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { counted } from '../../../reports/format.ts'
import { STATUS_SYMBOL } from '../../../reports/suite/rows.ts'
import { table } from '../../../reports/text/table.ts'
import { invariant } from '../../core/errors.ts'
import { quoted } from '../../core/replay-command.ts'
import { type Shard, seedsText, shardText } from '../../core/results/suite-result.ts'
import { hideSecrets } from '../../core/secrets.ts'
import { displayPath } from '../../execute/display-path.ts'
import { hasHistory, mayRetry } from '../../execute/recorded-before-error.ts'
import { integer, SEED_MAX } from '../../scenario/scenario-options.ts'
import { isInlineSystem } from '../../suite/cell-options.ts'
import { combine } from '../../suite/combine.ts'
import { type Attempt, appendToJournal, beginJournal, readJournals } from '../../suite/journal.ts'
import { type Ending, Scheduler, type Turn } from '../../suite/scheduler.ts'
import { SEED_COUNT } from '../../suite/seeds.ts'
import { requiredRuns, shardOf } from '../../suite/shard.ts'
import { type PlanOptions, planSuite, type ReadyCell, type ReadySuite } from '../../suite/suite-plan.ts'
import { EXIT } from '../exit-codes.ts'
import { errorWords } from '../terminal/error-text.ts'
import { interruptible } from '../terminal/interruptible.ts'
import { print, say } from '../terminal/output.ts'
import type { StatusLine } from '../terminal/status-line.ts'
import { publish, type ResultOptions, readBaseline, removeReports } from './suite-result.ts'

export type SuiteOptions = PlanOptions &
  ResultOptions & {
    readonly shard?: string
    readonly retries: string
    readonly firstSeed?: string
    readonly list?: boolean
    readonly exitZero?: boolean
  }

/** A repeated run must not replace the reports of its suite. */
const REPEAT_OUT = 'runs/repeat'
const RETRIES_MAX = 100
/** Runs of a cell that keep their files and get a line. A seed repeats a simulated failure; every real one is kept. */
const KEPT = { passed: 3, failed: 10, unknown: 10 }
/** Node runs a longer timer at once. */
const TIMER_MAX_MS = 2 ** 31 - 1

type Execution = ReadySuite & {
  readonly directory: string
  /** Runs the suite again, with the options that change its runs. */
  readonly command: string
  readonly status: StatusLine
  readonly signal: AbortSignal
}

export async function suite(path: string, options: SuiteOptions): Promise<number> {
  const shard = shardOf(options.shard, process.env)
  const retries = integer('retries', options.retries, 0, RETRIES_MAX)
  const firstSeed =
    options.firstSeed === undefined ? randomInt(SEED_COUNT) : integer('first-seed', options.firstSeed, 0, SEED_MAX)
  const ready = await planSuite(path, options)
  const { plan, cells, budgetMs } = ready
  const share = shareOf(ready, shard)
  if (share.length === 0)
    say(`warning: shard ${shardText(shard)} has nothing to do: the suite has more shards than runs`)
  if (options.list === true) {
    print(table(share))
    return EXIT.valid
  }
  const baseline = readBaseline(options)
  const time = new Date().toISOString().replace(/[-:.]/g, '')
  const id = `shard-${shard.index}-of-${shard.total}-${time}-${randomUUID().slice(0, 6)}`
  // Shards may share one folder, so each writes its reports into its own.
  const only = shard.total > 1 ? shard : undefined
  const out = only ? join(options.out, id) : options.out
  removeReports(out)
  const directory = beginJournal(options.out, { id, plan, shard })
  if (share.length === 0) {
    appendToJournal(directory, { finished: true })
    return EXIT.valid
  }
  say(
    `suite ${plan.name}${only ? `, shard ${shardText(shard)}` : ''}: ${counted(share.length, 'cell')}, in ${displayPath(directory)}`,
  )
  const report = () => {
    removeLatestLinks(directory)
    const [journal] = readJournals([directory])
    invariant(journal !== undefined, 'the journal of a running suite is there')
    return publish(combine([journal], only), baseline, { ...options, out })
  }
  const command = `ordeal suite ${quoted(path)}${options.time === undefined ? '' : ` --time ${options.time}`}`
  const scheduler = new Scheduler(cells, { shard, budgetMs, retries, firstSeed })
  await interruptible(
    (status, signal) => runAll(scheduler, { ...ready, directory, command, status, signal }),
    () => {
      report()
      return 'removing what was started'
    },
    { isKillable: false },
  )
  appendToJournal(directory, { finished: true })
  const exitCode = report()
  return options.exitZero === true ? EXIT.valid : exitCode
}

/** The cells of the shard, each with its seeds in words. */
function shareOf({ cells, budgetMs }: ReadySuite, shard: Shard): readonly (readonly string[])[] {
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

async function runAll(scheduler: Scheduler, execution: Execution): Promise<void> {
  const { cells, budgetMs, directory, status, signal } = execution
  const startMs = performance.now()
  const nowMs = () => performance.now() - startMs
  const timeUp = AbortSignal.timeout(Math.min(budgetMs ?? TIMER_MAX_MS, TIMER_MAX_MS))
  const limited = { ...execution, signal: AbortSignal.any([signal, timeUp]) }
  const counts = cells.map(() => ({ passed: 0, failed: 0, unknown: 0 }))
  let done = 0
  for (let turn = scheduler.next(0); turn !== undefined && !timeUp.aborted; turn = scheduler.next(nowMs())) {
    const label = `${cells[turn.cell]?.name}, seed ${turn.seed}`
    const left = () =>
      budgetMs === undefined ? '' : `, ${Math.max(0, Math.round((budgetMs - nowMs()) / 1000))} s left`
    const onProgress = (text: string) =>
      status.progress(() => `${counted(done, 'run')} done${left()} · ${label} · ${text}`)
    onProgress(turn.errors > 0 ? 'waiting to retry' : 'starting')
    // Also without a pause: signals are handled here, since simulated cases never wait.
    await sleep(Math.max(0, turn.startMs - nowMs()), undefined, { signal })
    const seen = counts[turn.cell] as typeof KEPT
    const { attempt, ending } = await attemptOf(turn, seen, limited, onProgress)
    signal.throwIfAborted()
    appendToJournal(directory, attempt)
    scheduler.finish(turn, ending, nowMs())
    if ('error' in attempt) sayAbove(status, `! ${label}: ${attempt.error.split('\n')[0]}`)
    if (!('status' in attempt)) continue
    done += 1
    seen[attempt.status] += 1
    if (seen[attempt.status] <= KEPT[attempt.status])
      sayAbove(
        status,
        `${STATUS_SYMBOL[attempt.status]} ${label}: ${attempt.failure?.kind ?? attempt.verdict}, ${attempt.seconds.toFixed(1)} s`,
      )
  }
}

async function attemptOf(
  { cell, seed }: Turn,
  seen: typeof KEPT,
  { cells, directory, command, status, signal }: Execution,
  onProgress: (text: string) => void,
): Promise<{ readonly attempt: Attempt; readonly ending: Ending }> {
  const { name, system, run, needsSuiteToRepeat } = cells[cell] as ReadyCell
  const startMs = performance.now()
  const seconds = () => Math.round(performance.now() - startMs) / 1000
  const repeat = `${command} --only ${quoted(name)} --seeds ${seed} --out ${REPEAT_OUT}`
  let begun: string | undefined
  try {
    const {
      kinds: _,
      folder,
      failure,
      ...judged
    } = await run(seed, {
      out: directory,
      signal,
      onBegun: (path) => {
        begun = path
      },
      onProgress,
      onWarning: (line) => sayAbove(status, line),
      keeps: (result) => seen[result] < KEPT[result] || (result !== 'passed' && system.runtime !== 'sim'),
    })
    const needsSuite = needsSuiteToRepeat === true || isInlineSystem(system.name)
    const attempt = {
      cell,
      ...judged,
      ...(failure && { failure: { ...failure, ...(needsSuite && { repeat }) } }),
      ...(folder && { folder: relative(directory, folder) }),
      seconds: seconds(),
    }
    return { attempt, ending: 'verdict' }
  } catch (error) {
    if (signal.aborted) {
      const next = hasHistory(begun) ? { recorded: relative(directory, begun) } : { repeat }
      return { attempt: { cell, seed, cutOff: true, seconds: seconds(), ...next }, ending: 'other error' }
    }
    return {
      attempt: { cell, seed, error: hideSecrets(errorWords(error), process.env), mayRetry: mayRetry(error) },
      ending: mayRetry(error) ? 'environment error' : 'other error',
    }
  }
}

function sayAbove(status: StatusLine, line: string): void {
  status.clear()
  say(line)
}

/** They may point to a run that was not kept, and uploaders of artifacts follow links. */
function removeLatestLinks(directory: string): void {
  const folders = readdirSync(directory, { withFileTypes: true }).filter((entry) => entry.isDirectory())
  for (const { name } of [{ name: '.' }, ...folders]) rmSync(join(directory, name, 'latest'), { force: true })
}
