import { expect, it } from 'vitest'
import { parseTimeline } from './timeline.ts'

it('parseTimeline takes the times of operations from their columns, and gives a crashed operation no return', () => {
  expect(
    parseTimeline(`
      A: |--w1--|  |-r2-|
      B:   |--w2--~
      C: |w3`),
  ).toEqual([
    { process: 'A', text: 'w1', call: 3, return: 10 },
    { process: 'C', text: 'w3', call: 3 },
    { process: 'B', text: 'w2', call: 5 },
    { process: 'A', text: 'r2', call: 13, return: 18 },
  ])
})

it('parseTimeline rejects text outside the bars of an operation', () => {
  expect(() => parseTimeline('A: |--w1--| w2')).toThrow(/outside/)
})

it('parseTimeline rejects a row that does not name its process', () => {
  expect(() => parseTimeline('|--w1--|')).toThrow(/process/)
})
