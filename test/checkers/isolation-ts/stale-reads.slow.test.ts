/**
 * Compares the checker with a direct computation of the axioms of Biswas and Enea, on histories that are too long for
 * enumeration.
 */
import { checkIsolation, type Guarantee, type Operation, replayProblem, type Transaction } from 'isolation-ts'
import { describe, expect, it } from 'vitest'
import { draws } from './random-history.ts'

const INITIAL = -1
const SEEDS = Array.from({ length: 150 }, (_, seed) => seed)

type Edge = readonly [before: number, after: number]

const writes = ({ ops }: Transaction, key: Operation[1]) => ops.some((op) => op[0] === 'w' && op[1] === key)

/**
 * Generates a history in which each session reads from a replica that receives the writes of others late, in causal
 * order. A few reads ignore parts of their replica. Each value is the index of its writer.
 */
function staleHistory(seed: number): Transaction[] {
  const below = draws(seed)
  const keys = 2 + below(5)
  const replicas = Array.from({ length: 2 + below(seed % 3 === 0 ? 70 : 6) }, () => new Set<number>())
  const history: Transaction[] = []
  for (let txn = 0; txn < 120; txn++) {
    const session = below(replicas.length)
    const replica = replicas[session] as Set<number>
    if (below(3) === 0) for (const other of replicas[below(replicas.length)] ?? []) replica.add(other)
    const reads = Array.from({ length: below(4) }, (): Operation => {
      const key = below(keys)
      const seen = below(60) === 0 ? new Set([...replica].filter(() => below(2) === 0)) : replica
      const source = history.findLastIndex((other, at) => seen.has(at) && writes(other, key))
      return ['r', key, source === INITIAL ? null : source]
    })
    const written = Array.from({ length: below(30) === 0 ? 100 : keys }, (_, key): Operation => ['w', key, txn])
    history.push({ ops: [...reads, ...written.filter(() => below(2) === 0)], session })
    replica.add(txn)
  }
  const read = new Set(history.flatMap(({ ops }) => ops.filter(([f]) => f === 'r').map((op) => op[2])))
  return history.map((each, txn) => (below(5) === 0 && read.has(txn) ? { ...each, status: 'unknown' } : each))
}

const histories: (readonly Transaction[])[] = []

function historyOf(seed: number): readonly Transaction[] {
  histories[seed] ??= staleHistory(seed)
  return histories[seed]
}

/**
 * Returns the pairs [a, b] for which the isolation level's axioms (Biswas and Enea) require transaction a to commit
 * before b.
 */
function edgesOf(history: readonly Transaction[], { level, sessionOrder }: Guarantee): Edge[] {
  const ancestors: Set<number>[] = []
  const edges: Edge[] = []
  const txns = [...history.keys()]
  for (const [txn, { ops, session }] of history.entries()) {
    const sources = ops.filter(([f]) => f === 'r').map((op) => Number(op[2] ?? INITIAL))
    const inSession = txns.filter(
      (other) => sessionOrder && other < txn && history[other]?.session === session && !history[other]?.status,
    )
    const direct = [...sources, ...inSession]
    if (level === 'causal') ancestors.push(withAncestors(direct, ancestors))
    for (const [at, source] of sources.entries()) {
      const key = (ops[at] as Operation)[1]
      const visible = level === 'causal' ? ancestors[txn] : level === 'read-atomic' ? direct : sources.slice(0, at)
      for (const other of visible ?? [])
        if (other !== source && writes(history[other] ?? { ops: [] }, key)) edges.push([other, source])
    }
    for (const other of [INITIAL, ...direct]) edges.push([other, txn])
  }
  return edges
}

function withAncestors(txns: readonly number[], ancestors: readonly ReadonlySet<number>[]): Set<number> {
  const all = new Set<number>()
  // The latest transaction comes first, because its ancestors usually include most of the others.
  for (const txn of txns.toSorted((a, b) => b - a)) {
    if (all.has(txn)) continue
    all.add(txn)
    for (const ancestor of ancestors[txn] ?? []) all.add(ancestor)
  }
  return all
}

/** Returns a random order that respects the edges, or undefined if they have a cycle. */
function orderWith(edges: readonly Edge[], below: (bound: number) => number): number[] | undefined {
  const incoming = Map.groupBy(edges, (edge) => edge[1])
  if (incoming.has(INITIAL)) return undefined
  const outgoing = Map.groupBy(edges, (edge) => edge[0])
  const waiting = [...incoming.keys()]
  const blockers: number[] = []
  for (const [txn, own] of incoming) blockers[txn] = own.filter((edge) => incoming.has(edge[0])).length
  const order: number[] = []
  while (waiting.length > 0) {
    const ready = waiting.filter((txn) => blockers[txn] === 0)
    if (ready.length === 0) return undefined
    const next = ready[below(ready.length)] as number
    order.push(next)
    waiting.splice(waiting.indexOf(next), 1)
    for (const [, after] of outgoing.get(next) ?? []) blockers[after] = (blockers[after] as number) - 1
  }
  return order
}

describe.each(['monotonic-read-committed', 'read-atomic', 'causal'] as const)(
  'histories of lagging replicas, checked at the level %s',
  (level) => {
    const guaranteeOf = (seed: number) => ({ level, sessionOrder: seed % 2 === 0, realTime: false })

    it('get the same verdict as from a direct computation of the axioms', () => {
      const verdicts = SEEDS.map((seed) => {
        const history = historyOf(seed).map(({ status: _, ...committed }) => committed)
        const verdict = orderWith(edgesOf(history, guaranteeOf(seed)), draws(seed)) ? 'kept' : 'violated'
        expect(checkIsolation(history, guaranteeOf(seed)).verdict, `seed ${seed}`).toBe(verdict)
        return verdict
      })
      expect(new Set(verdicts).size).toBe(2)
    })

    it('pass the replay in exactly the commit orders that the axioms allow', () => {
      const results = SEEDS.flatMap((seed) => {
        const history = historyOf(seed)
        const edges = edgesOf(history, guaranteeOf(seed))
        const below = draws(seed)
        const first = orderWith(edges, below) ?? [...history.keys()]
        return Array.from({ length: 10 }, () => {
          const at = below(first.length - 1)
          const order = first.toSpliced(at, 2, ...first.slice(at, at + 2).reverse())
          const places = new Map(order.map((txn, place) => [txn, place]))
          const isRight = edges.every((edge) => (places.get(edge[0]) ?? -1) < (places.get(edge[1]) ?? -1))
          expect(replayProblem(history, guaranteeOf(seed), { order }) === undefined, `seed ${seed}`).toBe(isRight)
          return isRight
        })
      })
      expect(new Set(results).size).toBe(2)
    })
  },
)

it.each(['read-uncommitted', 'read-committed'] as const)(
  'the replay correctly accepts or rejects a read of a very old value at the level %s',
  (level) => {
    const writers = Array.from(
      { length: 300 },
      (_, txn): Transaction => ({
        ops: [
          ['w', 'x', -txn - 1],
          ['w', 'x', txn],
        ],
      }),
    )
    const accepts = (value: number) => {
      const history: Transaction[] = [...writers, { ops: [['r', 'x', value]] }]
      return !replayProblem(history, { level, sessionOrder: false, realTime: false }, { order: [...history.keys()] })
    }
    const isDirty = level === 'read-uncommitted'
    expect([3, 298, 300, -3, -298].map(accepts)).toEqual([true, true, false, isDirty, isDirty])
  },
)

it('the replay rejects a read that missed the later of two visible writers, whichever the transaction saw first', () => {
  const writers = [0, 1, 2].map(
    (txn): Transaction => ({
      ops: [
        ['w', txn === 0 ? 'y' : 'x', txn],
        ['w', txn, txn],
      ],
    }),
  )
  const reads: Operation[] = [
    ['r', 'y', null],
    ['r', 2, 2],
    ['r', 'x', 1],
  ]
  const guarantee = { level: 'read-atomic', sessionOrder: false, realTime: false } as const
  for (const ops of [reads, reads.toReversed()]) {
    expect(replayProblem([...writers, { ops }], guarantee, { order: [0, 1, 2, 3] })).toContain('T3 read')
    expect(replayProblem([...writers, { ops }], guarantee, { order: [0, 2, 1, 3] })).toBeUndefined()
  }
})
