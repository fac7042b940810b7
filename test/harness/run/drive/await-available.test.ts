/** These tests wait for a cluster to become available, with a fake clock that skips every wait. */
import { afterEach, expect, it, vi } from 'vitest'
import { awaitAvailable } from '../../../../harness/run/drive/await-available.ts'

afterEach(() => vi.useRealTimers())

/** The first `hangsFor` polls report a stuck node, whose log shows progress until `progressMs`. */
async function waited(hangsFor: number, progressMs = 0, givenMs?: number, crashMs = Infinity) {
  vi.useFakeTimers({ now: 0, toFake: ['setTimeout', 'clearTimeout', 'Date'] })
  let questions = 0
  const stuck = async () => (questions++ < hangsFor ? [{ node: 'n2', reason: 'hangs' }] : [])
  const patience = () => ({ leftMs: async () => progressMs - Date.now() })
  const cluster = { recovery: { withinMs: 1_000, stuck, patience }, hasCrashed: async () => Date.now() >= crashMs }
  const waiting = awaitAvailable(cluster, () => 1e9 + Date.now() * 1e6, givenMs)
  await vi.runAllTimersAsync()
  return waiting
}

it('waiting for availability ends as soon as no node is stuck', async () => {
  expect(await waited(0)).toEqual({ withinMs: 1_000, askedNs: 1e9, nowNs: 1e9, stuck: [] })
  expect(await waited(3)).toMatchObject({ nowNs: 1.75e9, stuck: [] })
})

it('waiting for availability ends at the time limit, and reports the stuck nodes', async () => {
  expect(await waited(99)).toMatchObject({ nowNs: 2e9, stuck: [{ node: 'n2', reason: 'hangs' }] })
})

it('a stuck node gets more than the recovery time while its log shows progress', async () => {
  expect(await waited(99, 5_000)).toMatchObject({ nowNs: 6e9 })
})

it("the user's limit replaces the system's, and progress in the logs does not extend it", async () => {
  expect(await waited(99, 9_000, 3_000)).toMatchObject({ withinMs: 3_000, nowNs: 4e9 })
})

it('waiting for availability ends when a stuck node has crashed, even if the logs show progress', async () => {
  expect(await waited(99, 9_000, undefined, 500)).toMatchObject({ nowNs: 1.5e9, crashed: [{ node: 'n2' }] })
})
