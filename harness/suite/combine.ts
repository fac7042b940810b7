/** Computes the result of a suite, by comparing the journals of its shards with the runs that the plan requires. */
import { join } from 'node:path'
import { counted } from '../../reports/format.ts'
import { UsageError } from '../core/errors.ts'
import { quoted } from '../core/replay-command.ts'
import { drawsIn, type ExplorationScope } from '../core/results/exploration.ts'
import {
  type CellResult,
  type NotRun,
  OUTCOMES,
  outcomeOfRun,
  type Shard,
  SUITE_FORMAT,
  type SuiteResult,
  shardText,
  type TimedRun,
  worstStatus,
} from '../core/results/suite-result.ts'
import { combineDraws } from './exploration/combine-draws.ts'
import type { CutOff, JournalEntry, SuiteJournal, SuiteOutline } from './journal.ts'
import { EXPLORATION_ERRORS_MAX } from './scheduler.ts'
import { type RequiredRun, requiredRuns } from './shard.ts'

const OUT_OF_TIME = 'the budget was too short'
/**
 * A run that the time budget stopped counts as hung if it had lasted more than `times` as long as the longest finished
 * run of its cell, plus `seconds`.
 */
const HANG = { times: 3, seconds: 10 }
/** The draws of an exploration differ in length, but none needs half an hour. */
const DRAW_HANGS_S = 1_800

/**
 * One attempt to run a cell with a seed, and the shard journal that recorded it. `isReplaced` is true if that shard was
 * later run again and finished.
 */
type Made = JournalEntry & { readonly journal: SuiteJournal; readonly isReplaced: boolean }

/** This maps each missing or unfinished shard to a sentence that says so. A shard that finished has no entry. */
type Absences = ReadonlyMap<number, string>

/**
 * Merges the result logs of a suite's shards, which must be sorted by id and thus by time within a shard. With `only`, the result
 * covers just that shard, and its paths are relative to the shard's folder. Otherwise they are relative to its parent.
 */
export function combine(journals: readonly [SuiteJournal, ...SuiteJournal[]], only?: Shard): SuiteResult {
  const [{ plan, shard }] = journals
  const covered = only ? [only.index] : Array.from({ length: shard.total }, (_, i) => i + 1)
  const absences = absencesOf(journals, covered, shard.total)
  const newest = new Map(journals.flatMap((each) => (each.isFinished ? [[each.shard.index, each.id]] : [])))
  const made = journals.flatMap((journal) =>
    journal.attempts.map((attempt): Made => {
      const isMoved = only === undefined && 'folder' in attempt
      const isReplaced = journal.id < (newest.get(journal.shard.index) ?? '')
      const paths = isMoved && {
        folder: `${journal.id}/${attempt.folder}`,
        ...(attempt.guarantees && { guarantees: `${journal.id}/${attempt.guarantees}` }),
      }
      return { ...attempt, isReplaced, ...paths, ...(journal.machine && { machine: journal.machine }), journal }
    }),
  )
  const byCell = Map.groupBy(made, ({ cell }) => cell)
  const required = requiredRuns(plan.cells, shard.total)
  const parts = plan.cells.map((cell, i) => {
    const own = (required[i] ?? []).filter((run) => only === undefined || run.shard === only.index)
    const combineIt = cell.explores === undefined ? combineCell : combineExploration
    return combineIt(cell, own, byCell.get(i) ?? [], absences)
  })
  const cells = parts
    .map(({ result }) => result)
    .filter(
      ({ runs, notRun, exploration }) => runs.length + notRun.length > 0 || (exploration && drawsIn(exploration) > 0),
    )
  const [startedAt] = journals.flatMap((each) => each.startedAt ?? []).sort()
  return {
    format: SUITE_FORMAT,
    name: plan.name,
    file: plan.file,
    ...(plan.identity['commit'] && { commit: plan.identity['commit'] }),
    ...(only && { shard: only }),
    ...(startedAt && { startedAt }),
    ...(plan.leftOut && { leftOut: plan.leftOut }),
    status: worstStatus([
      ...cells.map(({ status }) => status),
      ...(absences.size > 0 ? (['incomplete'] as const) : []),
    ]),
    cells,
    problems: [
      ...absences.values(),
      ...parts.flatMap(({ disagreements }) => disagreements),
      ...(cells.length === 0 ? [OUT_OF_TIME] : []),
    ],
    notes: [...rerunsOf(journals), ...parts.flatMap(({ notes }) => notes)],
  }
}

/** Throws UsageError MIXED_PLANS if the journals cannot be combined. */
export function requireSamePlan(first: SuiteJournal, other: SuiteJournal): void {
  const identityOf = ({ plan, shard }: SuiteJournal): SuiteOutline['identity'] => ({
    ...plan.identity,
    'number of shards': String(shard.total),
  })
  const [a, b] = [identityOf(first), identityOf(other)]
  const differences = Object.keys({ ...a, ...b }).flatMap((what) =>
    a[what] === b[what] ? [] : `${what} (${a[what] ?? 'none'} and ${b[what] ?? 'none'})`,
  )
  if (differences.length === 0) return
  throw new UsageError('MIXED_PLANS', `${first.directory} and ${other.directory} ran different plans`, {
    hint: `They differ in: ${differences.join('; ')}.\nGive each run of a suite an empty folder, and all of its shards the same file and options.`,
  })
}

function absencesOf(journals: readonly SuiteJournal[], covered: readonly number[], total: number): Absences {
  const byShard = Map.groupBy(journals, ({ shard }) => shard.index)
  return new Map(
    covered.flatMap((index) => {
      const own = byShard.get(index)
      if (own?.some(({ isFinished }) => isFinished) === true) return []
      return [[index, `${shardName({ index, total })} ${own === undefined ? 'is missing' : 'did not finish'}`]]
    }),
  )
}

function rerunsOf(journals: readonly SuiteJournal[]): readonly string[] {
  return [...Map.groupBy(journals, ({ shard }) => shardName(shard))].flatMap(([who, own]) =>
    own.length > 1 ? `${who} ran ${own.length} times: ${own.map(({ id }) => id).join(', ')}` : [],
  )
}

function shardName(shard: Shard): string {
  return shard.total === 1 ? 'the suite' : `shard ${shardText(shard)}`
}

/**
 * Turns a run that the time budget stopped into an error if it had lasted far longer than the cell's finished runs.
 * This is for cells with random seeds, where a stopped run does not otherwise make the suite incomplete, so that a hang
 * would go unnoticed.
 */
function hangsAsErrors(made: readonly Made[]): readonly Made[] {
  const judged = made.filter((attempt) => 'verdict' in attempt)
  if (judged.length === 0) return made
  const longest = judged.reduce((most, { seconds }) => Math.max(most, seconds), 0)
  return made.map((attempt) => {
    if (!('cutOff' in attempt)) return attempt
    const { cutOff: _, seconds = 0, ...rest } = attempt
    if (seconds <= HANG.times * longest + HANG.seconds) return attempt
    return {
      ...rest,
      error: `the run hung: the budget stopped it after ${seconds} s, and other runs took at most ${longest} s`,
    }
  })
}

/**
 * Returns true if the run passed in a shard that finished, and that shard was later run to its end again, as when a CI
 * job is rerun. Such a pass no longer counts: the seed must pass in the rerun too.
 */
function isOldPass({ status, isReplaced, journal }: Made & TimedRun): boolean {
  return status === 'passed' && isReplaced && journal.isFinished
}

/**
 * The result of all attempts to run one cell with one seed. `whyNotRun` is set if an error prevented a verdict, and
 * `conflict` if the attempts disagree. Either keeps the cell from passing.
 */
type SeedResult = {
  readonly run?: TimedRun
  readonly whyNotRun?: string
  readonly conflict?: string
  readonly note?: string
}

function combineSeed(attempts: readonly Made[], isDrawn: boolean): SeedResult {
  const judged = attempts.filter((attempt) => 'verdict' in attempt)
  const errors = attempts.filter((attempt) => 'error' in attempt)
  const final = errors.find(({ mayRetry }) => mayRetry !== true)
  const last = errors.at(-1)
  const [worst] = judged.sort((a, b) => OUTCOMES.indexOf(outcomeOfRun(a)) - OUTCOMES.indexOf(outcomeOfRun(b)))
  if (worst !== undefined) {
    const { cell: _, journal: __, isReplaced: ___, ...run } = worst
    // Two runs of a test that both passed may differ in verdict without conflict: a tolerated known bug may show in only one.
    const other = judged.find(
      ({ verdict, status, fingerprint }) =>
        (verdict !== run.verdict && status !== 'passed') || status !== run.status || fingerprint !== run.fingerprint,
    )
    if (other !== undefined) return { run, conflict: disagreement(worst, other) }
    if (final !== undefined)
      return { run, conflict: `the attempt in ${final.journal.id} ended with an error: ${final.error}` }
    if (!judged.every(isOldPass)) return { run, ...(last && { note: `retried after an error: ${last.error}` }) }
  }
  if (final !== undefined) return { whyNotRun: final.error }
  // The error makes the suite incomplete, unless the seed was random and its shard was run again. The rerun drew new
  // seeds in its place, so the error is then only a note.
  if (last !== undefined) return isDrawn && last.isReplaced ? { note: last.error } : { whyNotRun: last.error }
  return {}
}

/** Returns the note for a run that the budget stopped. A run that had recorded a violation gets a verdict, and no such note. */
function notJudged({ recorded, repeat, journal }: Made & CutOff): string {
  const stopped = 'no verdict, because the budget stopped it'
  if (recorded === undefined) return repeat === undefined ? stopped : `${stopped}. To run it again: ${repeat}`
  const folder = quoted(join(journal.directory, recorded))
  return `${stopped}. To see what it had recorded: ordeal check ${folder}`
}

function combineCell(
  { name, line, seeds, rank: _, explores: __, ...declared }: SuiteOutline['cells'][number],
  required: readonly RequiredRun[],
  made: readonly Made[],
  absences: Absences,
) {
  const runs: TimedRun[] = []
  const [disagreements, notes]: [string[], string[]] = [[], []]
  const missing = new Map<number | undefined, string>()
  const drawsSeeds = seeds === undefined
  for (const [seed, attempts] of Map.groupBy(drawsSeeds ? hangsAsErrors(made) : made, (attempt) => attempt.seed)) {
    const { run, whyNotRun, conflict, note } = combineSeed(attempts, drawsSeeds)
    if (run !== undefined) runs.push(run)
    if (whyNotRun !== undefined) missing.set(seed, whyNotRun)
    if (conflict !== undefined) disagreements.push(`${name}, seed ${seed}: ${conflict}`)
    if (note !== undefined) notes.push(`${name}, seed ${seed}: ${note}`)
  }
  for (const attempt of made)
    if ('cutOff' in attempt) notes.push(`${name}, seed ${attempt.seed}: ${notJudged(attempt)}`)
  const done = new Set(runs.map(({ seed }) => seed))
  const lastOfShard = new Map(made.map((attempt) => [attempt.journal.shard.index, attempt]))
  for (const { seed, shard } of required) {
    if (seed === undefined ? done.size + missing.size > 0 : done.has(seed) || missing.has(seed)) continue
    const last = lastOfShard.get(shard)
    missing.set(seed, absences.get(shard) ?? (last !== undefined && 'error' in last ? last.error : OUT_OF_TIME))
  }
  const notRun = [...Map.groupBy(missing, ([, why]) => why)].map(([why, entries]) => ({
    why,
    seeds: entries.flatMap(([seed]) => seed ?? []).sort((a, b) => a - b),
  }))
  const status = worstStatus([
    ...runs.map((run) => run.status),
    ...notRun.map(() => 'incomplete' as const),
    ...disagreements.map(() => 'unknown' as const),
  ])
  const result: CellResult = {
    name,
    line,
    drawsSeeds,
    ...declared,
    status,
    runs: runs.sort((a, b) => a.seed - b.seed),
    notRun,
  }
  return { result, disagreements, notes }
}

/** Draws without a conclusion are only counted, unless they are the majority, or one may have lost a finding or the rest of the night. */
function combineExploration(
  { name, line, seeds, rank: _, explores, ...declared }: SuiteOutline['cells'][number],
  required: readonly RequiredRun[],
  made: readonly Made[],
  absences: Absences,
): ReturnType<typeof combineCell> {
  const entries = made.map(({ isReplaced: _, ...entry }) => entry)
  const { runs, exploration } = combineDraws(explores as ExplorationScope, declared.known ?? {}, entries)
  const draws = drawsIn(exploration)
  const unbegun = required.find(({ seed }) =>
    seed === undefined ? draws === 0 : !made.some((each) => each.seed === seed),
  )
  const notRun = [
    ...mishapsIn(made),
    ...(unbegun ? [{ why: absences.get(unbegun.shard) ?? OUT_OF_TIME, seeds: [] }] : []),
  ]
  const isOpen = 2 * exploration.concluded < draws
  const status = worstStatus([
    ...runs.map((run) => run.status),
    ...notRun.map(() => 'incomplete' as const),
    ...(isOpen ? (['unknown'] as const) : []),
  ])
  const majority = `${name}: only ${exploration.concluded} of ${counted(draws, 'draw')} reached a conclusion`
  return {
    result: { name, line, drawsSeeds: seeds === undefined, ...declared, status, runs, notRun, exploration },
    disagreements: isOpen ? [majority] : [],
    notes: made.flatMap((each) =>
      'cutOff' in each && each.recorded ? `${name}, seed ${each.seed}: ${notJudged(each)}` : [],
    ),
  }
}

/** Returns the draws that may have lost a violation, that hung, or after which a shard gave up. */
function mishapsIn(made: readonly Made[]): readonly NotRun[] {
  const lasts = [...Map.groupBy(made, ({ journal }) => journal).values()].flatMap((entries) => {
    const errors = entries.slice(-EXPLORATION_ERRORS_MAX).filter((entry) => 'error' in entry && !entry.isReplaced)
    return errors.length === EXPLORATION_ERRORS_MAX ? errors.slice(-1) : []
  })
  return made.flatMap((entry) => {
    const seeds = [entry.seed]
    if ('error' in entry) return entry.mayHideViolation || lasts.includes(entry) ? { why: entry.error, seeds } : []
    const hung = 'cutOff' in entry && (entry.seconds ?? 0) > DRAW_HANGS_S
    return hung ? { why: `the run hung: the budget stopped it after ${entry.seconds} s`, seeds } : []
  })
}

function disagreement(a: Made & TimedRun, b: Made & TimedRun): string {
  const both = `two attempts disagree: ${a.verdict} in ${a.journal.id}, ${b.verdict} in ${b.journal.id}`
  return a.fingerprint === b.fingerprint
    ? both
    : `${both}. Their simulated histories differ, so the code differs or is not deterministic`
}
