import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { keyName, NO_KEYS, touch, touchedNames } from '../../../harness/workloads/numbered-keys.ts'

describe('touched keys', () => {
  it('equal the sorted contents of an ordinary set, in whatever order the keys were added', () => {
    fc.assert(
      fc.property(fc.array(fc.nat({ max: 30 })), (numbers) => {
        const touched = numbers.map(keyName).reduce(touch, NO_KEYS)
        const plain = [...new Set(numbers)].sort((a, b) => a - b).map(keyName)
        expect(touchedNames(touched)).toEqual(plain)
      }),
    )
  })

  it.each(['', 'k', 'k-1', 'k01', 'k1.5', 'x1', '1', 'k1e3'])('ignore "%s", which is not a numbered key', (key) => {
    expect(touch(NO_KEYS, key)).toBe(NO_KEYS)
  })
})
