/** Tells a stalled majority that has no leader from one whose follower stays behind. */
import type { Step } from '../../contracts/script-steps.ts'
import { holdersOf } from '../../core/found-value.ts'
import { isClientOp, type Op } from '../../core/history/op.ts'
import { plainValue } from '../../core/history/plain-value.ts'
import { listed } from '../../core/listed.ts'
import type { TermSpan } from '../../core/raft/terms.ts'
import type { Stall } from '../../core/results/script-record.ts'

/** Only a leader adds a write to its log. `marker` is the value of the failed writes, and `spans` are the roles reported meanwhile. */
export function* signOfStall(
  majority: readonly string[],
  marker: number,
  ops: readonly Op[],
  spans: readonly TermSpan[],
): Step<Pick<Stall, 'sign' | 'sentence'> | undefined> {
  const leaders = majority.filter((node) => spans.some((span) => span.node === node && span.role === 'leader'))
  if (leaders.length === 0 && majority.every((node) => spans.some((span) => span.node === node)))
    return { sign: 'no-leader', sentence: `By their own status, ${listed(majority)} elected nobody` }
  // An earlier marker shows whether values can be seen in the files at all.
  const earlier = ops
    .flatMap((op) => (isClientOp(op) && op.f === 'write' && op.type === 'ok' ? [plainValue(op.value)] : []))
    .filter((value): value is number => typeof value === 'number' && value > 1e9)
  const { found = [] } = yield { do: 'find', values: [marker, ...new Set(earlier.slice(0, 2))], nodes: majority }
  const holders = majority.filter((node) => holdersOf(marker, found).includes(node))
  const lacking = listed(majority.filter((node) => !holders.includes(node)))
  if (holders.length > 0 && holders.length < majority.length)
    return {
      sign: 'lagging',
      sentence: `The files suggest that ${lacking} never caught up, since only ${listed(holders)} stored new writes`,
    }
  if (leaders.length > 0) return { sentence: `Meanwhile, ${listed(leaders)} claimed to lead` }
  if (found.length === 0 || holders.length > 0) return undefined
  return {
    sign: 'no-leader',
    sentence: `No node stored a new write, so ${lacking} elected nobody, or their leader does not store writes`,
  }
}
