/** Finds the simplest cycle of dependencies that a level forbids, and names it. */
import type { Meter } from '../budget.ts'
import type { Level } from '../levels.ts'
import type { Dependency } from './dependencies.ts'

/** The names of cycles: Adya's anomaly classes, and Elle's G-nonadjacent. */
export type CycleName = 'G0' | 'G1c' | 'G-single' | 'G-nonadjacent' | 'G2-item'

export type Pattern =
  | 'lost-update'
  | 'write-skew'
  | 'long-fork'
  | 'fractured-read'
  | 'non-repeatable-read'
  | 'causality-violation'
  | 'stale-read'

type Cycle = readonly Dependency[]
type MayFollow = (edge: Dependency, next: Dependency, first: Dependency) => boolean

const makesVisible = ({ kind }: Dependency) => kind === 'wr' || kind === 'session'
const always = () => true

/**
 * Defines the dependency cycles that each level forbids. A cycle is forbidden if the level's predicate holds for every
 * two consecutive edges. Above read committed, the cycle's first edge is an anti-dependency (rw). For snapshot
 * isolation see Cerone and Gotsman, "Analysing Snapshot Isolation", PODC 2016.
 */
const FORBIDDEN: { readonly [level in Level]: MayFollow } = {
  'read-uncommitted': always,
  'read-committed': always,
  'monotonic-read-committed': (edge, next, first) =>
    next === first || (edge === first && next.kind === 'wr' && Number(next.op) < Number(first.op)),
  'read-atomic': (edge, next, first) => next === first || (edge === first && makesVisible(next)),
  causal: (_, next, first) => next === first || makesVisible(next),
  prefix: (edge, next) => next.kind !== 'rw' || makesVisible(edge) || edge.kind === 'real-time',
  'snapshot-isolation': (edge, next) => next.kind !== 'rw' || edge.kind !== 'rw',
  'repeatable-read': always,
  serializable: always,
}

/** Returns the simplest cycle that the level forbids, or an empty list if there is none. */
export function forbiddenCycle(edges: readonly Dependency[], level: Level, meter: Meter): Cycle {
  const outgoing = Map.groupBy(edges, ({ from }) => from)
  const missed = edges.filter(({ kind }) => kind === 'rw')
  const cycles = (missed.length > 0 ? missed : edges).flatMap((first) => {
    const keyOf = (edge: Dependency) => `${edge.to} ${edge.kind}`
    const paths = new Map([[keyOf(first), [first]]])
    for (const path of paths.values()) {
      const last = path.at(-1) as Dependency
      if (last.to === first.from && FORBIDDEN[level](last, first, first)) return [path]
      for (const next of preferring(first, outgoing.get(last.to) ?? [])) {
        meter.spend(path.length)
        if (!paths.has(keyOf(next)) && FORBIDDEN[level](last, next, first)) paths.set(keyOf(next), [...path, next])
      }
    }
    return []
  })
  const assumptions = (cycle: Cycle) => cycle.filter(({ isAssumed }) => isAssumed).length
  const keys = (cycle: Cycle) => new Set(cycle.map(({ key }) => key)).size
  return cycles.sort((a, b) => assumptions(a) - assumptions(b) || a.length - b.length || keys(a) - keys(b))[0] ?? []
}

/**
 * Sorts the edges with which a cycle could continue. Edges that the history proves come before assumed ones. Ties go to
 * edges on the same key as `first`, the cycle's first edge.
 */
function preferring(first: Dependency, edges: readonly Dependency[]): readonly Dependency[] {
  const cost = ({ isAssumed, key }: Dependency) => (isAssumed === true ? 2 : 0) + (key === first.key ? 0 : 1)
  return edges.toSorted((a, b) => cost(a) - cost(b))
}

export function nameOfCycle(cycle: Cycle): CycleName {
  const kinds = cycle.map(({ kind }) => kind)
  const missed = kinds.filter((kind) => kind === 'rw').length
  if (missed === 0) return kinds.includes('wr') ? 'G1c' : 'G0'
  if (missed === 1) return 'G-single'
  return kinds.some((kind, at) => kind === 'rw' && kinds.at(at - 1) === 'rw') ? 'G2-item' : 'G-nonadjacent'
}

export function patternOf(cycle: Cycle): Pattern | undefined {
  const kinds = cycle.map(({ kind }) => kind).join(' ')
  const isOneKey = cycle.every(({ key }) => key === cycle[0]?.key)
  if (kinds === 'rw ww' && isOneKey) return 'lost-update'
  if (kinds === 'rw wr') return isOneKey ? 'non-repeatable-read' : 'fractured-read'
  if (/^rw( rw)+$/.test(kinds)) return 'write-skew'
  if (kinds === 'rw wr rw wr') return 'long-fork'
  if (/^rw (session|(wr )?real-time)$/.test(kinds)) return 'stale-read'
  return /^rw( wr| session)+$/.test(kinds) ? 'causality-violation' : undefined
}
