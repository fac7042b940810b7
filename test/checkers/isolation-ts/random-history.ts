/**
 * Generates small histories of a store with random defects, so that each isolation level is often the strongest one
 * satisfied.
 */
import type { History, Operation, Transaction } from 'isolation-ts'
import { uniformInt } from 'pure-rand/distribution/uniformInt'
import { xoroshiro128plus } from 'pure-rand/generator/xoroshiro128plus'

export const OBJECTS = ['register', 'repeated', 'list', 'set', 'counter', 'mixed'] as const
export type ObjectKind = (typeof OBJECTS)[number]

const WRITES = { register: 'w', repeated: 'w', list: 'append', set: 'add', counter: 'inc', mixed: 'w' } as const

/** Returns a seeded function that draws an integer from 0 up to, but not including, a bound. */
export function draws(seed: number): (bound: number) => number {
  const random = xoroshiro128plus(seed)
  random.jump()
  return (bound) => uniformInt(random, 0, bound - 1)
}

export function randomHistory(seed: number, object: ObjectKind, most = 8): History {
  const below = draws(seed)
  const kinds = Array.from({ length: 1 + below(3) }, () =>
    object === 'mixed' ? (OBJECTS[below(5)] ?? object) : object,
  )
  let unique = 0
  const operation = (): Operation => {
    const key = below(kinds.length)
    const kind = kinds[key] ?? object
    if (below(2) === 0) return ['r', key]
    return [WRITES[kind], key, kind === 'repeated' ? 1 + below(2) : kind === 'counter' ? below(4) - 1 : ++unique]
  }
  const planned = Array.from({ length: 2 + below(most - 1) }, (_, at): Transaction => {
    const status = (['aborted', 'unknown', 'unknown'] as const)[below(16)] ?? 'committed'
    return {
      ops: Array.from({ length: 1 + below(3) }, operation),
      status,
      session: below(4),
      start: 2 * at - below(5),
      end: 2 * at + below(4),
    }
  })
  const applied = planned.filter(({ status }) => status === 'committed' || (status === 'unknown' && below(2) === 0))
  const defect = below(6)
  const history = planned.map((txn, at) => {
    const before = applied.filter((other) => planned.indexOf(other) < at)
    const some = () => before.filter(() => below(3) > 0)
    const prefix = () => before.slice(0, Math.max(0, before.length - below(3)))
    const snapshot = defect === 2 ? some() : prefix()
    const isAnswered = txn.status !== 'unknown' || below(2) === 0
    const ops = txn.ops.map((op, index): Operation => {
      if (op[0] !== 'r' || !isAnswered) return op
      const isWild = defect === 5 && below(3) === 0
      const seen = isWild ? planned : defect === 3 ? prefix() : defect === 4 ? some() : snapshot
      const writes = [...seen.flatMap((other) => other.ops), ...txn.ops.slice(0, index)]
      const values = writes
        .filter(([f, key]) => f !== 'r' && key === op[1] && !(isWild && below(3) === 0))
        .map((write) => Number(write[2]))
      return ['r', op[1], stateOf(kinds[Number(op[1])] ?? object, isWild && below(3) === 0 ? values.reverse() : values)]
    })
    return { ...txn, ops }
  })
  return below(4) === 0 ? history.reverse() : history
}

function stateOf(kind: ObjectKind, values: readonly number[]): number | null | readonly number[] {
  if (kind === 'counter') return values.reduce((sum, value) => sum + value, 0)
  return kind === 'list' || kind === 'set' ? values : (values.at(-1) ?? null)
}
