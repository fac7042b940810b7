/**
 * The lease workload: creates keys with a lease each, keeps them alive for a while through any node, and reads them until they are gone.
 *
 * | f          | invoke    | ok                                                    |
 * |------------|-----------|-------------------------------------------------------|
 * | grant      | TTL in ms | the TTL that the server granted; the key now exists   |
 * | keep-alive | null      | the TTL that the server granted; null: it has expired |
 * | exists     | null      | whether a linearizable read found the key             |
 */
import * as v from 'valibot'
import type { GeneratorEvent } from '../contracts/generator.ts'
import type { Workload } from '../contracts/workload.ts'
import { EMPTY_KEY, probeKey } from '../core/probes.ts'
import type { Random } from '../core/random.ts'
import { source } from '../generator/source.ts'
import { finalReads } from './final-reads.ts'
import { keyName } from './numbered-keys.ts'

/** The number of leases in use at once. At the default rate, each is read about 15 times per second. */
const LEASES = 5
/** The TTLs to request. A server may grant more than the shortest one, because etcd has a minimum TTL. */
const TTLS_MS = [1_000, 2_000, 3_000]
/** The most keep-alives for one lease. At the default rate they span 8 s, which is longer than a fault. */
const KEEP_ALIVES_MAX = 40
const OPERATIONS_PER_KEEP_ALIVE = 4

/** A lease `isOld` if it began before the last heal. */
type Lease = { readonly key: string; readonly keepAlives: number; readonly isGranted: boolean; readonly isOld?: true }
type State = { readonly leases: readonly Lease[]; readonly next: number }

const ttlMs = v.pipe(v.number(), v.safeInteger(), v.minValue(1))

export const lease: Workload = {
  name: 'lease',
  summary: 'creates keys with leases, keeps them alive for a while, and reads them until they expire',
  schema: {
    grant: { invoke: ttlMs, ok: ttlMs, keyed: true },
    'keep-alive': { invoke: v.null(), ok: v.nullable(ttlMs), keyed: true, unchanged: null },
    exists: { invoke: v.null(), ok: v.boolean(), keyed: true },
  },
  pace: { workersPerNode: 4, rate: 100 },
  generator: ({ random }) => source({ random, state: { leases: [], next: 0 }, draw, observe }),
  finalGenerator: () => finalReads('exists'),
  judgesEachNode: true,
  probes: (number) => [
    { f: 'grant', value: Math.min(...TTLS_MS), key: probeKey(number) },
    { f: 'exists', value: null, key: EMPTY_KEY },
  ],
  closing: {
    writeTo: (key) => ({ f: 'grant', value: Math.min(...TTLS_MS), key }),
    compares: { f: 'exists' },
    progress: () => ({ grants: 'grant', exists: 'exists' }),
  },
  checkers: ['lease-expiry', 'stats'],
}

function draw(state: State, random: Random) {
  const { leases, next } = state
  const granted = leases.filter(({ isGranted }) => isGranted)
  if (leases.filter(({ isOld }) => !isOld).length < LEASES || granted.length === 0) {
    const fresh = { key: keyName(next), keepAlives: random.integer(0, KEEP_ALIVES_MAX), isGranted: false }
    const request = { f: 'grant', value: random.pick(TTLS_MS), key: fresh.key }
    return { request, state: { leases: [...leases, fresh], next: next + 1 } }
  }
  const { key, keepAlives } = random.pick(granted)
  if (keepAlives === 0 || random.integer(1, OPERATIONS_PER_KEEP_ALIVE) > 1)
    return { request: { f: 'exists', value: null, key }, state }
  return { request: { f: 'keep-alive', value: null, key }, state: changed(state, key, { keepAlives: keepAlives - 1 }) }
}

function observe(state: State, { type, f, key, value }: GeneratorEvent): State {
  // The closing phase waits for the old leases to end. They do so sooner without renewals, and new ones take their place at once.
  if (f === 'heal-all')
    return { ...state, leases: state.leases.map((each) => ({ ...each, keepAlives: 0, isOld: true })) }
  if (type === 'invoke' || (f !== 'grant' && value !== false)) return state
  if (f === 'grant' && type === 'ok') return changed(state, key, { isGranted: true })
  return { ...state, leases: state.leases.filter((each) => each.key !== key) }
}

function changed(state: State, key: string | undefined, change: Partial<Lease>): State {
  return { ...state, leases: state.leases.map((each) => (each.key === key ? { ...each, ...change } : each)) }
}
