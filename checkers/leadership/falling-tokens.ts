/**
 * Examines tokens that decrease from one leader to the next. A decrease alone proves nothing, because a candidate may
 * learn late that it won an old term. `tokenName` is the system's name for its token.
 */
import type { Claim } from '../../harness/core/election.ts'
import type { OkAnswer } from '../../harness/core/tenures.ts'
import type { Anomaly } from '../../harness/core/verdict.ts'
import { at, finding } from './finding.ts'

type Answered = OkAnswer<Claim>

const tokenOf = (claim: Answered | undefined) => claim?.value.token ?? -1

/**
 * Finds a node that leads with its old token again after it was replaced and had stepped down. A late renewal can cause
 * that with a lease, so leases are left to `leaseEndedEarly`.
 */
export function tokenUsedAgain(claims: readonly Answered[], tokenName: string): Anomaly | undefined {
  const rising: Answered[] = []
  const latest = new Map<string, { readonly led: Answered; end?: { successor: Answered; denial: Answered } }>()
  for (const claim of claims) {
    const { node, invoked, value } = claim
    const own = latest.get(node)
    if (tokenOf(claim) > tokenOf(rising.at(-1))) rising.push(claim)
    if (value.token === null) {
      const successor = rising.findLast(({ completed }) => completed < invoked)
      if (own && successor && own.led.completed < invoked && tokenOf(successor) > tokenOf(own.led))
        own.end ??= { successor, denial: claim }
    } else if (value.token !== own?.led.value.token) latest.set(node, { led: claim })
    else if (own.end && own.end.denial.completed < invoked && value.validMs === undefined) {
      const { successor, denial } = own.end
      const sentence =
        `${successor.node} had led with ${tokenName} ${tokenOf(successor)} and ${node} had stepped down by ${at(denial.completedNs)}, ` +
        `but ${node} led with its old ${tokenName} ${value.token} again at ${at(claim.completedNs)}`
      return finding('token-went-back', sentence, [own.led, successor, denial, claim])
    }
  }
  return undefined
}

/**
 * Returns the reason for an unknown verdict if the only remaining leader has a lower token than an earlier leader, so
 * that fencing would refuse it. That is not a violation, since the node may be about to step down.
 */
export function lowTokenRemains(claims: readonly Answered[], tokenName: string): string | undefined {
  const last = new Map(claims.map((claim) => [claim.node, claim]))
  const [leader, second] = [...last.values()].filter(({ value }) => value.token !== null)
  const higher = claims.find((claim) => tokenOf(claim) > tokenOf(leader))
  if (leader === undefined || second !== undefined || higher === undefined) return undefined
  return `${leader.node} led at the end with ${tokenName} ${tokenOf(leader)}, although ${higher.node} had led with ${tokenName} ${tokenOf(higher)}`
}

/**
 * Returns a sentence if the node began to lead with this token only after a higher token had been used. The node must have denied
 * leading in between, because it may otherwise have led unobserved.
 */
export function beganDeposed(
  claims: readonly Answered[],
  node: string,
  token: number,
  tokenName: string,
): string | undefined {
  const first = claims.find((claim) => claim.node === node && claim.value.token === token)
  const successor = claims.find((claim) => claim.node !== node && tokenOf(claim) > token)
  if (first === undefined || successor === undefined) return undefined
  const between = claims.filter(({ invoked, completed }) => successor.completed < invoked && completed < first.invoked)
  if (!between.some((claim) => claim.node === node && claim.value.token === null)) return undefined
  return `${node} began to lead with the old ${tokenName} ${token}, after ${successor.node} had led with ${tokenOf(successor)}`
}
