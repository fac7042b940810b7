/** Tests the table of visited configurations on its own, without the search. */
import { describe, expect, it } from 'vitest'
import { Memory } from '../../../checkers/porcupine-ts/src/search/memory.ts'
import { FULL, SEEN, Visited } from '../../../checkers/porcupine-ts/src/search/visited.ts'

const NOTHING = Int32Array.of(0, 0)

function memo(bytesMax = 1 << 20) {
  const visited = new Visited(2, new Memory())
  visited.bytesMax = bytesMax
  const visit = (mask: readonly number[], crashed: Int32Array = NOTHING, layer = 0, state = 0) =>
    visited.visit(layer, state, Int32Array.from(mask), crashed, -1, -1, -1)
  return { visited, visit }
}

describe('a search configuration counts as already visited', () => {
  it('only if its layer, its state and every word of its mask match a stored one', () => {
    const { visit } = memo()
    expect(visit([1, 0])).toBe(0)
    expect(visit([1, 0])).toBe(SEEN)
    expect([visit([1, 1]), visit([0, 0]), visit([1, 0], NOTHING, 1), visit([1, 0], NOTHING, 0, 1)]).toEqual([
      1, 2, 3, 4,
    ])
  })

  it('if it differs from a stored one only by more crashed operations, but not by fewer or other ones', () => {
    const { visit } = memo()
    const crashed = Int32Array.of(0b100, 0b11)
    expect(visit([0b1, 0b1], crashed)).toBe(0)
    expect([visit([0b101, 0b1], crashed), visit([0b1, 0b11], crashed)]).toEqual([SEEN, SEEN])
    expect([visit([0b1, 0b10], crashed), visit([0b11, 0b1], crashed)]).toEqual([1, 2])
    expect(visit([0b1, 0], crashed)).toBe(3)
  })
})

it('the table of visited configurations never exceeds its memory limit, even while it grows', () => {
  const { visited, visit } = memo(8000)
  let last = 0
  for (let state = 0; last !== FULL; state++) {
    last = visit([state, 0], NOTHING, 0, state)
    expect(visited.bytes).toBeLessThanOrEqual(8000)
  }
})
