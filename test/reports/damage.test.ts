import { describe, expect, it } from 'vitest'
import { compose, overallVerdict, runCheckers } from '../../checkers/compose.ts'
import { BUILT_IN_CHECKERS } from '../../checkers/index.ts'
import { declaredSamples } from '../../harness/conformance/declared-samples.ts'
import { DEFAULT_BUDGET } from '../../harness/contracts/checker.ts'
import { namedDamages, timingText } from '../../reports/damage.ts'
import { faultViews } from '../../reports/fault-view.ts'
import { htmlReport } from '../../reports/html/page.ts'
import { isInvocation, operationView } from '../../reports/operation-view.ts'
import { textReport } from '../../reports/text/run.ts'
import { logHistory } from '../checkers/support/log-history.ts'
import { jepsenHistory, versionedHistory } from '../checkers/support/register-history.ts'
import { killOf, losingRun } from '../support/losing-run.ts'
import { recordOf } from '../support/sample-run.ts'

function marked({ record, history }) {
  const label = (index) => {
    const { f, asked, result } = operationView(history, index)
    return f === 'read' ? `read ${result}` : asked
  }
  return Object.fromEntries(
    namedDamages(record, history).map(({ kind, invocations }) => [kind, invocations.map(label)]),
  )
}

function judged(checker, history, model = 'versioned-register') {
  const facts = {
    schema: { send: {}, poll: {} },
    model,
    requestedFaults: [],
    expectsFinalPhase: true,
  }
  const results = compose([checker], history, facts)
  return { history, record: recordOf({ history }, { results, verdict: overallVerdict(results) }) }
}

const register = (later) =>
  versionedHistory(`A: |-w1@5-| |-w2@6-| |-w3@7-|\n${later.replace(': ', `: ${' '.repeat(28)}`)}`)

describe('the operations that a report marks', () => {
  it('are the sends of the lost and the duplicated records', () => {
    const history = logHistory('0 send 1 @0\n0 send 2 @1\n0 send 3 @2\n0 send 4 @2\nfinal\n1 seek 0-4 1 2 4 1')
    expect(marked(judged('log', history))).toEqual({ lost: ['send 3'], duplicated: ['send 1'] })
  })

  it('are counted by their records if a transaction has lost several', () => {
    const { record, history } = judged(
      'log',
      logHistory('0 send 1 @0\n0 send 2 @1\n0 send 3 @2\nfinal\n1 seek 0-3 3@2'),
    )
    const [result] = record.results
    const [first] = result.damaged.lost
    const results = [{ ...result, damaged: { lost: [first, first] } }]
    expect(namedDamages({ ...record, results }, history)).toMatchObject([
      { title: '2 lost records', items: 2, invocations: [first] },
    ])
  })

  it.each([
    ['acknowledged-writes', 'F: |-r1@5-|', { lost: ['write 2', 'write 3'] }],
    ['acknowledged-writes', 'B: |-r1@5-| |-r2@6-| |-r3@7-|', { stale: ['read [5, 1]', 'read [6, 2]'] }],
    ['acknowledged-writes', 'F: |-r3@7-|', {}],
    ['linearizability', 'B: |-r2@6-| |-r3@7-|', { stale: ['read [6, 2]'] }],
  ])('are those that %s finds in %s', (checker, later, expected) => {
    expect(marked(judged(checker, register(later)))).toEqual(expected)
  })

  it('include the write that the witness of a plain register shows as lost', () => {
    const history = jepsenHistory('A: |-w1-| |-w2-|\nF:               |-r1-|')
    expect(marked(judged('linearizability', history, 'cas-register'))).toEqual({ lost: ['write 2'] })
  })

  it('are never more than the totals count, and none of a checker without a verdict', () => {
    const { record, history } = losingRun()
    const [result] = record.results
    const wider = { ...result, totals: undefined, lostAtMs: undefined, damaged: { lost: [1, 3, 5, 7] } }
    expect(marked({ history, record: { ...record, results: [wider, result] } })).toEqual({
      lost: ['append 2', 'append 4', 'append 5'],
    })
    const open = { ...result, verdict: 'unknown', anomalies: [] }
    expect(marked({ history, record: { ...record, verdict: 'unknown', results: [open] } })).toEqual({})
  })

  it('leave out the indices of a user’s checker that are no operations', () => {
    const { record, history } = losingRun()
    const results = [{ ...record.results[0], damaged: { lost: [0, 1, 1e9] } }]
    expect(marked({ history, record: { ...record, results } })).toEqual({ lost: ['append 1'] })
  })
})

it.each(BUILT_IN_CHECKERS.filter(({ name }) => !['durable-writes', 'linearizability'].includes(name)))(
  '$name names one operation for each loss and each duplicate that it counts in its samples',
  (checker) => {
    for (const { history, facts } of declaredSamples(checker)) {
      const [{ totals, damaged = {} }] = runCheckers([checker], history, facts, DEFAULT_BUDGET)
      const { lost = [], duplicated = [] } = damaged
      expect(
        Object.values(damaged)
          .flat()
          .filter((index) => !isInvocation(history, index)),
      ).toEqual([])
      if (totals !== undefined)
        expect([lost.length, duplicated.length]).toEqual([totals.lost ?? 0, totals.duplicated ?? 0])
    }
  },
)

describe('the count for each fault', () => {
  const timingOf = (...faults) => {
    const { record, history } = losingRun(faults)
    return timingText(namedDamages(record, history)[0], faultViews(record))
  }

  it.each([
    [
      [killOf('n3', 10_000, 35_000)],
      '2 were acknowledged during kill one (n3) from 10.0 s to 35.0 s and 1 outside any fault.',
    ],
    [[killOf('n3', 12_000, 37_000)], 'all were acknowledged during kill one (n3) from 12.0 s to 37.0 s.'],
    [
      [killOf('n3', 40_000, 50_000)],
      'all were acknowledged outside any fault. A later fault may still have caused the loss.',
    ],
    [[killOf('n3', 1000, 2000)], 'all were acknowledged outside any fault.'],
    [
      [killOf('n3', 10_000, 30_000), killOf('n2', 20_000, 40_000)],
      '2 were acknowledged during kill one (n3) from 10.0 s to 30.0 s and 2 during kill one (n2) from 20.0 s to 40.0 s. Some of these faults overlap.',
    ],
    [[], undefined],
  ])('goes by the time of the acknowledgement (%#)', (faults, text) => {
    expect(timingOf(...faults)).toBe(text)
  })

  it('names only the three faults with the most, and counts an operation of the others once', () => {
    const early = ['n1', 'n2', 'n3'].map((node) => killOf(node, 10_000, 30_000))
    const late = ['n4', 'n5'].map((node) => killOf(node, 36_000, 40_000))
    expect(timingOf(...late, ...early)).toMatch(
      /\(n1\).*\(n2\).*\(n3\) from 10.0 s to 30.0 s and 1 during other faults\./,
    )
  })

  it('is on the first screen, in the table of faults and in the long text', () => {
    const { record, history } = losingRun()
    const page = htmlReport(record, history)
    expect(page.split('</section>')[0]).toContain('Of <a href="#timeline?outcome=lost">3 lost writes</a>, 2 were')
    expect(page).toMatch(/Acknowledged during it.*>2 lost</s)
    expect(textReport(record, history, { colour: false, verbose: true })).toContain('Of 3 lost writes, 2 were')
  })
})
