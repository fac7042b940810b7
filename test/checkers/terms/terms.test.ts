import { expect, it } from 'vitest'
import { termChecker } from '../../../checkers/terms/terms.ts'
import { HistoryBuilder } from '../../../harness/index.ts'

const span = (node, role, term, fromNs, answers = 2) => ({ node, role, term, fromNs, toNs: fromNs + 10, answers })
const LED = span('n1', 'leader', 3, 0)
const FALLEN = [LED, span('n1', 'follower', 2, 20)]

/** The history has one operation, which by default is a write at n1 within the second span. */
function historyWith({ from = 22, to = 28, type = 'ok', ...more } = {}) {
  const builder = new HistoryBuilder()
  const op = { process: 0, node: 'n1', f: 'write', key: 'k', value: 1, ...more }
  builder.add({ ...op, index: 0, time: from, type: 'invoke' })
  builder.add({ ...op, index: 1, time: to, type })
  return builder.finish()
}

it.each([
  ['two leaders of a term', ['two-leaders'], { spans: [LED, span('n2', 'leader', 3, 20)] }],
  ['a second leader that says so once', [], { spans: [LED, span('n2', 'leader', 3, 20, 1)] }],
  ['a leader that leads its term again', [], { spans: [LED, span('n1', 'leader', 3, 20)] }],
  ['a deposed leader beside its successor', [], { spans: [LED, span('n2', 'leader', 2, 5)] }],
  ['a candidate in the term of a leader', [], { spans: [LED, span('n2', 'candidate', 3, 5)] }],
  ['a second leader after a wipe', [], { spans: [LED, span('n2', 'leader', 3, 20)], untilNs: 15 }],
  ['a second leader before a wipe', ['two-leaders'], { spans: [LED, span('n2', 'leader', 3, 20)], untilNs: 35 }],
  ['a leader of a lower term', ['term-went-back'], { spans: [LED, span('n1', 'leader', 1, 40)] }],
  ['a write in a lower term', ['term-went-back'], { spans: FALLEN }],
  ['a read in a lower term', [], { spans: FALLEN }, { f: 'read' }],
  ['a refused write in a lower term', [], { spans: FALLEN }, { type: 'fail' }],
  ['a write at another node', [], { spans: FALLEN }, { node: 'n2' }],
  ['a write that began before the lower term', [], { spans: FALLEN }, { from: 19 }],
  ['a write that outlasted the lower term', [], { spans: FALLEN }, { to: 31 }],
  [
    'a forgotten term that was not led',
    [],
    { spans: [LED, span('n1', 'candidate', 4, 10), span('n1', 'follower', 3, 20)] },
  ],
])('the checker and its recheck take %s for %j', (_, names, terms, operation?) => {
  const history = historyWith(operation)
  const { verdict, anomalies } = termChecker.check(history, { terms })
  expect(verdict).toBe(names.length > 0 ? 'invalid' : 'valid')
  for (const found of [anomalies, termChecker.twin(history, { terms })])
    expect(found.map(({ name }) => name)).toEqual(names)
})

it('is unknown if no node says that it leads, and gives the error of the client', () => {
  const result = termChecker.check(historyWith(), { terms: { spans: [], problem: 'status 404' } })
  expect(result).toMatchObject({ verdict: 'unknown', reason: expect.stringContaining('status 404') })
})
