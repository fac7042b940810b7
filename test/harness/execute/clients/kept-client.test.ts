import { describe, expect, it } from 'vitest'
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
