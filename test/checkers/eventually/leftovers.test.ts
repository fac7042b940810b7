import { expect, it } from 'vitest'
import { eventually } from '../../../checkers/eventually/eventually.ts'
import { effectRulesOf } from '../../../harness/core/eventually.ts'
import { historyFrom } from '../../../harness/vitest/given-ops.ts'

const left = (kind, inputs, nameless = 0) => ({
  unsettled: null,
  places: [{ place: 'the queue q', kind, inputs, nameless }],
})
const EMPTY = { unsettled: null, places: [] }
const FORBIDDEN = { duplicates: 'forbidden' }

/** The inputs 1 and 2 are accepted before the final phase. In it, a list is a read of the results, and an object one of the brokers. */
function historyOf(reads) {
  const call = (f, value, returned) => [
    { process: 0, type: 'invoke', f, value },
    { process: 0, type: 'ok', f, value: returned },
  ]
  return historyFrom([
    ...[1, 2].flatMap((id) => call('add', id, id)),
    { process: 'nemesis', type: 'info', f: 'phase', value: { phase: 'final' } },
    ...reads.flatMap((read) => call(Array.isArray(read) ? 'read' : 'read-leftovers', null, read)),
  ])
}

it.each([
  ['an input that the brokers have given up is lost', [EMPTY, [2]], 'lost-input'],
  ['another input in a queue excuses no loss', [left('due', [2]), [2]], 'lost-input'],
  ['an unrelated topic excuses no loss', [left('other', [], 3), [2]], 'lost-input'],
  ['a result that vanished for good is lost', [[1, 2], EMPTY, [2]], 'lost-input'],
  ['a result may vanish and be written again', [[1, 2], [2], EMPTY, [2, 1]], 'valid'],
  ['a dead letter is no loss', [left('dead', [1]), [2]], 'valid'],
  ['an input may wait in a queue', [left('other', [1]), [2]], 'unknown'],
  ['an input may be in an unreadable dead letter', [left('dead', [], 1), [2]], 'unknown'],
  ['a read that precedes the facts proves no loss', [[2], EMPTY], 'unknown'],
  ['a history without the facts does not pass', [[1, 2]], 'unknown'],
  ['a busy service may still owe the result', [{ ...EMPTY, unsettled: 'it never came to rest' }, [2]], 'unknown'],
  ['duplicates are allowed by default', [left('due', [1]), [1, 1, 2]], 'valid'],
  ['a forbidden duplicate is a violation', [EMPTY, [1, 1, 2]], 'duplicate-effect', FORBIDDEN],
  ['a forbidden duplicate may be yet to come', [left('due', [1]), [1, 2]], 'unknown', FORBIDDEN],
])('%s', (_, reads, expected, settings = {}) => {
  const [history, facts] = [historyOf(reads), { effects: effectRulesOf(settings, true) }]
  const { verdict, anomalies } = eventually.check(history, facts)
  expect(anomalies[0]?.name ?? verdict).toBe(expected)
  expect(eventually.twin(history, facts).map(({ name }) => name)).toEqual(anomalies.map(({ name }) => name))
})
