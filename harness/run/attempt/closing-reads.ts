/**
 * Ends an attempt from outside. Each member is made the leader in turn, since a follower may forward its reads, and is asked for a
 * sample of the acknowledged writes. Every read follows a committed write, so a node that misses a write here does not merely lag.
 */
import { commit, elect, firstToServe } from '../../contracts/outside-steps.ts'
import type { Script } from '../../contracts/script.ts'
import type { Steps } from '../../contracts/script-runtime.ts'
import { cut, kill, now, SCRIPT_KEY, sleep, start } from '../../contracts/script-steps.ts'
import { anyVisibleWrite, barrier } from '../../contracts/visible-commit.ts'
import { isClientOp, isFaultOp, type Op } from '../../core/history/op.ts'
import type { ScriptRecord, Stall } from '../../core/results/script-record.ts'
import { missedBy, registerCalls } from './register-calls.ts'
import { noteStall, problemOf, type StallParts, stallOf, WRITING_SHARE } from './stall.ts'

const ELECTION_MS = 30_000
/** A read that misses a write is repeated for this long, because a store may pass each read to another replica. */
const SETTLING_MS = 2_000
const KEYS_OF_EACH_KIND = 10

export type ClosingReads = Pick<ScriptRecord, 'divergence' | 'damage'> & {
  /** The indexes of the reads that count. They are absent if a stored history leaves them out, and `damage` then has their result. */
  readonly reads?: readonly number[]
  /** If those reads disagreed, all nodes were restarted, and these reads followed. */
  readonly readsAfterRestart?: readonly number[]
  /** Those of both rounds that a node answered while cuts made it the leader. The attempts of earlier releases lack them. */
  readonly readsAtLeaders?: readonly number[]
  /** Why the reads ended before every member had led. */
  readonly problem?: string
  /** This is set if the healed cluster committed no write. */
  readonly stall?: Stall
}

/** The reads add their indexes to these lists, and the keys of some barriers to `keys`. */
type Round = { readonly keys: Set<string>; readonly reads: number[]; readonly readsAtLeaders: number[] }

/** Returns the stall of the healed cluster if the store is to blame for it, and not a slow machine or a broken client. */
export function unservedIn(closing: ClosingReads | undefined): Stall | undefined {
  return closing?.stall?.status === 'found' ? closing.stall : undefined
}

export function* closingReads(parts: StallParts): Steps<ClosingReads> {
  const reads: number[] = []
  const readsAtLeaders: number[] = []
  // A store may answer a missing key with an error.
  const isWritten = (key: string) => parts.ops.some((op) => isClientOp(op) && op.f === 'write' && op.key === key)
  const keys = new Set(sampleOf(parts.ops).filter(isWritten))
  // The final phase begins anew, so that no checker takes an earlier read as the proof of a loss.
  parts.conductor.phase('final')
  const stall = yield* awaitCommit(parts)
  if (stall !== undefined) return { reads, stall }
  const problem = yield* problemOf(parts, readUnderEachLeader(parts, { keys, reads, readsAtLeaders }))
  if (problem !== undefined) {
    yield* noteStall(parts)
    const later = yield* awaitCommit(parts)
    return { reads, readsAtLeaders, problem, ...(later && { stall: later }) }
  }
  if (!disagree(parts.ops, reads)) return { reads, readsAtLeaders }
  // A restart rebuilds the state from the log, so it tells a wrong log from an entry that was applied too early.
  const again: number[] = []
  const restarted = readAfterRestart(parts, { keys, reads: again, readsAtLeaders })
  if ((yield* problemOf(parts, restarted)) !== undefined) return { reads, readsAtLeaders }
  return {
    reads,
    readsAtLeaders,
    readsAfterRestart: again,
    divergence: disagree(parts.ops, again) ? 'survives-restart' : 'cured-by-restart',
  }
}

function disagree(ops: readonly Op[], reads: readonly number[]): boolean {
  const answers = [...registerCalls(ops).values()].map((calls) => calls.filter(({ index }) => reads.includes(index)))
  return answers.some((same) => same.some(({ value }) => value !== same[0]?.value))
}

function* readAfterRestart(parts: StallParts, round: Round): Script {
  yield* kill(...parts.members)
  yield* start(...parts.members)
  yield* readUnderEachLeader(parts, round)
}

/** Chooses keys that a read has missed, keys that were acknowledged last before a fault, and keys from the whole attempt. */
function sampleOf(ops: readonly Op[]): readonly string[] {
  const byKey = [...registerCalls(ops).values()]
  const missed = byKey.flatMap((same) => same.find((call) => missedBy(call, same)) ?? [])
  const writes = byKey.flat().filter(({ f, end }) => f === 'write' && end < Infinity)
  writes.sort((a, b) => a.end - b.end)
  const beforeFaults = ops.filter(isFaultOp).flatMap(({ index }) => writes.findLast(({ end }) => end < index) ?? [])
  const sampled = [missed, beforeFaults, writes].flatMap((calls) => {
    const keys = [...new Set(calls.map(({ key }) => key))].reverse()
    return keys.filter((_, i) => i % Math.ceil(keys.length / KEYS_OF_EACH_KIND) === 0)
  })
  return [...new Set([SCRIPT_KEY, ...sampled])]
}

function* readUnderEachLeader({ members, ops }: StallParts, { keys, reads, readsAtLeaders }: Round): Script {
  const electable = members.length < 3 ? [] : members
  const waiting = new Set(electable)
  let hasVanished = false
  function* readSample(among: readonly string[], leader?: string): Script {
    const { key: written, reader } = yield* barrier(among, ELECTION_MS)
    // Only the first barrier that vanishes is read from every member, since a store may drop each of them.
    if (reader === undefined && !hasVanished) {
      hasVanished = true
      keys.add(written)
      for (const node of electable) waiting.add(node)
    }
    // A follower may show this barrier late, and the members' answers then prove that it was only stale.
    if (leader === undefined) keys.add(written)
    const readers = [...new Set([reader ?? (yield* anyVisibleWrite(among, ELECTION_MS)), ...among])]
    const settledNs = (yield* now()) + SETTLING_MS * 1e6
    for (const key of keys) {
      const read = () => firstToServe(readers, { f: 'read', key, value: null }, ELECTION_MS)
      let served = yield* read()
      while (isMiss(ops, key, served.operation) && (yield* now()) < settledNs) {
        yield* sleep(SETTLING_MS / 4)
        served = yield* read()
      }
      reads.push(served.operation)
      if (served.node === leader) readsAtLeaders.push(served.operation)
    }
  }
  yield* readSample(members, members.length === 1 ? members[0] : undefined)
  // The present leader comes first, and then a follower of each leader, because that order takes the fewest elections.
  let majority = [(yield { do: 'leader' }).leader ?? '']
  while (waiting.size > 0) {
    const order = members.toSorted((a, b) => Number(majority.includes(b)) - Number(majority.includes(a)))
    const node = order.find((each) => waiting.has(each)) as string
    majority = [node, ...(yield* elect(node, order, ELECTION_MS)).followers]
    // A follower's answer may be its own or its leader's, so only the leader is asked.
    yield* readSample([node], node)
    waiting.delete(node)
  }
  yield* cut({})
}

function isMiss(ops: readonly Op[], key: string, operation: number): boolean {
  const calls = registerCalls(ops.filter((op) => isClientOp(op) && op.key === key)).get(key) ?? []
  return calls.some((call) => call.index === operation && missedBy(call, calls))
}

/** Ends all cuts and delays, and returns undefined as soon as a write succeeds. */
function* awaitCommit(parts: StallParts): Steps<Stall | undefined> {
  const { watch, members } = parts
  function* healAndCommit(): Script {
    yield* cut({})
    yield { do: 'delay', links: {}, ms: 0 }
    watch.beginOutage()
    yield* commit(members, (1 - WRITING_SHARE) * watch.timeoutMs('no-write-served'))
  }
  const problem = yield* problemOf(parts, healAndCommit())
  if (problem === undefined) return undefined
  const stall = yield* stallOf(parts, members, 'no-write-served')
  if (stall !== undefined) watch.keep(stall)
  return stall
}
