import { ILLEGAL, set } from 'porcupine-ts'
import { expect, it } from 'vitest'
import { Random } from '../../../../harness/core/random.ts'

it('a set holds what was added and not removed, also if one element begins like another', () => {
  const random = Random.stream(1, 'set')
  const held = new Set()
  let state = set.init
  for (let round = 0; round < 2_000; round++) {
    const value = random.pick([1, 10, 11, 100, 2, -1, 1.5, '1', '', 'a', 'a\n', 'a b', 'é', true, false])
    const f = random.pick(['add', 'remove'])
    held[f === 'add' ? 'add' : 'delete'](value)
    state = set.step(state, { f, value }, null)
    expect(set.step(state, { f: 'read', value: null }, [...held])).not.toBe(ILLEGAL)
  }
})
