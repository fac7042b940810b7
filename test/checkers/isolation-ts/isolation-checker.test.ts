import { checkIsolation, IsolationChecker } from 'isolation-ts'
import { describe, expect, it } from 'vitest'
import { Arena } from '../../../checkers/isolation-ts/src/arena.ts'
import { OBJECTS, randomHistory } from './random-history.ts'

describe('IsolationChecker', () => {
  it.each(OBJECTS)('gives the verdicts of separate checks in either order of the levels: %s', (object) => {
    for (let seed = 0; seed < 20; seed++) {
      const history = randomHistory(seed, object)
      const checker = new IsolationChecker(history)
      for (const guarantee of seed % 4 === 0 ? checker.guarantees : checker.guarantees.toReversed())
        expect(checker.decide(guarantee).verdict, `seed ${seed}`).toBe(checkIsolation(history, guarantee).verdict)
    }
  })

  it('refuses to explain a guarantee that it has not found violated', () => {
    const checker = new IsolationChecker([{ ops: [['r', 'x', null]] }])
    expect(() => checker.explain(checker.guarantees[0])).toThrow(RangeError)
  })
})

it('an arena hands out lent memory again as zeros, and keeps what was allocated before', () => {
  const arena = new Arena(1_000_000)
  const kept = arena.ints(2).fill(7)
  const lent = arena.lending(() => arena.ints(4).fill(9))
  const again = arena.ints(6)
  expect(again.byteOffset).toBe(lent.byteOffset)
  expect([...kept, ...again]).toEqual([7, 7, 0, 0, 0, 0, 0, 0])
})
