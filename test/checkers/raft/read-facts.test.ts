import { describe, expect, it } from 'vitest'
import { areFresh, areWhole } from '../../../checkers/raft/facts/read-facts.ts'
import { HistoryBuilder } from '../../../harness/core/history/history-builder.ts'

/** Judges the last of these operations, which follow one another. */
function judged(judge, ...operations) {
  const builder = new HistoryBuilder()
  for (const [process, [f, value, type = 'ok', key = 'k']] of operations.entries())
    for (const index of [2 * process, 2 * process + 1])
      builder.add({ index, time: index, process, type: index % 2 === 0 ? 'invoke' : type, f, key, value, node: 'n1' })
  const history = builder.finish()
  const [invocation, completion] = [...history.ops()].slice(-2)
  return judge(history, [{ invocation, completion }]).status
}

describe('the facts about reads', () => {
  it('require the last acknowledged write to the same key', () => {
    expect(judged(areFresh, ['write', 1], ['write', 2], ['read', 1])).toBe('refuted')
    expect(judged(areFresh, ['write', 1], ['write', 2, 'ok', 'other'], ['read', 1])).toBe('proved')
    expect(judged(areFresh, ['write', 1], ['write', 2, 'info'], ['read', [7, 1]])).toBe('proved')
    expect(judged(areFresh, ['write', 1, 'info'], ['read', null])).toBe('unknown')
  })

  it('require acknowledged appends and removals, but not those of unknown outcome', () => {
    expect(judged(areWhole, ['add', 1], ['remove', 1], ['read-set', [1]])).toBe('refuted')
    expect(judged(areWhole, ['add', 1], ['remove', 1, 'info'], ['read-set', [1]])).toBe('proved')
    expect(judged(areWhole, ['add', 1], ['add', 2], ['remove', 1], ['read-set', []])).toBe('refuted')
    expect(judged(areWhole, ['append', 1], ['read-list', null])).toBe('refuted')
    expect(judged(areWhole, ['append', 1, 'info'], ['read-list', null])).toBe('proved')
    expect(judged(areWhole, ['append', 1], ['read-list', null, 'fail'])).toBe('unknown')
  })
})
