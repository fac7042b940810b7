import { describe, expect, it } from 'vitest'
import { compose } from '../../checkers/compose.ts'
import { isolation } from '../../checkers/isolation/isolation.ts'
import { recheckCommits } from '../../checkers/isolation/recheck-commits.ts'
import { Conductor } from '../../harness/conductor/conductor.ts'
import { Random } from '../../harness/core/random.ts'
import { totalsOf } from '../../harness/core/results/totals.ts'
import { limit } from '../../harness/generator/limit.ts'
import { clients } from '../../harness/generator/route.ts'
import { nemesisOp } from '../../harness/run/drive/phases.ts'
import { historyFrom } from '../../harness/vitest/given-ops.ts'
import { workloadNamed } from '../../harness/workloads/index.ts'
import { diagnosisOf } from '../../reports/diagnosis/diagnosis.ts'
import { transactionsPicture } from '../../reports/html/transactions.ts'
import { valueAfter } from '../../systems/statement-values.ts'
import { recordOf } from '../support/sample-run.ts'

const FACTS = {
  schema: workloadNamed('append').schema,
  requestedFaults: [],
  expectsFinalPhase: true,
  hasClosingPhase: true,
}

function judged(history, more = {}) {
  const [result] = compose(['durable-commits'], history, { ...FACTS, ...more })
  const names = [...result.anomalies.map(({ name }) => name), ...(result.doubts ?? []).map(({ code }) => code)]
  return { ...result, found: [...new Set(names)].join() || result.verdict }
}

/** Steps are separated by `;`, and concurrent ones by `|`. A step is a phase, or `FUNCTION VALUE [NODE [OUTCOME [KEY]]]`. */
function historyOf(text: string) {
  let process = 0
  const ops = text.split('; ').flatMap((step) => {
    if (!step.includes(' ')) return { process: 'nemesis', type: 'info', f: 'phase', value: { phase: step } }
    const calls = step.split(' | ').map((call) => {
      const [f, value, node = 'n1', type = 'ok', key = 1] = call.split(' ')
      return { process: process++, f: 'transaction', type, node, value: [[f, Number(key), JSON.parse(value)]] }
    })
    return [...calls.map((call) => ({ ...call, type: 'invoke' })), ...calls]
  })
  return historyFrom(ops)
}

describe('durable-commits', () => {
  it.each([
    ['append 1; append 2; append 3; final; r [2]', 2],
    ['w 1; w 2; final; r 1', 1],
    ['w 1 | w 2; final; r null', 2],
    ['inc 3; inc -10; inc 50 n1 info; final; r 53', 1],
    ['inc 3; inc 3; final; r 3', 0],
    ['inc 3 | inc 5; final; r 0', undefined],
    ['append 1; append 2; final; r [1]; r null n2; r [1]', 1],
  ])('finds the loss in "%s" at a weak and a strong level', (text, lost) => {
    for (const isolation of ['read-committed', 'serializable'])
      expect(judged(historyOf(text), { isolation })).toMatchObject({
        found: 'lost-write',
        totals: lost === undefined ? {} : { lost },
      })
  })

  it.each([
    'append 1; append 2 n1 info; append 3 n1 fail; final; r [1]',
    'w 1 | w 2; final; r 1',
    'w 1 n1 info; w 2; final; r 1',
    'inc 3; inc -3 n1 info; final; r 0',
    'append 1; final; r null; r [1]',
  ])('finds no loss in "%s", and neither does its recheck', (text) => {
    expect(judged(historyOf(text)).found).toBe('valid')
    expect(recheckCommits(historyOf(text), FACTS)).toEqual([])
  })

  it.each([
    'append 1 | append 2; final; r [2]',
    'inc 1 | inc 2; final; r 2',
    'append 1; r null n2; append 2; append 3 n2; final; r [1,3] | r [1,3] n2',
  ])('excuses the lost update in "%s" only where the level allows it', (text) => {
    expect(judged(historyOf(text), { isolation: 'causal' }).found).toBe('valid')
    expect(judged(historyOf(text), { isolation: 'snapshot-isolation' }).found).toBe('lost-write')
  })

  it.each([
    ['append 1; final; r [1] | r null n2', 'replica-behind'],
    ['append 1; r null n2; final; r null n2', 'loss-undecided'],
    ['append 1; append 2; final; r [1] | r [2] n2', 'loss-undecided'],
    ['inc 3; inc -1; inc -2; inc 9; final; r 12', 'loss-undecided'],
    ['append 1; r [1]; final; r null n1 ok 2', 'no-final-read'],
    ['append 1; final; r [1] | r null n2 ok 2', 'no-final-read'],
    ['append 1; final; r [1]; recovery; append 2; final; r null n1 ok 2', 'no-final-read'],
    ['append 1; recovery; r null', 'no-final-read'],
  ])('gives "%s" the doubt %s', (text, code) => {
    expect(judged(historyOf(text)).found).toBe(code)
  })

  it.each([
    ['append 1; final; r null', 'serializable', 'delivery-pending'],
    ['append 1; final; r null', 'strict-serializable', 'lost-write'],
    ['append 1; append 2; final; r [2]', 'read-committed', 'delivery-pending'],
    ['append 1; append 2; final; r [2]', 'snapshot-isolation', 'lost-write'],
    ['append 1 | append 2; final; r [2]', 'snapshot-isolation', 'delivery-pending'],
    ['w 1; w 2; r 1; final; r 1', 'read-committed', 'delivery-pending'],
    ['w 1; w 2; r 2; final; r 1', 'read-committed', 'lost-write'],
    ['inc 3; r 3; inc 5; final; r 3', 'read-committed', 'delivery-pending'],
    ['inc 3; inc 5; r 8; final; r 3', 'read-committed', 'lost-write'],
    ['inc 3; inc 5; inc -5; r 3; final; r 8', 'read-committed', 'delivery-pending'],
    ['inc 3; inc 5; inc -4; r 4; final; r 8', 'read-committed', 'lost-write'],
  ])('takes no silence for a loss without a bound: "%s" at %s gives %s', (text, isolation, found) => {
    expect(judged(historyOf(text), { isolation, silenceMs: Infinity }).found).toBe(found)
  })

  it('counts only the proved losses if other commits may be late', () => {
    const history = historyOf('append 1; r [1]; append 2; final; r null')
    expect(judged(history, { silenceMs: Infinity }).totals).toMatchObject({ lost: 1, isLowerBound: true })
  })

  it('relieves the search behind an excused stale read of the question of losses', () => {
    const history = historyOf('append 1; final; r null; r [1]')
    const doubtOf = (hasClosingPhase) =>
      isolation.findHidden(history, { ...FACTS, isolation: 'strict-serializable', hasClosingPhase }).doubt
    expect([doubtOf(true), doubtOf(undefined)]).toEqual([undefined, expect.anything()])
  })

  it('marks the lost write and the read that lacks it on the page', () => {
    const history = historyOf('append 7; final; r null')
    const { text } = transactionsPicture(history, judged(history).anomalies[0])
    expect(text.match(/(?<=<mark>)[^<]+/g)).toEqual(['append 7 to key 1', 'read key 1 → null'])
  })

  it.each([
    ['r null n2', true],
    ['r null n2 ok 2', false],
  ])('rules out a loss beside a late replica, but not beside a missing read (%s)', (read, isExact) => {
    const results = [judged(historyOf(`append 1; final; r [1] | ${read}`))]
    expect(totalsOf({ results, verdict: 'unknown', counts: { byFunction: {} } }).lost).toEqual({ count: 0, isExact })
  })

  it('does not blame a loss on a weak isolation level', () => {
    const history = historyOf('append 7; final; r null')
    const base = recordOf({ history })
    const scenario = {
      ...base.scenario,
      system: 'txn-kv',
      workload: 'append',
      settings: { isolation: 'snapshot-isolation' },
    }
    const { what, why = '' } = diagnosisOf(
      { ...base, scenario, verdict: 'invalid', results: [judged(history)] },
      history,
    )
    expect(what).toContain('T0 appended 7 to key 1')
    expect(why).not.toContain('promise')
  })

  it('does not judge a run without a closing phase', () => {
    expect(judged(historyOf('w 1; final; r null'), { hasClosingPhase: undefined }).found).toBe('not-applicable')
  })
})

/** Runs a workload on a store with three nodes. `lagOf` returns how many commits a final read misses, or undefined to refuse it. */
function run(name: string, lagOf, rounds = 1) {
  const workload = workloadNamed(name)
  const context = { random: Random.stream(1, 'workload'), concurrency: 6, nodes: 3, patienceNs: 60e9 }
  const final = { phase: 'final', generator: clients(workload.finalGenerator(context)) }
  const main = { phase: 'main', generator: clients(limit(120, workload.generator(context))) }
  const phases = [main, { phase: 'recovery', generator: nemesisOp('heal-all') }, ...Array(rounds).fill(final)]
  const conductor = new Conductor({ phases, schema: workload.schema, concurrency: 6, nodes: ['n1', 'n2', 'n3'] })
  const [ops, states, events] = [[], [{}], [{ type: 'wake', timeNs: 0 }]]
  const lastPhase = () => ops.findLast(({ f }) => f === 'phase')
  function answer({ node, request: { value } }, timeNs: number) {
    const isRead = value.every(([f]) => f === 'r')
    const lag = isRead && lastPhase().value.phase === 'final' ? lagOf(node, timeNs / 1e9) : 0
    if (lag === undefined) return { type: 'fail', value }
    const state = { ...states.at(-1 - lag) }
    if (!isRead) states.push(state)
    const answers = value.map(([f, key, operand]) => {
      if (f !== 'r') state[key] = valueAfter(state[key] ?? null, [f, key, operand])
      return [f, key, operand ?? state[key] ?? null]
    })
    return { type: 'ok', value: answers }
  }
  while (!conductor.finished) {
    const event = events.sort((a, b) => a.timeNs - b.timeNs).shift()
    const reaction = conductor.handle(event)
    const timeNs = event.timeNs + 1e6
    ops.push(...reaction.ops)
    for (const command of reaction.commands)
      if (command.type === 'invoke')
        events.push({ ...command, type: 'completed', timeNs, completion: answer(command, timeNs) })
      else events.push({ timeNs, ...command, type: command.type === 'nemesis' ? 'nemesis-done' : 'wake' })
  }
  const calls = (ops.length - lastPhase().index - 1) / 2
  return { found: judged(historyFrom(ops)).found, seconds: Math.floor(ops.at(-1).time / 1e9), calls }
}

describe.each(['append', 'rw-register', 'bank', 'long-fork'])('the final reads of %s', (name) => {
  it.each([
    ['followers that refuse', (node) => (node === 'n2' ? 0 : undefined), 'valid', 0],
    ['a snapshot that only commits move on', () => 4, 'valid', 0],
    ['a late replica', (node, second) => (node === 'n2' && second < 9 ? Infinity : 0), 'valid', 11],
    ['a frozen replica', (node) => (node === 'n2' ? Infinity : 0), 'replica-behind', 62],
    ['an empty store', () => Infinity, 'lost-write', 62],
    ['a dead store', () => undefined, 'no-final-read', 0],
  ])('judge %s in limited simulated time, with few requests', (_, lagOf, expected, mostSeconds) => {
    const { found, seconds, calls } = run(name, lagOf)
    expect(found).toBe(expected)
    expect(seconds).toBeLessThanOrEqual(mostSeconds)
    expect(calls).toBeLessThan(500)
  })

  it('ask each node only once if an earlier round showed everything', () => {
    expect(run(name, () => 0, 2)).toMatchObject({ found: 'valid', calls: 3 })
  })
})

it('rw-register resumes with fresh keys, so that no write hides a loss', () => {
  const generator = workloadNamed('rw-register').generator({ random: Random.stream(1, 'workload'), concurrency: 1 })
  const healed = generator.update({ type: 'invoke', worker: 'nemesis', f: 'heal-all', value: null, timeNs: 0 })
  const [before, after] = [generator, healed].map(
    (each) => each.next({ timeNs: 0, free: [0], workers: [0] }).op.value[0][1],
  )
  expect(after).toBe(before + 10)
})

it.each(['long-write-skew', 'lost-update'])('rw-register also resumes with fresh keys in the pattern %s', (pattern) => {
  const context = { random: Random.stream(1, 'workload'), concurrency: 1, settings: { pattern } }
  let generator = workloadNamed('rw-register').generator(context)
  function keysWritten(count: number) {
    return Array.from({ length: count }).flatMap(() => {
      const { op, next } = generator.next({ timeNs: 0, free: [0], workers: [0] })
      generator = next
      return op.value.flatMap(([f, key]) => (f === 'w' ? key : []))
    })
  }
  const old = keysWritten(3)
  generator = generator.update({ type: 'invoke', worker: 'nemesis', f: 'heal-all', value: null, timeNs: 0 })
  expect(keysWritten(4).filter((key) => old.includes(key))).toEqual([])
})
