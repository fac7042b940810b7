import { describe, expect, it } from 'vitest'
import { HistoryBuilder } from '../../harness/core/history/history-builder.ts'
import { electionCause } from '../../reports/diagnosis/election-cause.ts'
import { watchCause } from '../../reports/diagnosis/watch-cause.ts'

/** Each event is [process, type, f, value], and takes one second. Process 1 asks n1, and so on. */
function historyOf(events) {
  const builder = new HistoryBuilder()
  for (const [index, [process, type, f, value = null]] of events.entries()) {
    const at = process === 'nemesis' ? {} : { node: `n${process}` }
    builder.add({ index, time: index * 1e9, process, type, f, value, ...at })
  }
  return builder.finish()
}

describe('a compaction of the revision that a watch missed', () => {
  const [watch, watched] = ['invoke', 'ok'].map((type) => [1, type, 'watch-stream', { watches: [] }])
  const [compact, compacted, unknown] = ['invoke', 'ok', 'info'].map((type) => [2, type, 'compact', 8])
  const rows = [{ revision: 7, isWrong: true }, { revision: 9 }]
  const causeOf = (...events) =>
    watchCause({}, historyOf(events), { name: 'missing-event', ops: [events.indexOf(watch)], watch: { rows } })
  const sentences = [expect.stringContaining('asked for a compaction at revision 8')]

  it('is named if it began before the stream, whatever its outcome', () => {
    expect(causeOf(compact, compacted, watch, watched)).toEqual({ sentences })
    expect(causeOf(compact, unknown, watch, watched)).toEqual({ sentences })
    expect(causeOf(compact, watch, compacted, watched)).toEqual({ sentences })
  })

  it('is not named if it began during the stream, perhaps after the event was skipped', () => {
    expect(causeOf(watch, compact, compacted, watched)).toBeUndefined()
  })
})

describe('the election messages after the last leader', () => {
  const leads = (process, token, messages) => [
    [process, 'invoke', 'leads'],
    [process, 'ok', 'leads', { token, messages }],
  ]
  const kill = ['nemesis', 'info', 'kill', { fault: 1, phase: 'applied', nodes: ['n2'] }]

  it.each([
    [3, [], 'reported further election messages'],
    [40, [kill], 'reported further election messages'],
    [0, [kill], 'no node reported'],
    [40, [], 'no node reported'],
  ])('are told from a counter that goes from 40 to %i (case %#)', (count, between, expected) => {
    const events = [...leads(2, null, 40), ...leads(1, 1, 0), ...between, ...leads(2, null, count)]
    const anomaly = { name: 'no-leader', ops: [events.length - 2] }
    const { sentences } = electionCause({ scenario: { system: 'bully', settings: {} } }, historyOf(events), anomaly, [])
    expect(sentences[1]).toContain(expected)
  })
})
