import { describe, expect, it, vi } from 'vitest'
import { ClientObserver } from '../../../../harness/execute/clients/client-observer.ts'
import { KeptClient } from '../../../../harness/execute/clients/kept-client.ts'

/** Sends a request every half second, from 10 s before the recovery to 20 s after it. The two functions give the outcomes. */
async function stateAfter(client, control, functions = ['send']) {
  let nowMs = -10_000
  const answering = (outcome) => ({
    invoke: async ({ f }) => ({ type: await outcome(nowMs, f) }),
    close: async () => {},
  })
  const kept = new KeptClient(answering(client), {
    limitMs: 5_000,
    sinceRecoveryMs: () => (nowMs < 0 ? undefined : nowMs),
    openControl: () => answering(control),
  })
  for (; nowMs < 20_000; nowMs += 500) {
    for (const f of functions) void kept.invoke({ f, value: 1 }, 100)
    await new Promise(setImmediate)
  }
  return kept.state
}

const works = () => 'ok'
const fails = () => 'fail'
const worksFrom = (fromMs) => (nowMs) => (nowMs >= fromMs ? 'ok' : 'info')

describe('a client that is kept alive', () => {
  it.each([
    ['stuck', 'it fails while the control works', fails, works],
    ['stuck', 'it never answers', () => new Promise(() => {}), works],
    ['stuck', 'it worked only before the recovery', (nowMs) => (nowMs < 0 ? 'ok' : 'fail'), works],
    ['stuck', 'it works again after the limit', worksFrom(9_000), works],
    ['recovered', 'it works again within the limit', worksFrom(5_000), works],
    ['recovered', 'the control needed almost as long', worksFrom(15_000), worksFrom(12_000)],
    ['undecided', 'the control fails too', fails, fails],
  ])('is %s if %s', async (state, _, client, control) => expect(await stateAfter(client, control)).toBe(state))

  it('is stuck if it can still poll but no longer send', async () => {
    expect(await stateAfter((_, f) => (f === 'poll' ? 'ok' : 'fail'), works, ['poll', 'send'])).toBe('stuck')
  })

  it('is not stuck while it works through a backlog', async () => {
    const backlog = []
    const slow = (nowMs) => {
      if (nowMs >= 0 && nowMs % 1_500 === 0) backlog.shift()('ok')
      return new Promise((resolve) => backlog.push(resolve))
    }
    expect(await stateAfter(slow, works)).toBe('undecided')
  })
})

describe('a consumer that is kept alive', () => {
  const [MESSAGE, EMPTY, REFUSED] = [
    { type: 'ok', value: 7 },
    { type: 'ok', value: null },
    { type: 'fail', value: null },
  ]

  /** Dequeues for 10 s after the recovery, and once more in the final phase. */
  async function consume(answerAt, controlAnswer) {
    let nowMs = 0
    const control = { invoke: async () => controlAnswer, close: vi.fn(async () => {}) }
    const keeping = { limitMs: 5_000, sinceRecoveryMs: () => nowMs, openControl: () => control }
    const kept = new KeptClient({ invoke: async () => answerAt(nowMs) }, keeping)
    const dequeue = () => kept.invoke({ f: 'dequeue', value: null }, 100)
    const answers = []
    for (; nowMs < 10_000; nowMs += 500) answers.push(await dequeue())
    nowMs = undefined
    return { state: kept.state, answers, final: await dequeue(), control }
  }

  it.each([MESSAGE, EMPTY, REFUSED])(
    'records the control’s answer %j, and closes it for the final reads',
    async (answer) => {
      const { state, answers, control } = await consume((nowMs) => (nowMs < 3_000 ? REFUSED : MESSAGE), answer)
      expect([state, answers[2]]).toMatchObject(['recovered', answer])
      expect(control.close).toHaveBeenCalled()
    },
  )

  it('is stuck if only the control gets messages, and cannot report the queue empty', async () => {
    expect(await consume(() => EMPTY, MESSAGE)).toMatchObject({ state: 'stuck', final: REFUSED })
  })

  it('is not blamed, and hides no loss, if the control finds the queue empty too', async () => {
    expect(await consume(() => EMPTY, EMPTY)).toMatchObject({ state: 'undecided', final: EMPTY })
  })
})

it.each([
  ['127.0.0.1', 'valid'],
  ['127.0.0.2', 'unknown'],
])('if the server at 127.0.0.1 comes back at %s, a kept TypeScript client is %s', async (address, verdict) => {
  const node = { name: 'n1', address: '127.0.0.1' }
  const run = { scenario: { keepsClients: true }, store: { path: (name) => name }, monotonicNs: () => 0 }
  const observer = new ClientObserver(run)
  const cluster = { addresses: () => [node], open: () => ({ invoke: async () => ({ type: 'ok' }) }) }
  const client = observer.observe(cluster).open('n1')
  node.address = address
  await client.invoke({ f: 'read', value: null }, 100)
  expect(observer.awaitsClients()).toBe(false)
  expect((await observer.finish()).conclude().results).toMatchObject([{ verdict }])
})

describe('a producer that works again, but owes the answer to an earlier send', () => {
  /** The first send is answered `answerMs` after the recovery, and all others at once. */
  async function judged(answerMs, scenario = { producers: ['mine'] }) {
    let nowMs = 0
    const first = Promise.withResolvers()
    const observer = new ClientObserver({
      scenario: { ...scenario, clientRecoveryMs: 5_000 },
      store: { path: (name) => name },
      monotonicNs: () => nowMs * 1e6,
    })
    const client = observer.keep('k0', { invoke: async ({ value }) => (value === 1 ? first.promise : { type: 'ok' }) })
    void client.invoke({ f: 'send', value: 1 }, 100)
    for (; observer.awaitsClients(); nowMs += 1_000) {
      if (nowMs >= answerMs) first.resolve({ type: 'info' })
      await client.invoke({ f: 'send', value: 2 }, 100)
      await new Promise(setImmediate)
      // A busy producer always has a new send under way.
      void client.invoke({ f: 'send', value: 3 }, 100)
    }
    return { ...(await observer.finish()).conclude().results[0], nowMs }
  }

  it('is unknown if the answer never comes', async () => {
    const doubts = [{ code: 'unanswered-sends', sentence: expect.stringMatching(/k0 .* 1 of .* 20 s/) }]
    expect(await judged(Infinity)).toMatchObject({
      verdict: 'unknown',
      doubts,
      stats: { k0: 'hanging' },
      nowMs: 20_000,
    })
  })

  it('is valid as soon as its own longer timeout has ended the send', async () => {
    expect(await judged(15_000)).toMatchObject({ verdict: 'valid', nowMs: 16_000 })
  })

  it('differs from another kept client, which may drop a request after its deadline', async () => {
    expect(await judged(Infinity, { keepsClients: true })).toMatchObject({ verdict: 'valid', nowMs: 1_000 })
  })
})
