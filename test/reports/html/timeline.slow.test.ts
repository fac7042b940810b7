import { describe, expect, it, onTestFinished } from 'vitest'
import { linearizability } from '../../../checkers/linearizability/linearizability.ts'
import { OWN_MODELS } from '../../../checkers/linearizability/models/own.ts'
import { ordersOf } from '../../../checkers/linearizability/orders.ts'
import { DEFAULT_BUDGET } from '../../../harness/contracts/checker.ts'
import { bytesOf } from '../../../reports/html/browser/decode.ts'
import { describe as paragraphsOf } from '../../../reports/html/browser/inspector.ts'
import { lanesOf, shownBy, unpackOperations } from '../../../reports/html/browser/operations.ts'
import { packTimeline } from '../../../reports/html/timeline/pack.ts'
import { invalidRun, validRun } from '../../support/sample-run.ts'
import { STALE_EVENTS, untimedRun } from '../../support/sample-timelines.ts'
import { transactionRun } from '../../support/sample-transactions.ts'
import { play } from '../../support/simulate.ts'

const NO_FILTER = { key: '', process: '', node: '', outcome: '', text: '' }
const unpacked = ({ record, history }) => unpackOperations(bytesOf(packTimeline(record, history).packed), 1e12)
const texts = (operations) => operations.map(({ asked, result }) => `${asked} → ${result}`)

describe('the order on the timeline', () => {
  it('is the longest legal one, and ends at the answer that no order explains', async () => {
    const { all } = await unpacked(untimedRun(STALE_EVENTS))
    const { operations, states, failed, lastState } = all[0].order
    expect(texts(operations)).toEqual(['write 1 → ok', 'read → 1', 'write 2 → ok', 'read → 2'])
    expect(states).toEqual(['1', '1', '2', '2'])
    expect([failed, lastState]).toEqual([all.at(-1), '2'])
  })

  it('has points inside their operations, at which a register gives every answer of a run with faults', async () => {
    const { all } = await unpacked(
      play({ system: 'raft-kv', workload: 'register', nemeses: [{ family: 'kill' }], timeMs: 6000 }),
    )
    const registers = new Map()
    const placed = shownBy(all, NO_FILTER).sequence.filter(({ order }) => order !== undefined)
    for (const { asked, result, keys, atNs, startNs, endNs, outcome } of placed) {
      expect(atNs).toBeGreaterThanOrEqual(startNs)
      if (outcome === 'ok') expect(atNs).toBeLessThanOrEqual(endNs)
      const [, seen] = /^(?:refused, saw )?(\d+|no value) /.exec(result) ?? []
      if (seen === undefined) registers.set(keys[0], asked.split(' ').at(-1))
      else expect(seen).toBe(registers.get(keys[0]) ?? 'no value')
    }
    const answered = all.filter(({ outcome }) => outcome === 'ok')
    expect(answered.length).toBeGreaterThan(100)
    expect(answered.filter(({ order }) => order === undefined)).toEqual([])
  })

  it('lets an operation of unknown outcome take effect after its client gave up', async () => {
    const events = [
      [0, 'invoke', 'write', 1],
      [0, 'info', 'write', 1],
      [1, 'invoke', 'read'],
      [1, 'ok', 'read'],
      [1, 'invoke', 'read'],
      [1, 'ok', 'read', 1],
    ]
    const { all } = await unpacked(untimedRun(events))
    expect(all[0].atNs).toBeGreaterThan(all[0].endNs)
    expect(texts(shownBy(all, NO_FILTER).sequence)).toEqual(['read → null', 'write 1 → unknown', 'read → 1'])
  })

  it('skips the functions that the checker left out', async () => {
    const events = [[3, 'invoke', 'compact'], [3, 'ok', 'compact'], ...STALE_EVENTS]
    const { all } = await unpacked(untimedRun(events, 'cas-register', { compact: { outsideModel: true } }))
    expect([all[0].order, all[1].order?.operations.length]).toEqual([undefined, 4])
  })

  it('is left out if the search contradicts the record', () => {
    const { record, history } = untimedRun(STALE_EVENTS)
    const results = record.results.map((result) => ({ ...result, stats: { ...result.stats, violatedKeys: 0 } }))
    expect([record, { ...record, results }].map((each) => packTimeline(each, history).hasOrder)).toEqual([true, false])
  })

  it('describes ever longer states only in part, and only up to a limit', () => {
    const appends = Array.from({ length: 1500 }, (_, i) =>
      ['invoke', 'ok'].map((type) => [0, type, 'append', `x ${i} y`]),
    )
    const { record, history } = untimedRun(appends.flat(), 'kv')
    const states = ordersOf(history, record.results)[0].states()
    expect(states[1]).toBe('"x 0 yx 1 y"')
    expect(Math.max(...states.map(({ length }) => length))).toBeLessThanOrEqual(200)
    expect(states.length).toBeLessThan(1500)
  })

  it.each([
    [2, /past this answer. The longest that the checker found ends in the state \d\.$/],
    [15_000, /past this answer\.$/],
  ])('names its last state only if it reaches the wrong answer: %i pairs of writes', async (length, expected) => {
    const pair = (_, i) => ['invoke', 'ok'].flatMap((type) => [0, 1].map((who) => [who, type, 'write', (i + who) % 5]))
    const events = [...Array.from({ length }, pair).flat(), [0, 'invoke', 'read'], [0, 'ok', 'read', 99]]
    const { all } = await unpacked(untimedRun(events))
    expect(paragraphsOf(all.at(-1), undefined, String).at(-1)[1]).toMatch(expected)
  })

  it('is left out for a key that the checker did not decide', () => {
    const write = (_, i) => ['invoke', 'ok'].flatMap((type) => [0, 1].map((who) => [who, type, 'write', i % 2, 'long']))
    const long = Array.from({ length: 200 }, write).flat()
    const keysOf = (events) => {
      const { history } = untimedRun(events)
      const result = linearizability.check(
        history,
        { model: 'cas-register', schema: {} },
        { ...DEFAULT_BUDGET, steps: 99 },
      )
      expect(result.stats.undecidedKeys).toBe(1)
      return ordersOf(history, [result]).map(({ key }) => key)
    }
    expect(keysOf(long)).toEqual([])
    expect(keysOf([...long, ...STALE_EVENTS.map(([who, type, f, value]) => [who, type, f, value, 'stale'])])).toEqual([
      'stale',
    ])
  })

  it('does without what a model fails to give', () => {
    let isBroken = false
    OWN_MODELS.push({ name: 'fickle', summary: '', initial: 0, apply: () => (isBroken ? JSON.parse('{') : 0) })
    onTestFinished(() => void OWN_MODELS.pop())
    const { record, history } = untimedRun(STALE_EVENTS, 'fickle')
    const [order] = ordersOf(history, record.results)
    isBroken = true
    expect(packTimeline(record, history).hasOrder).toBe(false)
    expect(order.states()).toEqual([])
  })
})

describe('the operations on the timeline', () => {
  it('are those of the history, and no two of them overlap in a lane', async () => {
    const run = validRun()
    const { all } = await unpacked(run)
    const expected = [...run.history.operations()].map(({ invocation }) => run.history.op(invocation))
    expect(all.map(({ process, keys, startNs }) => [process, keys[0], startNs])).toEqual(
      expected.map(({ process, key, time }) => [process, key, Math.round(time / 1000) * 1000]),
    )
    const lanes = lanesOf(all)
    expect(new Set(all.map(({ process }) => process)).size).toBeGreaterThan(100)
    expect([lanes.length, lanes.flat().length]).toEqual([10, all.length])
    expect(lanes.flatMap((lane) => lane.filter(({ startNs }, i) => startNs < (lane[i - 1]?.endNs ?? 0)))).toEqual([])
  })

  it('pass a filter only if they meet all its conditions', async () => {
    const { all } = await unpacked(invalidRun())
    const shown = shownBy(all, { key: 'r7', process: '900', node: 'n1', outcome: 'ok', text: 'WRITE 702' })
    expect(texts(shown.sequence)).toEqual(['write 702 → [9002, 702]'])
    for (const other of [{ key: 'r1' }, { process: '1' }, { node: 'n2' }, { outcome: 'fail' }])
      expect(shownBy(shown.sequence, { ...NO_FILTER, ...other }).sequence).toEqual([])
  })

  it('include transactions, under their names and under each key that they touch', async () => {
    const run = transactionRun('append', { bug: 'write-skew' }, { timeMs: 300 })
    const { all, witnesses } = await unpacked(run)
    const [{ operations, sentence }] = witnesses
    for (const { asked, keys } of operations) {
      expect(sentence).toContain(asked.split(' ')[0])
      expect(keys.length).toBeGreaterThan(1)
    }
    for (const key of operations[0].keys) expect(shownBy(all, { ...NO_FILTER, key }).sequence).toContain(operations[0])
  })
})
