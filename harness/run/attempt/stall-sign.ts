/** Tells whether a stalled majority has no leader, a follower that stays behind, or a node that hangs. */
import type { Step } from '../../contracts/script-steps.ts'
import { holdersOf } from '../../core/found-value.ts'
import { isClientOp, type Op } from '../../core/history/op.ts'
import { plainValue } from '../../core/history/plain-value.ts'
import { listed } from '../../core/listed.ts'
import type { TermSpan } from '../../core/raft/terms.ts'
import type { Stall } from '../../core/results/script-record.ts'

type Probed = {
  readonly majority: readonly string[]
  /** The value of the writes that have failed since `beganNs`. */
  readonly marker: number
  readonly beganNs: number
  readonly outage: NonNullable<Stall['outage']>
  /** The nodes that did not answer the last of those writes, although it had a long timeout. */
  readonly unanswered: readonly string[]
  readonly ops: readonly Op[]
  readonly roles: readonly TermSpan[]
}

/** Only a leader adds a write to its log. */
export function* signOfStall(probed: Probed): Step<Pick<Stall, 'sign' | 'suspects' | 'sentence'> | undefined> {
  const { majority, marker, beganNs, ops, roles } = probed
  // A node that hung may wake shortly before ordeal stops waiting, and then answers again. So the whole outage is searched for silence.
  const woken = majority.filter((node) => 2 * silentSecondsOf(node, probed) > probed.outage.seconds)
  if (woken.length > 0)
    return {
      sign: 'hang',
      suspects: woken,
      sentence: `${listed(woken)} gave no status for most of the outage, and may have hung`,
    }
  // If no node ever said that it leads, the store may have another word for that, so its roles show nothing.
  const spans = roles.some(({ role }) => role === 'leader') ? roles.filter(({ toNs }) => toNs >= beganNs) : []
  const leaders = majority.filter((node) => spans.some((span) => span.node === node && span.role === 'leader'))
  if (leaders.length === 0 && majority.every((node) => spans.some((span) => span.node === node)))
    return { sign: 'no-leader', sentence: `By their own status, ${listed(majority)} elected nobody` }
  // An earlier marker shows whether values can be seen in the files at all.
  const earlier = ops
    .flatMap((op) => (isClientOp(op) && op.f === 'write' && op.type === 'ok' ? [plainValue(op.value)] : []))
    .filter((value): value is number => typeof value === 'number' && value > 1e9)
  const { found = [] } = yield { do: 'find', values: [marker, ...new Set(earlier.slice(0, 2))], nodes: majority }
  const holders = majority.filter((node) => holdersOf(marker, found).includes(node))
  const suspects = majority.filter((node) => !holders.includes(node))
  const lacking = listed(suspects)
  if (holders.length > 0 && holders.length < majority.length)
    return {
      sign: 'lagging',
      suspects,
      sentence: `The files suggest that ${lacking} never caught up, since only ${listed(holders)} stored new writes`,
    }
  const hung = holders.length === 0 ? hangingIn(probed) : []
  if (hung.length > 0)
    return {
      sign: 'hang',
      suspects: hung,
      sentence: `${listed(hung)} stopped answering, and ${hung.length === 1 ? 'seems' : 'seem'} to hang`,
    }
  if (leaders.length > 0) return { sentence: `Meanwhile, ${listed(leaders)} claimed to lead` }
  if (found.length === 0 || holders.length > 0) return undefined
  return {
    sign: 'no-leader',
    sentence: `No node stored a new write, so ${lacking} elected nobody, or their leader does not store writes`,
  }
}

/** Returns the longest part of the outage that lay between two of the node's answers to `status`. */
function silentSecondsOf(node: string, { roles, outage: { seconds, untilNs } }: Probed): number {
  const own = roles.filter((span) => span.node === node)
  const gapsNs = own.map(({ fromNs }, i) => fromNs - Math.max(own[i - 1]?.toNs ?? fromNs, untilNs - seconds * 1e9))
  return Math.max(0, ...gapsNs) / 1e9
}

/** A healthy follower is silent too while it forwards a write. So without `status`, only a majority that is all silent counts. */
function hangingIn({ majority, unanswered, roles, beganNs }: Probed): readonly string[] {
  if (roles.length === 0) return unanswered.length === majority.length ? majority : []
  return unanswered.filter((node) => !roles.some((span) => span.node === node && span.toNs >= beganNs))
}
