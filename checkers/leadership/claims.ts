/**
 * Finds contradictions between the nodes' answers to `leads`, the operation that asks a node whether it is the leader.
 * Each function returns the first one that it finds. `tokenName` is the system's name for its fencing token, such as
 * "term".
 */
import type { Claim } from '../../harness/core/election.ts'
import type { OkAnswer, Tenure } from '../../harness/core/tenures.ts'
import type { Anomaly } from '../../harness/core/verdict.ts'
import { beganDeposed } from './falling-tokens.ts'
import { at, finding } from './finding.ts'

export function twoLeaders(tenures: readonly Tenure[], tokenName: string): Anomaly | undefined {
  const owners = new Map<number, OkAnswer<Claim>>()
  for (const { node, token, first } of tenures) {
    const owner = owners.get(token) ?? first
    if (owner.node !== node)
      return finding('two-leaders', `${owner.node} and ${node} both led with ${tokenName} ${token}`, [owner, first])
    owners.set(token, owner)
  }
  return undefined
}

/**
 * Finds a node whose own token decreased. A decrease across nodes is allowed, because a paused candidate may learn late
 * that it won an old term.
 */
export function tokenWentBack(tenures: readonly Tenure[], tokenName: string): Anomaly | undefined {
  const latest = new Map<string, Tenure>()
  for (const tenure of tenures) {
    const { node, token, first } = tenure
    const before = latest.get(node)
    if (before !== undefined && token < before.token && before.last.completed < first.invoked) {
      const sentence = `${node} led with ${tokenName} ${before.token}, and later with ${tokenName} ${token}`
      return finding('token-went-back', sentence, [before.last, first])
    }
    latest.set(node, tenure)
  }
  return undefined
}

/** With `onlyDeposed`, an overlap counts only if one of the nodes had been replaced before it began to lead. */
export function overlap(
  tenures: readonly Tenure[],
  claims: readonly OkAnswer<Claim>[],
  tokenName: string,
  onlyDeposed = false,
): Anomaly | undefined {
  let running: Tenure[] = []
  for (const tenure of tenures) {
    const { node, token, first, last } = tenure
    running = running.filter((other) => other.last.invoked > first.completed)
    const other = running.find((each) => each.node !== node && each.first.completed < last.invoked)
    if (other !== undefined) {
      const untilNs = Math.max(first.completedNs, Math.min(last.invokedNs, other.last.invokedNs))
      const both = `${other.node} (${tokenName} ${other.token}) and ${node} (${tokenName} ${token})`
      const sentence = `${both} both believed that they led, from ${at(first.completedNs)} to ${at(untilNs)}`
      const isEnclosed = other.first.completed < first.invoked
      const older = token < other.token ? tenure : other
      const cause = beganDeposed(claims, older.node, older.token, tokenName)
      const witness = [other.first, other.last, first, isEnclosed ? first : last]
      if (cause !== undefined) return finding('overlap', `${sentence}. ${cause}`, witness)
      if (!onlyDeposed) return finding('overlap', sentence, witness)
    }
    running.push(tenure)
  }
  return undefined
}

/**
 * Finds a node that led while an earlier leader's lease was valid. A lease is counted from the invocation, since the
 * node cannot have answered earlier.
 */
export function leaseEndedEarly(claims: readonly OkAnswer<Claim>[], tokenName: string): Anomaly | undefined {
  const untilNs = ({ invokedNs, value }: OkAnswer<Claim>) => invokedNs + (value.validMs ?? 0) * 1e6
  const byToken = Map.groupBy(claims, ({ value }) => value.token ?? -1)
  byToken.delete(-1)
  const longest = new Map<string, OkAnswer<Claim>>()
  for (const [token, group] of [...byToken].sort(([a], [b]) => a - b)) {
    const next = group[0] as OkAnswer<Claim>
    const held = [...longest.values()].find((claim) => claim.node !== next.node && next.completedNs < untilNs(claim))
    if (held !== undefined) {
      const lease = `the lease of ${held.node} (${tokenName} ${held.value.token}) was valid until ${at(untilNs(held))}`
      const sentence = `${lease}, but ${next.node} led with ${tokenName} ${token} at ${at(next.completedNs)}`
      return finding('lease-ended-early', sentence, [held, next])
    }
    for (const claim of group)
      if (claim.value.validMs !== undefined && untilNs(claim) >= untilNs(longest.get(claim.node) ?? claim))
        longest.set(claim.node, claim)
  }
  return undefined
}
