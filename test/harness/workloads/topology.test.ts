/** Runs the workload on a store whose node n2 may be wrong about the objects. */
import { describe, expect, it, onTestFinished } from 'vitest'
import { topologyChecker } from '../../../checkers/topology/topology.ts'
import { historyOf } from '../../../harness/conformance/declared-samples.ts'
import { scenarioFromOptions } from '../../../harness/scenario/scenario-options.ts'
import { topology } from '../../../harness/workloads/topology/topology.ts'
import { lifeLines } from '../../../reports/life-lines/life-lines.ts'
import { kafka } from '../../../systems/kafka/system.ts'
import { Data } from '../../support/sick-store/data.ts'
import { MODELS } from '../../support/sick-store/models.ts'
import { onServers } from '../../support/sick-store/runs.ts'

const run = (behaviour) => onServers('topology', { fromMs: 0, ...behaviour }, { rate: '60' })
const anomalyOf = ({ record }) => record.results.find(({ checker }) => checker === 'topology').anomalies[0]
const stepsOf = (outcome) =>
  lifeLines(outcome.record, outcome.history, anomalyOf(outcome)).lines[0].steps.map(({ description }) => description)
const onN2 = (answer) => ({
  answer(call) {
    const value = call.f === 'read-object' && call.node === 'n2' && answer(call)
    return value && { value }
  },
})

describe('a node that is wrong about an object', () => {
  it.each([
    ['lost-object', ({ key }) => key === 'k0' && { exists: false }],
    ['deleted-object-returned', () => ({ exists: true })],
    ['former-contents', ({ data, key, value }) => data.has(key) && { exists: true, contents: value.former }],
    ['objects-differ', ({ key }) => key === 'k0' && { exists: true, id: 'other' }],
  ])('gives %s, and the recheck agrees', async (name, answer) => {
    const outcome = await run(onN2(answer))
    expect([outcome.verdict, outcome.anomalies]).toEqual(['invalid', [name]])
    expect(anomalyOf(outcome).sentence).toContain('n2')
    expect(topologyChecker.twin(outcome.history)).toContainEqual({ name, key: anomalyOf(outcome).key })
  })

  it('is shown beside the other nodes, after the changes of that name', async () => {
    const outcome = await run(onN2(({ key }) => key === 'k0' && { exists: false }))
    const [{ subject, steps }] = lifeLines(outcome.record, outcome.history, anomalyOf(outcome)).lines
    expect([subject, ...steps.map(({ tone, description }) => `${tone}: ${description}`).sort()]).toEqual([
      'queue k0',
      'bad: n2 lacks it',
      expect.stringMatching(/^good: created by process/),
      'plain: n1 has it',
      'plain: n3 has it',
    ])
  })

  it('passes if it catches up within the delay', async () => {
    const outcome = await run(onN2(({ nowMs }) => nowMs < 20_000 && { exists: true }))
    expect(outcome).toMatchObject({ verdict: 'valid', hasFired: true })
  })
})

it('an object with another id than its creation gave is lost, although all nodes agree', async () => {
  const answer = ({ f, key, value }) => {
    if (key === 'k0' && f === 'make-object') return { value: { ...value, id: 'a' } }
    return key === 'k0' && f === 'read-object' && { value: { exists: true, id: 'b' } }
  }
  const outcome = await run({ answer })
  expect(anomalyOf(outcome).sentence).toMatch(/'k0' had the id b on n1, n2 and n3 .* acknowledged with the id a$/)
  expect(stepsOf(outcome)[0]).toMatch(/^created with the id a by/)
  expect(topologyChecker.twin(outcome.history)).toEqual([{ name: 'lost-object', key: 'k0' }])
})

describe('an answer that comes after the delay', () => {
  const value = { kind: 'queue' }
  const read = (process, exists, more) => ({ f: 'read-object', value, returns: { exists }, process, ...more })
  const checked = (change, ...reads) => {
    const history = historyOf([{ f: 'make-object', value, process: 9, ...change }, 'final', ...reads])
    return { ...topologyChecker.check(history, {}), rechecked: topologyChecker.twin(history) }
  }

  it('proves a loss, although another node gave its last answer earlier', () => {
    const { anomalies, rechecked } = checked({}, read(0, false), read(1, false), read(0, false, { afterMs: 24_000 }))
    expect(anomalies.map(({ sentence }) => sentence)).toEqual([
      expect.stringMatching(/missing on process 0 when .* 24 s/),
    ])
    expect(rechecked).toEqual([{ name: 'lost-object', key: 'k' }])
  })

  it('proves no difference from an earlier answer', () => {
    const result = checked({ type: 'info' }, read(0, true), read(1, false), read(0, true, { afterMs: 24_000 }))
    expect(result).toMatchObject({ verdict: 'unknown', rechecked: [] })
  })
})

describe('a run that does not ask every node', () => {
  it('is refused if it has too few clients', () => {
    const options = { system: 'kafka', workload: 'topology', concurrency: '1' }
    expect(() => scenarioFromOptions(options, 1)).toThrow('needs 3 clients to ask every node')
  })

  it('is unknown if it was stored that way', async () => {
    const { verdict, codes } = await onServers('topology', {}, { rate: '60', fields: { concurrency: 2 } })
    expect([verdict, codes]).toEqual(['unknown', ['no-final-read']])
  })
})

describe('an owned object', () => {
  const generator = (context) =>
    topology.generator({ ...context, objectKinds: [{ kind: 'exclusive queue', isOwned: true }] })
  const runWith = (release) => {
    onTestFinished(() => void delete MODELS.topology['release-object'])
    MODELS.topology['release-object'] = release
    return onServers('topology', {}, { rate: '60', changes: { generator } })
  }

  it('must not outlive its release', async () => {
    const outcome = await runWith(({ value }) => value)
    expect(outcome.anomalies).toEqual(['abandoned-object'])
    expect(anomalyOf(outcome).sentence).toMatch(/existed on n1, n2 and n3 .* its owner had released it/)
    expect(topologyChecker.twin(outcome.history)).toContainEqual({
      name: 'abandoned-object',
      key: anomalyOf(outcome).key,
    })
  })

  it('passes if it vanishes then', async () => {
    const { verdict, history } = await runWith(MODELS.topology['remove-object'])
    expect([verdict, [...history.ops()].some(({ f }) => f === 'release-object')]).toEqual(['valid', true])
  })
})

describe('an exchange', () => {
  const generator = (context) =>
    topology.generator({ ...context, objectKinds: [{ kind: 'exchange', keeps: 'binding' }] })
  const runWith = (contentsOf) => {
    const answer = (call) =>
      call.f === 'read-object' && { value: { exists: call.data.has(call.key), contents: contentsOf(call) } }
    return onServers('topology', { fromMs: 0, answer }, { rate: '60', changes: { generator } })
  }

  it('passes if it has the bindings that its reads ask for', async () => {
    expect((await runWith(({ value }) => value.kept)).verdict).toBe('valid')
  })

  it('is damaged if it lacks an acknowledged binding on one node', async () => {
    const outcome = await runWith(({ node, value }) => value.kept.slice(node === 'n2' ? 1 : 0))
    expect(anomalyOf(outcome).sentence).toMatch(/lacked its acknowledged binding \d+ on n2 when/)
    expect(stepsOf(outcome)).toContainEqual(expect.stringMatching(/^n2 has it.*, but without the contents \d+$/))
    const { damaged } = outcome.record.results.find(({ checker }) => checker === 'topology')
    expect(new Set(damaged.lost.map((index) => outcome.history.op(index).f))).toEqual(new Set(['use-object']))
    expect(topologyChecker.twin(outcome.history)).toContainEqual({ name: 'lost-object', key: anomalyOf(outcome).key })
  })
})

it('the closing phase leaves the old names alone, so that it repairs no lost change', async () => {
  const ops = [...(await run({})).history.ops()]
  const healed = ops.findIndex(({ value }) => value?.phase === 'recovery')
  const [before, after] = [ops.slice(0, healed), ops.slice(healed)].map(
    (part) => new Set(part.flatMap(({ f, key }) => (/^(make|use|remove)-object$/.test(f) ? key : []))),
  )
  expect([after.size > 0, [...after.intersection(before)]]).toEqual([true, []])
})

it("a topic of Kafka's kind must keep the messages of its first life", async () => {
  const generator = (context) => topology.generator({ ...context, objectKinds: kafka.objectKinds })
  const dataFor = ({ f, data }) => f === 'use-object' && new Data(data)
  const outcome = await onServers('topology', { dataFor }, { rate: '60', changes: { generator } })
  expect(anomalyOf(outcome).sentence).toMatch(/^the topic 'k\d+' lacked its acknowledged message \d+/)
})

describe('an object whose reads fail through one node', () => {
  const failsUntil = (ms) => ({
    refuses: ({ f, node, key, nowMs }) => f === 'read-object' && node === 'n2' && key === 'k0' && nowMs < ms,
  })

  it('is a finding if that lasts', async () => {
    const { verdict, doubts } = await run(failsUntil(Infinity))
    expect([verdict, doubts]).toMatchObject([
      'unknown',
      [{ code: 'degraded', sentence: expect.stringMatching(/'k0' through n2/) }],
    ])
  })

  it('is named with its deletion, if that had no answer', () => {
    const value = { kind: 'queue' }
    const read = { f: 'read-object', value, type: 'fail' }
    const changes = [
      { f: 'make-object', value },
      { f: 'remove-object', value, type: 'info', process: 9 },
    ]
    const { reason } = topologyChecker.check(historyOf([...changes, 'final', read, { ...read, afterMs: 21_000 }]), {})
    expect(reason).toMatch(/failed, after a deletion of unknown outcome$/)
  })

  it('passes if it works later', async () => {
    expect(await run(failsUntil(15_000))).toMatchObject({ verdict: 'valid', hasFired: true })
  })
})

it('the workload changes a name through one node, one request at a time, and also recreates objects', async () => {
  const { history } = await run({})
  const ops = [...history.ops()].filter(({ f }) => /^(make|use|remove)-object$/.test(f))
  const lives = [...Map.groupBy(ops, ({ key }) => key).values()]
  for (const own of lives) {
    expect(own.map(({ type }, i) => (type === 'invoke') === (i % 2 === 0))).not.toContain(false)
    expect(new Set(own.flatMap(({ f, node }) => (f === 'use-object' ? [] : node))).size).toBe(1)
  }
  expect(lives.some((own) => own.filter(({ f, type }) => f === 'make-object' && type === 'ok').length > 1)).toBe(true)
})

describe('a setting under which a correct broker would look wrong', () => {
  it.each([
    ['rabbitmq', 'queue.x-expires=5000', 'lie idle'],
    ['rabbitmq', 'queue.x-single-active-consumer=true', 'lie idle'],
    ['rabbitmq', 'delivery-limit=2', 'drop no messages'],
    ['rabbitmq', 'dead-letter=on', 'drop no messages'],
    ['kafka', 'server.delete.topic.enable=false', 'deletes topics'],
  ])('is refused: %s with %s', (system, given, message) => {
    expect(() => scenarioFromOptions({ system, workload: 'topology', set: [given] }, 1)).toThrow(message)
  })
})
