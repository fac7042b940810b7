/**
 * The lock workload: a client that holds a lock releases it, and any other client tries to acquire one. Locks are held
 * by processes. After an unknown outcome, the worker continues as a new process that holds no lock.
 */
import * as v from 'valibot'
import type { GeneratorEvent } from '../../contracts/generator.ts'
import type { Workload } from '../../contracts/workload.ts'
import { probeKey } from '../../core/probes.ts'
import type { Random } from '../../core/random.ts'
import { sequence } from '../../generator/sequence.ts'
import { source } from '../../generator/source.ts'
import { keyName } from '../numbered-keys.ts'

/** The number of locks in use per worker. With fewer locks, most acquires would be refused. */
const LOCKS_PER_WORKER = 0.5
/**
 * A lock is replaced by a fresh one after this many acquires, because a lock whose holder crashed is never released.
 */
const ACQUIRES_PER_LOCK = 100

type State = {
  /** The numbers of the locks in use. */
  readonly locks: readonly number[]
  readonly acquires: readonly number[]
  readonly next: number
  /** The lock that each worker holds. */
  readonly held: ReadonlyMap<number, string>
}

export const lock: Workload = {
  name: 'lock',
  summary: 'acquires locks and releases them again',
  schema: {
    acquire: { invoke: v.null(), ok: v.nullable(v.boolean()), keyed: true, unchanged: false },
    release: { invoke: v.null(), ok: v.nullable(v.literal(true)), keyed: true },
  },
  plainValues: true,
  generator({ random, concurrency }) {
    const state: State = { ...freshLocks(0, Math.ceil(concurrency * LOCKS_PER_WORKER)), held: new Map() }
    return source({ random, state, draw, observe })
  },
  finalGenerator: () => sequence(),
  hasNoReads: true,
  probes: (number) => [{ f: 'acquire', value: null, key: probeKey(number) }],
  closing: {},
  checkers: ['linearizability', 'stats'],
  model: 'owner-mutex',
}

function freshLocks(first: number, length: number): Omit<State, 'held'> {
  const locks = Array.from({ length }, (_, place) => first + place)
  return { locks, acquires: locks.map(() => 0), next: first + length }
}

function draw(state: State, random: Random, worker: number) {
  const held = state.held.get(worker)
  if (held !== undefined) return { request: { f: 'release', value: null, key: held }, state }
  const place = random.integer(0, state.locks.length - 1)
  const request = { f: 'acquire', value: null, key: keyName(state.locks[place] as number) }
  const acquires = (state.acquires[place] as number) + 1
  if (acquires < ACQUIRES_PER_LOCK)
    return { request, state: { ...state, acquires: state.acquires.with(place, acquires) } }
  return {
    request,
    state: {
      ...state,
      locks: state.locks.with(place, state.next),
      acquires: state.acquires.with(place, 0),
      next: state.next + 1,
    },
  }
}

function observe(state: State, { type, worker, f, key, value }: GeneratorEvent): State {
  // Crashed processes may hold every lock in use, so the closing phase gets fresh ones.
  if (f === 'heal-all') return { ...state, ...freshLocks(state.next, state.locks.length) }
  if (type === 'invoke' || type === 'fail' || worker === 'nemesis' || key === undefined) return state
  const held = new Map(state.held)
  if (f === 'acquire' && type === 'ok' && value !== false) held.set(worker, key)
  else if (f === 'release' || type === 'info') held.delete(worker)
  return { ...state, held }
}
