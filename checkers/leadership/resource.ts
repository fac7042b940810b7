/**
 * Models the external resource that leaders write to. It receives the writes in order of arrival. With fencing it
 * refuses a token below the highest that it has accepted, as with Chubby's sequencers (Burrows 2006). No node depends
 * on its answers, so one history can be evaluated both with and without fencing.
 */
import type { Claim } from '../../harness/core/election.ts'
import type { OkAnswer } from '../../harness/core/tenures.ts'
import type { Anomaly } from '../../harness/core/verdict.ts'
import { beganDeposed } from './falling-tokens.ts'
import { at, finding } from './finding.ts'

/** A write by a deposed leader. `successor` is the first write of the leader that had replaced it. */
type StaleEffect = { readonly write: OkAnswer<number>; readonly successor: OkAnswer<number> }

/**
 * Returns the stale writes that the resource accepts. If two leaders have the same token, the one that began to write
 * later is the successor.
 */
export function staleEffects(writes: readonly OkAnswer<number>[], isFenced: boolean): readonly StaleEffect[] {
  const stale: StaleEffect[] = []
  const leaders = new Set<string>()
  let newest: OkAnswer<number> | undefined
  for (const write of writes) {
    const { node, value: token } = write
    if (isFenced && newest !== undefined && token < newest.value) continue
    const leader = `${token} ${node}`
    if (newest === undefined || (token >= newest.value && !leaders.has(leader))) newest = write
    else if (node !== newest.node) stale.push({ write, successor: newest })
    leaders.add(leader)
  }
  return stale
}

export function staleEffectFinding(
  { write, successor }: StaleEffect,
  claims: readonly OkAnswer<Claim>[],
  tokenName: string,
  isFenced: boolean,
): Anomaly {
  const cause = beganDeposed(claims, write.node, write.value, tokenName)
  const sentence =
    `${successor.node} wrote to the resource with ${tokenName} ${successor.value} at ${at(successor.completedNs)}. ` +
    `${isFenced ? 'Despite' : 'Without'} fencing, the resource accepted a write of ${write.node} with ${tokenName} ${write.value} ` +
    `at ${at(write.completedNs)}`
  return finding('stale-effect', cause === undefined ? sentence : `${cause}. ${sentence}`, [successor, write])
}
