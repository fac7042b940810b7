import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { Kubectl } from '../../../../harness/cli/kubernetes/kubectl.ts'
import { runInPod } from '../../../../harness/cli/kubernetes/pod-session.ts'
import { Pods } from '../../../../harness/cli/kubernetes/pods.ts'
import { temporaryFolder } from '../../../support/ordeal-command.ts'
import { fakeCluster } from './fake-cluster.ts'

// No sleep ends until the test lets time pass, and then all end at once.
const time = vi.hoisted(() => ({ passing: Promise.withResolvers() }))
vi.mock('../../../../harness/contracts/until.ts', () => ({
  sleep: () => time.passing.promise,
  async until({ signal }, look) {
    for (; ; await time.passing.promise) {
      signal?.throwIfAborted()
      const value = await look()
      if (value) return value
    }
  },
}))
afterEach(() => vi.unstubAllEnvs())

const { signal } = new AbortController()

function kubectlWith(mishaps) {
  time.passing = Promise.withResolvers()
  for (const [name, value] of Object.entries(fakeCluster(mishaps).env)) vi.stubEnv(name, value)
  return new Kubectl({})
}

async function session(answers, directory) {
  const entries = []
  const listeners = {
    onEntry: (entry) => entries.push(entry),
    onProgress() {},
    onUnfinished() {},
    onMessage: () => time.passing.resolve(),
  }
  const parts = { kubectl: kubectlWith({ answers }), archive: Buffer.of(), signal, ...listeners }
  const { message } = await runInPod({ name: 'p', node: 'node1' }, { directory }, parts).catch((error) => error)
  return { message, entries }
}

describe('a pod', { timeout: 60_000 }, () => {
  it('is lost when it falls silent, and a verdict whose files were on their way stays', async () => {
    const [first, second] = [1, 2].map((seed) => ({ entry: { seed, status: 'failed', folder: 'run' } }))
    expect(await session([first, second, { filesSent: true }, { message: 'last' }], temporaryFolder())).toEqual({
      message: 'the pod on node1 was silent for 15 s',
      entries: [first.entry, { seed: 2, status: 'failed' }],
    })
  })

  it('cannot write outside the folder of its shard', async () => {
    const folder = temporaryFolder()
    expect((await session([{ file: '../shard-other' }], join(folder, 'shard'))).message).toContain('outside its folder')
    expect(existsSync(join(folder, 'shard-other'))).toBe(false)
  })

  it('is given up with its lease', async () => {
    const pods = new Pods(kubectlWith({ patch: 'Error from server (NotFound): no such Job' }), {})
    await expect(pods.renewLease(signal)).rejects.toThrow('the suite could not keep its pods')
  })
})
