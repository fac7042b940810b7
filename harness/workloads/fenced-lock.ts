/**
 * The fenced-lock workload: clients acquire and release locks that name their holder and give each grant a growing
 * fencing token. They also try releases that must be refused: in another owner's name, or with an old token.
 *
 * | f       | invoke         | ok                                                                      |
 * |---------|----------------|-------------------------------------------------------------------------|
 * | acquire | owner          | { applied: true, fence } or { applied: false, holder: [owner, fence] }  |
 * | release | [owner, fence] | { applied: true } or { applied: false, holder: [owner, fence] or null } |
 * | holder  | null           | [owner, fence], or null if the lock is free                             |
 *
 * An owner that acquires its own lock again gets the same token, so it may repeat an acquire of unknown outcome.
 */
import * as v from 'valibot'
import type { GeneratorEvent } from '../contracts/generator.ts'
import type { Workload } from '../contracts/workload.ts'
import type { Json } from '../core/json.ts'
import { EMPTY_KEY, probeKey } from '../core/probes.ts'
import type { Random } from '../core/random.ts'
import { source } from '../generator/source.ts'
import { finalReads } from './final-reads.ts'
import { keyName } from './numbered-keys.ts'

/** A lock is replaced by a fresh one after this many operations, which keeps its history short enough to check. */
const OPERATIONS_PER_LOCK = 40
const WORKERS_PER_LOCK = 3

type Grant = readonly [owner: string, fence: number]
/** `last` is the newest grant that a client has seen, and `isHeld` is false once a client has seen its end. */
type Lock = { readonly key: string; readonly operations: number; readonly last?: Grant; readonly isHeld?: boolean }
type State = { readonly locks: readonly Lock[]; readonly next: number }

const owner = v.pipe(v.string(), v.nonEmpty())
const fence = v.pipe(v.number(), v.safeInteger(), v.minValue(0))
const grant = v.tuple([owner, fence])
const refusal = v.strictObject({ applied: v.literal(false), holder: v.nullable(grant) })

export const fencedLock: Workload = {
  name: 'fenced-lock',
  summary: 'acquires locks with fencing tokens, asks who holds them, and releases them with right and wrong tokens',
  schema: {
    acquire: {
      invoke: owner,
      ok: v.union([v.strictObject({ applied: v.literal(true), fence }), refusal]),
      keyed: true,
      unchanged: { applied: false },
    },
    release: {
      invoke: grant,
      ok: v.union([v.strictObject({ applied: v.literal(true) }), refusal]),
      keyed: true,
      unchanged: { applied: false },
    },
    holder: { invoke: v.null(), ok: v.nullable(grant), keyed: true },
  },
  plainValues: false,
  generator({ random, concurrency }) {
    const locks = Array.from({ length: Math.ceil(concurrency / WORKERS_PER_LOCK) }, (_, number) => fresh(number))
    return source<State>({ random, state: { locks, next: locks.length }, draw, observe })
  },
  finalGenerator: () => finalReads('holder'),
  probes: (number) => [
    { f: 'acquire', value: 'probe', key: probeKey(number) },
    { f: 'holder', value: null, key: EMPTY_KEY },
  ],
  closing: {
    compares: { f: 'holder' },
    writeTo: (key, number) => ({ f: 'acquire', value: `owner-${number}`, key }),
    repeatsReads: true,
  },
  checkers: ['linearizability', 'stats'],
  model: 'fenced-lock',
}

function draw({ locks, next }: State, random: Random, worker: number) {
  const place = random.integer(0, locks.length - 1)
  const lock = locks[place] as Lock
  const request = { ...drawOn(lock, ownerOf(worker), random), key: lock.key }
  if (lock.operations + 1 === OPERATIONS_PER_LOCK)
    return { request, state: { locks: locks.with(place, fresh(next)), next: next + 1 } }
  return { request, state: { locks: locks.with(place, { ...lock, operations: lock.operations + 1 }), next } }
}

/** Any client may release a lock in its holder's name, so that a holder on a dead node does not block the others. */
function drawOn({ last, isHeld }: Lock, me: string, random: Random): { readonly f: string; readonly value: Json } {
  const kind = random.integer(1, 10)
  if (kind <= 2) return { f: 'holder', value: null }
  if (last === undefined || kind <= (isHeld ? 5 : 9)) return { f: 'acquire', value: me }
  const [holder, token] = last
  const wrong: readonly Grant[] = [
    [me, token],
    [holder, Math.max(0, token - 1)],
  ]
  return { f: 'release', value: isHeld && kind >= 9 ? random.pick(wrong) : last }
}

function observe(state: State, { type, worker, f, key, value }: GeneratorEvent): State {
  const place = type === 'ok' ? state.locks.findIndex((lock) => lock.key === key) : -1
  const lock = state.locks[place]
  if (lock === undefined) return state
  const answer = value as { readonly fence?: number; readonly holder?: Grant | null }
  const granted = (): Grant | undefined => (answer.fence === undefined ? undefined : [ownerOf(worker), answer.fence])
  const seen = f === 'holder' ? (value as Grant | null) : (granted() ?? answer.holder ?? null)
  const known = seen === null ? { ...lock, isHeld: false } : { ...lock, last: seen, isHeld: true }
  return { ...state, locks: state.locks.with(place, known) }
}

function ownerOf(worker: GeneratorEvent['worker']): string {
  return `c${worker}`
}

function fresh(number: number): Lock {
  return { key: keyName(number), operations: 0 }
}
