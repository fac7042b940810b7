/** Draws the operations of the watch workload. */
import type { Random } from '../../core/random.ts'
import { CHANGE, WATCH_STREAM, type WatchOptions, type Write } from '../../core/watch.ts'
import type { Request } from '../../generator/source.ts'
import type { Knowledge } from './knowledge.ts'

/** The generator's state. `drawn` counts the operations so far, except those that open a watch stream. */
export type State = Knowledge & { readonly drawn: number }
type Drawn = { readonly request: Request; readonly state: State }

export const ALL_KEYS = { key: 'k', prefix: true }
export const KEYS = ['ka0', 'ka1', 'ka2', 'ka3', 'kb0', 'kb1', 'kb2', 'kb3'] as const
const WRITES_MAX = 4

/**
 * These large values fit etcd's request limit of 1.5 MiB. Together with their previous values they exceed 2 MiB, above
 * which etcd fragments a watch response.
 */
const LARGE_KEYS = ['large0', 'large1', 'large2']
const LARGE_BYTES = 400_000

/** The first compaction, defragmentation and large write come early, so that short runs include them too. */
const isCompaction = (drawn: number) => drawn % 150 === 25
const isDefragmentation = (drawn: number) => drawn % 400 === 35
const isLarge = (drawn: number) => drawn === 10 || drawn % 900 === 40

export function drawUpdate(before: State, random: Random, canDefragment: boolean): Drawn {
  const { drawn, revision, compacted } = before
  const state = { ...before, drawn: drawn + 1 }
  if (isCompaction(drawn) && revision > compacted)
    return { state, request: { f: 'compact', value: random.pick([revision, random.integer(compacted + 1, revision)]) } }
  if (isDefragmentation(drawn) && canDefragment) return { state, request: { f: 'defragment', value: null } }
  const put = (key: string, at: number): Write => [key, drawn * WRITES_MAX + at + 1]
  if (isLarge(drawn))
    return { state, request: { f: CHANGE, value: { writes: LARGE_KEYS.map(put), valueBytes: LARGE_BYTES } } }
  const keys = random.shuffle(KEYS).slice(0, random.pick([1, 1, 2, 3, WRITES_MAX]))
  const writes = keys.map((key, at) => (oneIn(4, random) ? [key, null] : put(key, at)))
  return { state, request: { f: CHANGE, value: { writes } } }
}

/**
 * Draws an operation that opens a stream with a few watches. It may also resume an interrupted watch of any worker, so
 * a watch often continues on another node.
 */
export function drawStream(state: State, random: Random, longestMs: number): Drawn {
  const ms = random.integer(longestMs / 4, longestMs)
  const watches = Array.from({ length: random.integer(2, 4) }, () => drawWatch(state, random, ms))
  watches.push(...state.interrupted.slice(0, 1))
  if (state.large !== undefined)
    watches.push({ key: 'large', prefix: true, start: state.large, previous: true, fragments: true })
  const value = {
    watches,
    ms,
    ...(oneIn(2, random) && { progressEveryMs: random.integer(50, 400) }),
    ...(oneIn(8, random) && { stallMs: random.integer(1, Math.floor(ms / 2)) }),
  }
  return {
    request: { f: WATCH_STREAM, value },
    state: { ...state, interrupted: state.interrupted.slice(1) },
  }
}

function drawWatch({ revision, compacted }: State, random: Random, ms: number): WatchOptions {
  const past = Math.max(1, revision - random.integer(0, 100))
  const future = revision + random.integer(2, 100)
  return {
    ...random.pick([ALL_KEYS, ALL_KEYS, { key: random.pick(['ka', 'kb']), prefix: true }, { key: random.pick(KEYS) }]),
    start: random.pick([0, past, future, compacted]),
    ...(oneIn(4, random) && { only: random.pick(['put', 'delete'] as const) }),
    ...(oneIn(2, random) && { previous: true }),
    ...(oneIn(3, random) && { fragments: true }),
    ...(oneIn(2, random) && { progress: true }),
    ...(oneIn(8, random) && { createAfterMs: random.integer(1, Math.floor(ms / 2)) }),
    ...(oneIn(6, random) && { cancelAfterMs: random.integer(1, ms) }),
  }
}

function oneIn(count: number, random: Random): boolean {
  return random.integer(1, count) === 1
}
