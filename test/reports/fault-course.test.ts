import { describe, expect, it } from 'vitest'
import { HistoryBuilder } from '../../harness/core/history/history-builder.ts'
import { outageFields } from '../../harness/run/judge/availability.ts'
import { summarize } from '../../harness/run/judge/summary.ts'
import { begunFaults, faultViews } from '../../reports/fault-view.ts'
import { faultSentence } from '../../reports/suspects/fault-sentence.ts'
import { suspectFaults } from '../../reports/suspects/suspect-faults.ts'
import { SECOND } from '../support/sample-history.ts'
import { planFault, planStep } from '../support/sample-plans.ts'

const scenario = { nemeses: [], nodes: 3 }

/** Builds a run in which a user's family flaps n1-n2 from 2 s to 7 s, and a read fails meanwhile. */
function flapRun(detail) {
  const fault = (timeS, phase, detail = null) => {
    const value = { fault: 0, phase, target: 'all', nodes: phase === 'planned' ? [] : ['n1', 'n2'], detail }
    return { time: timeS * SECOND, process: 'nemesis', type: 'info', f: 'flap', value }
  }
  const read = (timeS, type) => {
    const error = type === 'fail' ? { error: { code: 'timeout', message: 'late' } } : {}
    return { time: timeS * SECOND, process: 0, type, f: 'read', value: null, key: 'k', node: 'n1', ...error }
  }
  const ops = [
    [fault(2, 'planned', { periodMs: 100 }), read(3, 'invoke'), read(4, 'fail')],
    [fault(7, 'applied', detail), fault(7, 'verified'), read(7.5, 'invoke'), read(7.6, 'ok'), fault(8, 'healed')],
  ]
  const builder = new HistoryBuilder()
  for (const [index, op] of ops.flat().entries()) builder.add({ ...op, index })
  const history = builder.finish()
  return { history, record: { ...summarize(history), scenario } }
}

describe('a fault whose steps take time', () => {
  const { record, history } = flapRun({ beganNs: 2 * SECOND, chosen: ['n1', 'n2', 'n3'] })
  const views = faultViews(record)

  it('is drawn once, from its first step and on the nodes that it hit', () => {
    expect(record.faults[0].parameters).toEqual({ periodMs: 100 })
    expect([...begunFaults(views), ...views]).toMatchObject([
      { startNs: 2 * SECOND, endNs: 8 * SECOND, label: 'flap (n1, n2)' },
    ])
  })

  it('counts for availability from its first step', () => {
    expect(outageFields(history, record).availability).toMatchObject([
      { fromNs: 2 * SECOND, byFunction: { read: { ok: 1, all: 2 } }, longestGapNs: SECOND },
    ])
  })

  it('may have mattered for what happened before its last step', () => {
    const blamed = suspectFaults({ ...record, scenario }, { fromNs: 3 * SECOND, toNs: 4 * SECOND })
    expect(blamed.map((fault) => faultSentence(fault, { scenario }))).toEqual([
      "The fault 'flap' hit n1 and n2 from 2.000 s to 8.000 s.",
    ])
  })

  it('is shown as starting in a run of an earlier release, which did not record the first step', () => {
    expect(begunFaults(faultViews(flapRun(null).record))).toMatchObject([{ startNs: 2 * SECOND, endNs: 7 * SECOND }])
  })

  it('is not shown as starting while its step only waited for a role', () => {
    const phases = { planned: SECOND, applied: 5 * SECOND, verified: 5 * SECOND }
    const steps = [planStep(1, 'inject', 'kill leader', ['n1'], 1, 0, { fault: 0, waitedNs: 4 * SECOND })]
    const waited = faultViews({ ...record, steps, faults: [planFault(0, 'kill', ['n1'], 5, 6, { phases })] })
    expect([...begunFaults(waited), ...waited]).toMatchObject([{ startNs: 5 * SECOND, label: 'kill leader (n1)' }])
  })
})

describe('the description of a fault', () => {
  const link = (to, oneWay) => ({ parameters: { from: ['n1'], to, oneWay } })
  const way = (direction) => ({ target: 'one', parameters: { direction } })

  const describeFault = (type, nodes, more, size = 3) => {
    const cluster = { ...scenario, nodes: size }
    const [view] = faultViews({ scenario: cluster, faults: [planFault(0, type, nodes, 1, 2, more)] })
    return [view.label, faultSentence(view, { scenario: cluster })]
  }

  it.each([
    ['cut', ['n1', 'n2'], link(['n2'], false), 'cut (n1 ↔ n2)', 'a partition cut off n1 from n2, but not from n3'],
    [
      'cut',
      ['n1', 'n2', 'n3'],
      link(['n2', 'n3'], true),
      'cut (n1 → n2, n3, one-way)',
      'a one-way partition dropped the packets from n1 to n2 and n3',
    ],
    [
      'partition',
      ['n1'],
      way('outbound'),
      'partition one (n1, one-way outbound)',
      'a one-way partition dropped the packets from n1 to n2 and n3',
    ],
    [
      'one-way',
      ['n1'],
      way('inbound'),
      'one-way one (n1, one-way inbound)',
      'a one-way partition dropped the packets from n2 and n3 to n1',
    ],
    ['partition', ['n1'], way('both'), 'partition one (n1)', 'a partition cut off n1 from n2 and n3'],
    ['partition', ['n1', 'n3'], way('both'), 'partition one (n1, n3)', 'a partition cut off n2 from n1 and n3'],
    [
      'partition',
      ['n1', 'n2', 'n3'],
      { parameters: { direction: 'inbound' } },
      'partition (n1, n2, n3)',
      'a partition cut off every node from all others',
    ],
    ['bridge', ['n2'], { parameters: { order: 1 } }, 'bridge (n2)', 'a partition cut off n1 from n3, but not from n2'],
  ])('%s on %j with %j says who could not reach whom', (type, nodes, more, label, sentence) => {
    expect(describeFault(type, nodes, more)).toEqual([label, `From 1.000 s to 2.000 s, ${sentence}.`])
  })

  it('lists the links of a partition that has no two sides', () => {
    const [, sentence] = describeFault(
      'majorities-ring',
      ['n1', 'n2', 'n3', 'n4', 'n5'],
      { parameters: { order: 1 } },
      5,
    )
    expect(sentence).toContain('a partition cut the links n1 ↔ n3, n1 ↔ n4, n2 ↔ n4, n2 ↔ n5 and n3 ↔ n5.')
  })

  it.each([
    // The records of version 0.1.0 do not have the direction.
    ['partition', ['n1', 'n3'], {}, 'partition (n1, n3)', 'A partition separated n1 and n3 from the rest'],
    ['own', ['n1'], way('outbound'), 'own one (n1)', "The fault 'own' hit n1"],
    ['own', ['n1', 'n2'], { target: 'leader', chosen: ['n2'] }, 'own (n1, n2)', "The fault 'own' hit n1 and n2"],
    ['own', ['n1', 'n3'], { target: 'all' }, 'own (n1, n3)', "The fault 'own' hit n1 and n3"],
    ['kill', ['n1'], { flapNs: SECOND / 10 }, 'kill (n1), flapping', 'n1 was killed, on and off,'],
  ])('%s on %j with %j is true', (type, nodes, more, label, sentence) => {
    expect(describeFault(type, nodes, more)).toEqual([label, `${sentence} from 1.000 s to 2.000 s.`])
  })
})
