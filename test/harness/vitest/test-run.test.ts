import { setTimeout as sleep } from 'node:timers/promises'
import { expect, it } from 'vitest'
import { runInTest } from '../../../harness/vitest/test-run.ts'

it('the time of a test begins once it has its images', async ({ signal, onTestFinished }) => {
  const work = {
    timeoutMs: 20,
    getImages: () => sleep(100),
    run: async (observer: { signal?: AbortSignal }) => observer.signal?.aborted,
  }
  expect(await runInTest({ signal, onTestFinished }, work)).toBe(false)
})

it('a run that outlasts the time of its test fails the test and is aborted', async ({ signal, onTestFinished }) => {
  let ofRun: AbortSignal | undefined
  const run = (observer: { signal?: AbortSignal }) => {
    ofRun = observer.signal
    return sleep(50_000, undefined, { signal: ofRun })
  }
  const running = runInTest({ signal, onTestFinished }, { timeoutMs: 20, getImages: async () => {}, run })
  await expect(running).rejects.toThrow('Test timed out in 20ms.')
  expect(ofRun?.aborted).toBe(true)
})
