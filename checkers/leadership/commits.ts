/**
 * Finds contradictions between `commit` operations, in which a client asks a leader to commit a value. The caller
 * passes the successful ones in order of completion. Each function returns the first contradiction that it finds.
 */
import { because, type Doubt } from '../../harness/core/doubts/doubt.ts'
import type { Commit, Proposal } from '../../harness/core/election.ts'
import type { History } from '../../harness/core/history/history.ts'
import type { OkAnswer } from '../../harness/core/tenures.ts'
import type { Anomaly } from '../../harness/core/verdict.ts'
import { at, finding } from './finding.ts'

/**
 * The value at one log position, according to the answer of a `commit` operation. The answer gives the position of the
 * committed value, and may also list the log entries just before it.
 */
type Entry = { readonly commit: OkAnswer<Commit>; readonly value: number | null }

export function twoValuesChosen(commits: readonly OkAnswer<Commit>[], { columns }: History): Anomaly | undefined {
  const chosen = new Map<number, Entry>()
  for (const commit of commits) {
    const { position: last, preceding = [] } = commit.value
    if (last === undefined) continue
    for (const [i, value] of [...preceding, (columns.value[commit.invoked] as Proposal).value].entries()) {
      const position = last - preceding.length + i
      const first = chosen.get(position)
      if (first === undefined) chosen.set(position, { commit, value })
      else if (first.value !== value) {
        const both = [first, { commit, value }].map((entry) => entryText(entry, position)).join(' and ')
        return finding('two-values-chosen', `at position ${position}, ${both}`, [first.commit, commit])
      }
    }
  }
  return undefined
}

function entryText({ commit, value }: Entry, position: number): string {
  const what = value === null ? 'a no-op' : `the value ${value}`
  return commit.value.position === position
    ? `${commit.node} committed ${what}`
    : `the committed log of ${commit.node} has ${what}`
}

/** Finds a commit that began after another had ended, and has a lower `rank`. Returns the earlier and the later one. */
function firstDescent(
  commits: readonly OkAnswer<Commit>[],
  rank: (commit: Commit) => number,
): readonly [OkAnswer<Commit>, OkAnswer<Commit>] | undefined {
  let highest: OkAnswer<Commit> | undefined
  let ended = 0
  for (const commit of commits.toSorted((a, b) => a.invoked - b.invoked)) {
    for (let done = commits[ended]; done !== undefined && done.completed < commit.invoked; done = commits[++ended])
      if (highest === undefined || rank(done.value) > rank(highest.value)) highest = done
    if (highest !== undefined && rank(commit.value) < rank(highest.value)) return [highest, commit]
  }
  return undefined
}

/**
 * Finds a commit whose position is below that of an earlier one. If positions have gaps, a log can lose commits in this way without
 * giving any position a second value. It is only a doubt, because Paxos may rightly fill a gap later.
 */
export function positionWentBack(commits: readonly OkAnswer<Commit>[]): Doubt | undefined {
  const placed = commits.filter(({ value }) => value.position !== undefined)
  const [earlier, later] = firstDescent(placed, ({ position = 0 }) => position) ?? []
  if (earlier === undefined || later === undefined) return undefined
  const sentence =
    `${earlier.node} had committed at position ${earlier.value.position} by ${at(earlier.completedNs)}, but ${later.node} committed ` +
    `a request from ${at(later.invokedNs)} at position ${later.value.position}, so the first commit may be lost`
  const remedy =
    "Look for the first commit in the system's log. If positions need not grow with time, leave them out of the answers"
  return { ...because('loss-undecided', sentence, remedy), mayBe: 'lost-write' }
}

/**
 * Finds a commit with an old token that began after a successor's commit had ended. Overlapping commits are allowed,
 * because the old leader's may have taken effect first.
 */
export function deposedLeaderCommits(commits: readonly OkAnswer<Commit>[], tokenName: string): Anomaly | undefined {
  const [newest, commit] = firstDescent(commits, ({ token }) => token) ?? []
  if (newest === undefined || commit === undefined) return undefined
  const sentence =
    `${newest.node} had committed with ${tokenName} ${newest.value.token} by ${at(newest.completedNs)}. ` +
    `${commit.node} still committed a request from ${at(commit.invokedNs)} with ${tokenName} ${commit.value.token}`
  return finding('deposed-leader-commits', sentence, [newest, commit])
}
