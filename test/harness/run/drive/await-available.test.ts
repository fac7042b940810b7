/** These tests wait for a cluster to become available, with a fake clock that advances only during sleeps. */
import { expect, it } from 'vitest'
import { awaitAvailable } from '../../../../harness/run/drive/await-available.ts'

/** The first `hangsFor` polls report a stuck node. */
function waited(hangsFor: number) {
  let nowNs = 1e9
  let questions = 0
  const stuck = async () => (questions++ < hangsFor ? [{ node: 'n2', reason: 'hangs' }] : [])
  const sleep = async (timeMs: number) => {
    nowNs += timeMs * 1e6
  }
  return awaitAvailable({ withinMs: 1_000, stuck }, () => nowNs, sleep)
}

it('waiting for availability ends as soon as no node is stuck', async () => {
  expect(await waited(0)).toEqual({ withinMs: 1_000, askedNs: 1e9, nowNs: 1e9, stuck: [] })
  expect(await waited(3)).toMatchObject({ nowNs: 1.75e9, stuck: [] })
})

it('waiting for availability ends at the time limit, and reports the stuck nodes', async () => {
  expect(await waited(99)).toMatchObject({ nowNs: 2e9, stuck: [{ node: 'n2', reason: 'hangs' }] })
})

it('a stuck node gets more than the recovery time while its log shows progress', async () => {
  let nowMs = 0
  const recovery = {
    withinMs: 1_000,
    stuck: async () => [{ node: 'n1', reason: 'booting' }],
    patience: () => ({ leftMs: async () => 5_000 - nowMs }),
  }
  const { nowNs } = await awaitAvailable(
    recovery,
    () => nowMs * 1e6,
    async (ms) => (nowMs += ms),
  )
  expect(nowNs).toBe(5e9)
})

it("the user's limit replaces the system's, and progress in the logs does not extend it", async () => {
  let nowMs = 0
  const patience = () => ({ leftMs: async () => 9_000 - nowMs })
  const recovery = { withinMs: 1_000, stuck: async () => [{ node: 'n1', reason: 'silent' }], patience }
  const standing = await awaitAvailable(
    recovery,
    () => nowMs * 1e6,
    async (ms) => (nowMs += ms),
    3_000,
  )
  expect(standing).toMatchObject({ withinMs: 3_000, nowNs: 3e9 })
})
