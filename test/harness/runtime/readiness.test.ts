import { describe, expect, it } from 'vitest'
import { EnvironmentError, PluginError } from '../../../harness/core/errors.ts'
import { awaitReady } from '../../../harness/runtime/readiness.ts'

const NODES = ['n1', 'n2'].map((name, i) => ({ name, address: `198.19.0.1${i + 1}` }))
const lastLines = () => Promise.resolve(['listening', 'no leader'])

describe('waiting for readiness', () => {
  it('probes each node repeatedly until it answers', async () => {
    const asked = new Map<string, number>()
    const answers = async ({ name }: { name: string }): Promise<void> => {
      asked.set(name, (asked.get(name) ?? 0) + 1)
      if (name === 'n2' && asked.get(name) !== 3) throw new Error('not yet')
    }
    await awaitReady(NODES, { answers, lastLines }, { deadlineMs: 60_000, intervalMs: 0 })
    expect([...asked]).toEqual([
      ['n1', 1],
      ['n2', 3],
    ])
  })

  it('reports after the deadline which node did not answer, with its last error and log lines', async () => {
    let nowMs = 0
    const answers = async ({ name }: { name: string }): Promise<void> => {
      nowMs += 400
      if (name === 'n2') throw new Error('no leader')
    }
    const options = { deadlineMs: 1_000, intervalMs: 0, nowMs: () => nowMs }
    await expect(awaitReady(NODES, { answers, lastLines }, options)).rejects.toMatchObject({
      code: 'NOT_READY',
      message: 'node n2 was not ready within 1000 ms (its last answer: no leader)\n  listening\n  no leader',
      facts: { node: 'n2' },
    })
  })

  it('abandons a probe that hangs', async () => {
    const answers = () => new Promise<void>(() => {})
    await expect(awaitReady(NODES, { answers, lastLines }, { deadlineMs: 30, intervalMs: 0 })).rejects.toMatchObject({
      code: 'NOT_READY',
    })
  })

  it('fails as soon as a node has died, without waiting for the deadline', async () => {
    const died = new EnvironmentError('NODE_DIED', 'n1 ended')
    const answers = () => Promise.reject(new Error('refused'))
    const checkAlive = async ({ name }: { name: string }): Promise<void> => {
      if (name === 'n1') throw died
    }
    const options = { deadlineMs: 3_600_000, intervalMs: 0 }
    await expect(awaitReady(NODES, { answers, checkAlive, lastLines }, options)).rejects.toBe(died)
  })

  it('ends when it is aborted', async () => {
    const abort = new AbortController()
    const answers = async (): Promise<void> => {
      abort.abort(new Error('enough'))
      throw new Error('not yet')
    }
    const options = { deadlineMs: 3_600_000, intervalMs: 0, signal: abort.signal }
    await expect(awaitReady(NODES, { answers, lastLines }, options)).rejects.toThrow('enough')
  })

  it('logs the last error every few seconds, and fails at once on a plugin error', async () => {
    const printed: string[] = []
    let now = 0
    let asked = 0
    const answer = async () => {
      now += 1_000
      if (++asked < 12) throw new Error('connection refused')
      throw new PluginError('CLIENT_NOT_STARTED', 'no such command')
    }
    const waiting = awaitReady(
      [{ name: 'n1', address: 'a' }],
      { answers: answer, lastLines: async () => [] },
      { deadlineMs: 60_000, intervalMs: 0, nowMs: () => now, onProgress: (text) => printed.push(text) },
    )
    await expect(waiting).rejects.toThrow('no such command')
    expect(printed).toEqual(Array(2).fill('n1 is not ready: connection refused'))
  })
})
