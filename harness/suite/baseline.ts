/**
 * Compares a suite's result with an earlier one. Failures are matched by cell and kind, because drawn seeds differ each
 * time. The gate and the list of changes both ask `compareFailure`, so they cannot disagree.
 */

import { isCrashName } from '../core/crash.ts'
import { isFindingName } from '../core/doubts/doubt.ts'
import { LONG_OUTAGE } from '../core/outages/outage.ts'
import { ANOMALY_GROUPS } from '../core/results/anomaly-groups.ts'
import { severityOf } from '../core/results/anomaly-kinds.ts'
import { ASSERTION_FAILED } from '../core/results/assertion.ts'
import {
  type CellChange,
  type CellResult,
  isCovered,
  type JudgedRun,
  type SuiteResult,
} from '../core/results/suite-result.ts'
import { type Baseline, matchCells, type OldCell, type Planned } from './baseline-file.ts'
import type { JournalEntry, SuiteJournal } from './journal.ts'

/** An outage is new if it lasts more than this many times as long as the one that was first excused. */
const OUTAGE_GROWTH = 1.5
/** On real servers it must also be this much longer, because random election timeouts alone can double a short outage. */
const OUTAGE_NOISE_MS = 1_000

type PlannedCell = Planned['cells'][number]
type ComparedRun = Pick<JudgedRun, 'found' | 'formerNames' | 'assertions' | 'figures' | 'fingerprint'> & {
  readonly failure?: { readonly kind: string }
}

/** What the baseline says about one cell. */
type Past = {
  readonly old: OldCell | undefined
  readonly isAmbiguous: boolean
  readonly kinds: readonly string[]
  /** The `kinds` that can excuse a failure. */
  readonly accepted: readonly string[]
  readonly outageMs: number | undefined
}

function pastsIn(baseline: Baseline, plan: Planned): (cell: PlannedCell) => Past {
  const { pairs, unmatched } = matchCells(baseline, plan)
  const subjects = new Set(unmatched.map(({ identity }) => identity?.subject))
  return ({ name, identity }) => {
    const old = pairs.get(name)
    const isAmbiguous = old === undefined && identity !== undefined && subjects.has(identity.subject)
    const kinds = kindsIn(old?.runs ?? [])
    const accepted = kinds.filter((kind) => old !== undefined && isAccepted(kind, old, baseline))
    const outageMs = old?.firstOutageMs ?? (accepted.includes(LONG_OUTAGE) ? longOutageMs(old?.runs ?? []) : undefined)
    return { old, isAmbiguous, kinds, accepted, outageMs }
  }
}

/** Repeating a red command must not turn it green, so its own result excuses only what an earlier baseline had excused. */
function isAccepted(kind: string, old: OldCell, { isOwn, replacedBaseline, changes = [] }: Baseline): boolean {
  if (!isOwn && !replacedBaseline) return true
  if (kind === LONG_OUTAGE && old.firstOutageMs !== undefined) return true
  return changes.some((each) => each.change === 'still fails' && each.cell === old.name && each.kind === kind)
}

function compareFailure(kind: string, cell: PlannedCell, runs: readonly ComparedRun[], stored: Past): CellChange {
  const { kinds, accepted } = stored
  const past = wasUnnamed(kind, runs, stored)
    ? { ...stored, kinds: [...kinds, kind], accepted: [...accepted, kind] }
    : stored
  const name = nameInBaseline(kind, runs, past)
  const reason = whyNotExcused(name, cell, runs, past)
  const change = reason === undefined && isCovered(name, past.accepted) ? 'still fails' : 'new failure'
  return { cell: cell.name, kind, change, ...(past.old && { baselineCell: past.old.name }), ...(reason && { reason }) }
}

/** A cell without an identity comes from a release that may have had another name for a stale read. Any cell may have one for a loss. */
function nameInBaseline(kind: string, runs: readonly ComparedRun[], { old, kinds }: Past): string {
  if ((old?.identity !== undefined && kind !== 'lost-write') || isCovered(kind, kinds)) return kind
  const names = runs.filter(({ found }) => found?.includes(kind)).map(({ formerNames }) => formerNames?.[kind] ?? kind)
  return names.includes(kind) ? kind : (names[0] ?? kind)
}

/**
 * Releases that stored no identity also named fewer of a history's anomalies. A further name is not new if the very same
 * simulated history already failed with a worse one. Outages are exempt, since they also depend on the limit, and
 * so are findings, since the history does not show them.
 */
function wasUnnamed(kind: string, runs: readonly ComparedRun[], { old, accepted }: Past): boolean {
  if (old === undefined || old.identity !== undefined || kind === LONG_OUTAGE || isFindingName(kind)) return false
  const worse = accepted.filter((each) => severityOf(each) < severityOf(kind))
  const histories = new Set(
    old.runs.flatMap(({ failure, fingerprint }) => (failure && worse.includes(failure.kind) && fingerprint) || []),
  )
  return runs.every((run) => !kindsIn([run]).includes(kind) || histories.has(run.fingerprint ?? ''))
}

/** Returns the reason why a failure is new although the baseline may have it too. */
function whyNotExcused(kind: string, cell: PlannedCell, runs: readonly ComparedRun[], past: Past): string | undefined {
  if (past.isAmbiguous) return 'several cells test the same, so its cell in the baseline is ambiguous'
  if (!isCovered(kind, past.kinds)) return undefined
  if (cell.expect !== undefined) return `the cell expects ${cell.expect}`
  if (isCovered(kind, Object.keys(past.old?.known ?? {}))) return 'it is no longer listed as known'
  if (!isCovered(kind, past.accepted)) return 'a result cannot be its own baseline'
  if (kind === ASSERTION_FAILED && hasNewAssertion(runs, past.old?.runs ?? []))
    return 'another assertion failed in the baseline'
  if (kind !== LONG_OUTAGE || past.outageMs === undefined) return undefined
  const isSimulated = runs.some(({ fingerprint }) => fingerprint !== undefined)
  const allowedMs = Math.max(OUTAGE_GROWTH * past.outageMs, isSimulated ? 0 : past.outageMs + OUTAGE_NOISE_MS)
  const nowMs = longOutageMs(runs) ?? 0
  const seconds = (ms: number) => `${(Math.ceil(ms / 100) / 10).toFixed(1)} s`
  return nowMs > allowedMs ? `the outage grew from about ${seconds(past.outageMs)} to ${seconds(nowMs)}` : undefined
}

function hasNewAssertion(runs: readonly ComparedRun[], earlier: readonly ComparedRun[]): boolean {
  const old = new Set(earlier.flatMap(({ assertions = [] }) => assertions))
  return runs.some(({ assertions = [] }) => assertions.some((message) => !old.has(message)))
}

function compareFailures(cell: PlannedCell, runs: readonly ComparedRun[], past: Past): readonly CellChange[] {
  return kindsIn(runs)
    .filter((kind) => !isCovered(kind, Object.keys(cell.known ?? {})))
    .map((kind) => compareFailure(kind, cell, runs, past))
}

/**
 * Returns a function that marks a failed run as passed if each of its anomalies and findings is listed as known, or is excused by
 * the baseline. If an undecided check may hide an anomaly that is not excused, it becomes unknown instead.
 */
export function excusedBy(baseline: Baseline, plan: Planned): (attempt: JournalEntry) => JournalEntry {
  const pasts = plan.cells.map(pastsIn(baseline, plan))
  return (attempt) => {
    if (!('status' in attempt)) return attempt
    const [cell, past] = [plan.cells[attempt.cell], pasts[attempt.cell]]
    if (cell === undefined || past === undefined) return attempt
    if (attempt.status !== 'failed' && !hasOnlyCrashes(attempt, cell)) return attempt
    const { failure, ...run } = withoutExcusedDoubt(attempt, cell, past)
    if (failure === undefined || run.found === undefined) return attempt
    const added = compareFailures(cell, [run], past).filter(({ change }) => change === 'new failure')
    if (added.length === 0 && past.old !== undefined)
      return {
        ...(run.isUndecided ? { ...attempt, status: 'unknown' } : { ...run, status: 'passed' }),
        excusedBy: past.old.name,
      }
    // The reasons join the cause, because JUnit files and annotations show no list of changes.
    const reasons = [...Map.groupBy(added, ({ reason }) => reason)].flatMap(([reason, same]) =>
      reason ? `The baseline does not excuse ${same.map(({ kind }) => kind).join(', ')}, because ${reason}.` : [],
    )
    const rows = failure.rows && { rows: [...reasons.map((text) => ({ label: 'baseline', text })), ...failure.rows] }
    return { ...attempt, failure: { ...failure, ...rows, cause: [...reasons, failure.cause].join(' ') } }
  }
}

/** A crash has a name that means the same bug in every run. So a baseline can excuse it, unlike any other reason for an unknown verdict. */
function hasOnlyCrashes(run: JudgedRun, { known = {} }: PlannedCell): boolean {
  const unlisted = kindsIn([run]).filter((kind) => !isCovered(kind, Object.keys(known)))
  return run.status === 'unknown' && unlisted.length > 0 && unlisted.every(isCrashName)
}

/** It does not matter whether a run has an anomaly that the baseline would excuse anyway. */
function withoutExcusedDoubt(run: JournalEntry & JudgedRun, cell: PlannedCell, past: Past): JournalEntry & JudgedRun {
  const { isUndecided: _, ...decided } = run
  const changes = run.mayHave && compareFailures(cell, [{ found: run.mayHave }], past)
  return changes?.every(({ change }) => change === 'still fails') ? decided : run
}

export function withOldFailuresPassed(journal: SuiteJournal, baseline: Baseline): SuiteJournal {
  return { ...journal, attempts: journal.attempts.map(excusedBy(baseline, journal.plan)) }
}

/** Adds the changes to a result. It also hands on the length of each first outage, so that no outage grows a little with each baseline. */
export function withComparison(result: SuiteResult, baseline: Baseline, plan: Planned): SuiteResult {
  const pastOf = pastsIn(baseline, plan)
  const cells = result.cells.map((cell) => {
    const { old, outageMs } = pastOf(cell)
    const isGone = isWhole(cell) && !kindsIn(cell.runs).includes(LONG_OUTAGE)
    const isListed = LONG_OUTAGE in { ...old?.known, ...cell.known }
    return outageMs === undefined || isGone || isListed ? cell : { ...cell, firstOutageMs: outageMs }
  })
  return { ...result, cells, changes: changesSince(baseline, result, plan) }
}

/** A run fails as a whole, so a finding that the baseline excuses may share it with a new one. */
export function withOldFindingsPassed(result: SuiteResult): SuiteResult {
  const isOld = (cell: string, name: string): boolean =>
    result.changes?.some((each) => each.change === 'still fails' && each.cell === cell && each.kind === name) === true
  const cells = result.cells.map((cell) => {
    const { exploration } = cell
    const findings = exploration?.findings.map((each) =>
      isOld(cell.name, each.name) ? { ...each, isFailing: false } : each,
    )
    return exploration && findings ? { ...cell, exploration: { ...exploration, findings } } : cell
  })
  return { ...result, cells }
}

export function changesSince(baseline: Baseline, result: SuiteResult, plan: Planned = result): readonly CellChange[] {
  const pastOf = pastsIn(baseline, plan)
  const changes = result.cells.flatMap((cell) => changesOfCell(cell, pastOf(cell)))
  // If the result covers only one shard, do not report that a failure of the baseline is gone, because another shard
  // may still find it.
  if (result.shard !== undefined) return changes.filter(({ change }) => change !== 'no longer fails')
  const { unmatched } = matchCells(baseline, plan)
  return [...changes, ...unmatched.map(({ name }): CellChange => ({ cell: name, change: 'removed cell' }))]
}

function changesOfCell(now: CellResult, past: Past): readonly CellChange[] {
  const cell = now.name
  const found = kindsIn(now.runs).map((kind) => nameInBaseline(kind, now.runs, past))
  const failing = compareFailures(now, now.runs, past)
  // An anomaly that is stored as `any-loss` or `any-duplicate` could be one of the baseline's failures.
  const hasExactNames = found.every((name) => !ANOMALY_GROUPS.has(name))
  // A baseline failure counts as gone only if nothing could hide it, such as a new failure or a run that is missing or undecided.
  const isComparable = isWhole(now) && hasExactNames && failing.every(({ change }) => change === 'still fails')
  const gone = past.kinds.filter((kind) => isComparable && !found.some((each) => isCovered(each, [kind])))
  const changes = [...failing, ...gone.map((kind): CellChange => ({ cell, kind, change: 'no longer fails' }))]
  if (changes.length > 0) return changes
  if (past.old === undefined) return [{ cell, change: 'new cell' }]
  return now.status === 'incomplete' && past.old.status !== 'incomplete' ? [{ cell, change: 'no longer complete' }] : []
}

function isWhole({ runs, notRun }: CellResult): boolean {
  return (
    notRun.length === 0 &&
    runs.every(({ status, isUndecided, mayHave }) => status !== 'unknown' && !isUndecided && !mayHave)
  )
}

function kindsIn(runs: readonly ComparedRun[]): readonly string[] {
  return [...new Set(runs.flatMap(({ found, failure }) => found ?? failure?.kind ?? []))]
}

/** Returns the length of the longest outage that exceeded its limit. */
function longOutageMs(runs: readonly ComparedRun[]): number | undefined {
  const lengths = runs.flatMap(({ found, figures }) => {
    if (!found?.includes(LONG_OUTAGE)) return []
    // Release 0.4 stored the upper bound only in a text such as '4.6 to 4.8 s'.
    const seconds = /([\d.]+) s$/.exec(figures?.outage?.length ?? '')?.[1]
    return figures?.longOutageMs ?? (seconds === undefined ? [] : Math.round(Number(seconds) * 1000))
  })
  return lengths.sort((a, b) => b - a)[0]
}
