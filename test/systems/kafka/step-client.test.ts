/** Tests the outcomes and the calls of the client of transactions, with a library whose calls can fail or hang. */
import { describe, expect, it } from 'vitest'
import { resolveSettings } from '../../../harness/contracts/options.ts'
import { optionsOfRun } from '../../../harness/contracts/workload.ts'
import { workloadNamed } from '../../../harness/workloads/index.ts'
import { StepClient } from '../../../systems/kafka/step-client.ts'
import { kafka } from '../../../systems/kafka/system.ts'

const SEND = ['send', 'a', 7]
const polled = (records, ...rebalances) => ({ records, rebalances })

/** `answers` has, by the name of a call, what its next invocations return. An Error is thrown. */
async function clientWith(answers = {}, isGated = false) {
  const calls = []
  const call =
    (name, usual?) =>
    async (...given) => {
      calls.push(/seek|offsets/.test(name) ? `${name} ${JSON.stringify(given[0])}` : name)
      const answer = answers[name]?.shift() ?? usual
      if (answer instanceof Error) throw answer
      return answer
    }
  const producer = () => {
    calls.push('new producer')
    const [begin, send, sendOffsets] = [call('begin'), call('send', 3), call('send-offsets')]
    return { begin, send, sendOffsets, end: (how) => call(how)(), close: call('drop') }
  }
  const consumer = () => {
    const [poll, seek, commit] = [call('poll', polled({})), call('seek'), call('commit-offsets')]
    return { subscribe: async () => {}, poll, seek, commit, close: async () => {} }
  }
  const client = new StepClient({ producer, consumer }, { group: 'g', transactions: () => ({}), isGated })
  const run = (f, value, deadlineMs = 5_000) => client.invoke({ f, value }, deadlineMs)
  await run('subscribe', ['a'])
  return { calls, run }
}

describe('a transaction of the Kafka client', () => {
  const broken = () => [new Error('broken')]

  // biome-ignore format: a table
  it.each([
    ['commits', {}, [], 'ok', 'begin send commit'],
    ['is aborted on purpose', {}, [['abort']], 'fail', 'begin send abort'],
    ['is abandoned', {}, [['abandon']], 'fail', 'begin send drop'],
    ['cannot begin', { begin: broken() }, [], 'fail', 'begin drop'],
    ['has a failed send', { send: broken() }, [], 'fail', 'begin send abort'],
    ['cannot be aborted after a failed send', { send: broken(), abort: broken() }, [], 'fail', 'begin send abort drop'],
    ['has a failed commit', { commit: broken() }, [], 'info', 'begin send commit drop'],
  ])('that %s has the right outcome and calls', async (_, answers, ending, type, made) => {
    const { calls, run } = await clientWith(answers)
    expect((await run('txn', [SEND, ...ending])).type).toBe(type)
    expect(calls.join(' ')).toBe(`new producer ${made}`)
  })

  it('gets a new producer after the second error, since a library may never recover by itself', async () => {
    const { calls, run } = await clientWith({ send: [...broken(), ...broken(), ...broken()] })
    for (let i = 0; i < 3; i++) await run('txn', [SEND])
    expect(calls.join(' ')).toBe('new producer begin send abort begin send abort drop new producer begin send abort')
  })

  it('fails at its deadline before the commit, and is then aborted instead of committed', async () => {
    const slow = Promise.withResolvers()
    const { calls, run } = await clientWith({ send: [slow.promise] })
    expect(await run('txn', [SEND], 1)).toMatchObject({ type: 'fail', value: [SEND] })
    slow.resolve(3)
    await run('poll', [['poll']])
    expect(calls).toEqual(['new producer', 'begin', 'send', 'abort', 'poll'])
  })

  it.each([
    ['commit', 'txn', SEND],
    ['poll', 'txn', ['poll']],
    ['send', 'send', SEND],
    ['commit-offsets', 'commit', ['commit', { a: 1 }]],
  ])('or another operation is unknown while its %s is unanswered', async (name, f, step) => {
    const { run } = await clientWith({ [name]: [new Promise(() => {})] })
    expect((await run(f, [step], 1)).type).toBe('info')
  })

  it('commits the offsets behind its polls, and reports every answer', async () => {
    const { calls, run } = await clientWith({ poll: [polled({ a: [[4, 9]] }, ['assigned', ['a']])] })
    const { value } = await run('txn', [['poll'], ['send', 'out', 7, ['a', 4]], ['commit']])
    expect(JSON.stringify(value)).toBe(
      '[["assigned",["a"]],["poll",{"a":[[4,9]]}],["send","out",[3,7],["a",4]],["commit",{"a":5}]]',
    )
    expect(calls).toContain('send-offsets {"a":5}')
  })

  it('that fails makes the consumer go back to its first uncommitted record', async () => {
    const { calls, run } = await clientWith({ poll: [2, 4, 6].map((offset) => polled({ a: [[offset, 9]] })) })
    await run('txn', [['poll'], ['commit']])
    await run('poll', [['poll']])
    await run('txn', [['poll'], ['commit'], ['abort']])
    await run('poll', [['poll']])
    expect(calls.slice(-2)).toEqual(['seek {"a":4}', 'poll'])
  })

  it('is aborted if it loses a log that it has polled, and the new owner’s position is left alone', async () => {
    const { calls, run } = await clientWith({ poll: [polled({ a: [[2, 9]] }), polled({}, ['revoked', ['a']])] })
    expect((await run('txn', [['poll'], ['poll'], ['commit']])).error.code).toBe('REVOKED')
    await run('poll', [['poll']])
    expect(calls.slice(1)).toEqual(['begin', 'poll', 'poll', 'abort', 'poll'])
  })

  it('that fails leaves its rebalances to the next operation that succeeds, since its own answers are not recorded', async () => {
    const { run } = await clientWith({ poll: [polled({}, ['assigned', ['a']])] })
    for (const steps of [[['poll'], ['abort']], [['abort']]]) expect((await run('txn', steps)).value).toEqual(steps)
    expect((await run('poll', [['poll']])).value).toEqual([
      ['rebalanced', ['a']],
      ['poll', {}],
    ])
    expect((await run('poll', [['poll']])).value).toEqual([['poll', {}]])
  })

  it('of a script makes one call for each advance', async () => {
    const { calls, run } = await clientWith({}, true)
    const transaction = run('txn', [SEND])
    await run('advance', null)
    expect(calls.at(-1)).toBe('send')
    await run('advance', null)
    expect([calls.at(-1), (await transaction).type]).toEqual(['commit', 'ok'])
  })

  it('of a script waits for an advance before it aborts after a failed send', async () => {
    const { calls, run } = await clientWith({ send: broken() }, true)
    const transaction = run('txn', [SEND])
    expect((await run('advance', null)).type).toBe('fail')
    await new Promise(setImmediate)
    expect(calls.at(-1)).toBe('send')
    await run('advance', null)
    expect([calls.at(-1), (await transaction).type]).toEqual(['abort', 'fail'])
  })
})

describe('the settings of Kafka’s transactions and groups', () => {
  const refusal = (workload, given, version = '4.4.0') => {
    const settings = resolveSettings(optionsOfRun(kafka, workloadNamed(workload)), given)
    return kafka.refuses({ version, settings, functions: Object.keys(workloadNamed(workload).schema) })?.hint
  }

  it('need the Java client for a subscription, Kafka 4 for KIP-848, and acks=all', () => {
    const newer = { client: 'java', 'group-protocol': 'consumer' }
    expect([refusal('log-transactions', {}), refusal('exactly-once', newer)]).toEqual([undefined, undefined])
    expect(refusal('exactly-once', {})).toContain('client=java')
    expect(refusal('log-transactions', { consumers: 'subscribe' })).toContain('client=java')
    expect(refusal('exactly-once', newer, '3.9.1')).toContain('Kafka 4.0')
    expect(refusal('log-transactions', { acks: '1' })).toContain('acks')
  })
})
