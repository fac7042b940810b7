import { execFileSync } from 'node:child_process'
import { describe, expect, it } from 'vitest'
import { needs, tools } from '../../support/prerequisites.ts'

const cwd = new URL('../../../systems/eventbridge/image', import.meta.url)
const PROGRAM = 'import arrays, json, sys; print(json.dumps(list(arrays.readings(*json.load(sys.stdin)))))'
const readings = (...given) =>
  JSON.parse(execFileSync('python3', ['-Bc', PROGRAM], { cwd, input: JSON.stringify(given) }))

describe('the readings of an event that moto matches against a pattern', needs(tools('python3')), () => {
  const [a, b] = [
    { sku: 'a', n: 1 },
    { sku: 'b', n: 2 },
  ]

  it('keep the fields of each element together, also in nested arrays', () => {
    expect(readings({ items: [a, [b]] }, { items: { sku: ['a'], n: [2] } })).toEqual([{ items: a }, { items: b }])
  })

  it('have only the fields that the pattern names, also by dots or in $or', () => {
    const pattern = { $or: [{ 'items.sku': ['a'] }, { tags: ['x'] }] }
    expect(readings({ items: [a], others: [a, b], tags: ['x', 'y'] }, pattern)).toEqual([
      { items: { sku: 'a' }, tags: ['x', 'y'] },
    ])
  })
})
