/**
 * Small histories rarely make the search learn clauses, so this test uses random formulas near the threshold of
 * satisfiability.
 */
import { expect, it } from 'vitest'
import { Meter } from '../../../checkers/isolation-ts/src/budget.ts'
import { Graph } from '../../../checkers/isolation-ts/src/graph.ts'
import { EventOrder } from '../../../checkers/isolation-ts/src/strong/event-order.ts'
import { type Precedence, Search } from '../../../checkers/isolation-ts/src/strong/search.ts'
import { draws } from './random-history.ts'

const EVENTS = 7

function permutations(size: number): number[][] {
  if (size === 0) return [[]]
  return permutations(size - 1).flatMap((rest) =>
    Array.from({ length: size }, (_, at) => rest.toSpliced(at, 0, size - 1)),
  )
}

it('the search finds an order that satisfies all clauses exactly when trying every permutation finds one', () => {
  const all = permutations(EVENTS).filter(([first = 0, second = 0]) => first < second)
  let satisfiable = 0
  for (let seed = 0; seed < 600; seed++) {
    const below = draws(seed)
    const precedence = (first = below(EVENTS)): Precedence => [first, (first + 1 + below(EVENTS - 1)) % EVENTS]
    const clauses = Array.from({ length: 50 }, () => [precedence(), precedence(), precedence()])
    const brokenIn = (places: ArrayLike<number>) =>
      clauses.find((clause) => clause.every(([a, b]) => Number(places[a]) > Number(places[b])))
    const meter = new Meter()
    const graph = new Graph(EVENTS, meter)
    graph.add(0, 1)
    const order = new EventOrder(
      graph,
      new Int32Array(EVENTS).map((_, event) => event),
      meter,
    )
    const found = new Search(order, meter).solve(() => brokenIn(order.places))
    expect(found, `seed ${seed}`).toBe(all.some((places) => brokenIn(places) === undefined))
    satisfiable += Number(found)
  }
  expect(satisfiable).toBeGreaterThan(100)
  expect(satisfiable).toBeLessThan(500)
})
