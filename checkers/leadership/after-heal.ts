/** Checks that exactly one node leads after the last fault has been healed. */
import type { Claim } from '../../harness/core/election.ts'
import type { History } from '../../harness/core/history/history.ts'
import type { OkAnswer } from '../../harness/core/tenures.ts'
import type { Anomaly } from '../../harness/core/verdict.ts'
import { finalPhaseStart } from '../stats.ts'
import { finding } from './finding.ts'

/**
 * Returns an anomaly if, `boundMs` after the last fault was healed, several nodes claim to lead or all nodes deny it.
 * It uses each node's first answer after that time. There are no such answers if a stable leader ended the final phase
 * earlier.
 */
export function missedBound(
  history: History,
  claims: readonly OkAnswer<Claim>[],
  boundMs: number,
): Anomaly | undefined {
  const start = finalPhaseStart(history)
  if (start === undefined) return undefined
  const boundNs = (history.columns.time[start] as number) + boundMs * 1e6
  const byNode = [...Map.groupBy(claims, ({ node }) => node).values()]
  const late = byNode.flatMap((answers) => answers.find(({ invokedNs }) => invokedNs > boundNs) ?? [])
  const leaders = late.filter(({ value }) => value.token !== null)
  const when = `${boundMs / 1000} s after the last heal`
  if (leaders.length > 1)
    return finding('leaders-remain', `${leaders.map(({ node }) => node).join(' and ')} still led ${when}`, leaders)
  if (leaders.length === 1 || late.length < Math.max(1, byNode.length, history.columns.nodes.length)) return undefined
  return finding('no-leader', `no node led ${when}`, late)
}

/**
 * Returns the reason why the final phase does not show that exactly one leader remained, or undefined if it does show
 * that.
 */
export function doubtAtEnd(history: History, claims: readonly OkAnswer<Claim>[]): string | undefined {
  const start = finalPhaseStart(history) ?? history.length
  const last = new Map(claims.map((claim) => [claim.node, claim]))
  const silent = [...last.keys(), ...history.columns.nodes].find((node) => (last.get(node)?.invoked ?? -1) < start)
  if (silent !== undefined) return `${silent} did not answer after the last heal`
  const { length } = [...last.values()].filter(({ value }) => value.token !== null)
  return length === 1 ? undefined : `${length} nodes led at the end of the run`
}
