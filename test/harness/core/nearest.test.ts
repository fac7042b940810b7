import { describe, expect, it } from 'vitest'
import { editDistance, nearestName, unknownName } from '../../../harness/core/nearest.ts'

describe('suggestions for misspelt names', () => {
  it.each([
    ['', '', 0],
    ['', 'abc', 3],
    ['kill', 'kill', 0],
    ['partiton', 'partition', 1],
    ['kitten', 'sitting', 3],
    ['ab', 'ba', 2],
  ])('compute the edit distance from %j to %j as %i', (a, b, distance) => {
    expect([editDistance(a, b), editDistance(b, a)]).toEqual([distance, distance])
  })

  it.each([
    ['partiton', 'partition'],
    ['parttiton', 'partition'],
    ['kil', 'kill'],
    ['klil', 'kill'],
    ['clock', undefined],
    ['', undefined],
  ])('correct %j to %j', (got, proposed) => expect(nearestName(got, ['kill', 'partition'])).toBe(proposed))

  it('appear in an error only if a name is close, next to the list of valid names', () => {
    expect(unknownName('UNKNOWN_X', 'x', 'kil', ['kill', 'pause'])).toMatchObject({
      code: 'UNKNOWN_X',
      exitCode: 2,
      message: "unknown x 'kil'",
      hint: "Did you mean 'kill'? Valid values: kill, pause",
      facts: { got: 'kil', legal: ['kill', 'pause'], nearest: 'kill' },
    })
    expect(unknownName('UNKNOWN_X', 'x', 'zzz', [])).toMatchObject({
      hint: 'Valid values: none',
      facts: { nearest: null },
    })
  })
})
