import { afterEach, describe, expect, it, vi } from 'vitest'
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

  it('quotes the last real answer, and not the timeout of a probe that got only the rest of the time', async () => {
    let nowMs = 0
    const answers = async (_, deadlineMs) => {
      nowMs += 2_999
      throw new Error(deadlineMs === 1 ? 'no answer in 1 ms' : 'not the leader')
    }
    const options = { deadlineMs: 3_000, intervalMs: 0, nowMs: () => nowMs }
    await expect(awaitReady([NODES[0]], { answers, lastLines }, options)).rejects.toThrow('answer: not the leader')
  })

  it.each([
    [['not the leader', 'not the leader, ask n3', 'disk full'], 'n3'],
    [['status 400', 'status 500', 'status 400'], 'n2'],
  ])('of nodes that answer %j shows the answer and the log of %s', async (errors, node) => {
    const nodes = errors.map((error, i) => ({ name: `n${i + 1}`, error }))
    const questions = {
      answers: ({ error }) => Promise.reject(new Error(error)),
      lastLines: async ({ name }) => [`log of ${name}`],
    }
    await expect(awaitReady(nodes, questions, { deadlineMs: 100, intervalMs: 1 })).rejects.toMatchObject({
      facts: { node, answer: nodes.find(({ name }) => name === node).error, lines: [`log of ${node}`] },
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

  it.each([
    ['no leader', 'n1 is not ready: no leader'],
    ['connect ECONNREFUSED 198.18.0.11:5672', 'waiting for n1 to accept connections'],
    ['Connection to 198.18.0.11:9092 failed.', 'waiting for n1 to accept connections'],
  ])('reports the answer %j every few seconds as %j, and fails at once on a plugin error', async (error, text) => {
    const printed: string[] = []
    let now = 0
    let asked = 0
    const answer = async () => {
      now += 1_000
      if (++asked < 12) throw new Error(error)
      throw new PluginError('CLIENT_NOT_STARTED', 'no such command')
    }
    const waiting = awaitReady(
      [{ name: 'n1', address: 'a' }],
      { answers: answer, lastLines: async () => [] },
      { deadlineMs: 60_000, intervalMs: 0, nowMs: () => now, onProgress: (text) => printed.push(text) },
    )
    await expect(waiting).rejects.toThrow('no such command')
    expect(printed).toEqual(Array(2).fill(text))
  })
})

describe('a wait with a deadline of 60 s', () => {
  afterEach(() => void vi.unstubAllEnvs())

  /** Returns how the wait ends. n2 logs `line(second)` and answers at once, and n1 is silent and answers from `readyAtS` on. */
  async function waitWhileLogging(line: (second: number) => string, readyAtS: number, limitMs?: number) {
    let second = 0
    const questions = {
      answers: async ({ name }) => {
        if (name === 'n1' && ++second < readyAtS) throw new Error('still joining')
      },
      lastLines: async ({ name }) => (name === 'n2' ? [line(second)] : []),
    }
    return awaitReady(NODES, questions, {
      deadlineMs: 60_000,
      limitMs,
      intervalMs: 0,
      nowMs: () => second * 1_000,
    }).then(
      () => 'ready',
      (error) => `${error.code} after ${error.facts?.deadlineMs / 1_000} s`,
    )
  }
  const newStep = (second: number) => `starting ${'x'.repeat(Math.floor(second / 50) + 1)}`

  it.each([
    ['logs new steps', newStep, 'ready'],
    ['logs a growing share', (second) => `replayed ${Math.floor(second / 10)}% of the log`, 'ready'],
    ['logs "3 of 40"', (second) => `recovered ${Math.floor(second / 10)} of 40 queues`, 'ready'],
    [
      'retries in a loop',
      (second) => `12:00:${second} <0.${second}.0> election at term ${second}, id 9a${second}f`,
      'NOT_READY after 60 s',
    ],
    ['logs one new step after 30 s', (second) => (second < 30 ? 'booting' : 'joining'), 'NOT_READY after 90 s'],
  ])('for a node that needs 200 s, while another node %s', async (_, line, end) => {
    expect(await waitWhileLogging(line, 200)).toBe(end)
  })

  it('ends after ten minutes, even if the log still shows progress', async () => {
    expect(await waitWhileLogging(newStep, 700)).toBe('NOT_READY after 600 s')
  })

  it('follows the limit of the user, which also lengthens the time without progress', async () => {
    vi.stubEnv('ORDEAL_READY_LIMIT', '20m')
    expect(await waitWhileLogging(newStep, 700)).toBe('ready')
    expect(await waitWhileLogging(() => 'booting', 700)).toBe('NOT_READY after 120 s')
    vi.stubEnv('ORDEAL_READY_LIMIT', '20s')
    expect(await waitWhileLogging(newStep, 700)).toBe('NOT_READY after 20 s')
  })

  it('keeps a fixed limit that the caller gives', async () => {
    expect(await waitWhileLogging(newStep, 200, 60_000)).toBe('NOT_READY after 60 s')
  })

  it('refuses a limit that is not a time', async () => {
    vi.stubEnv('ORDEAL_READY_LIMIT', 'long')
    expect(await waitWhileLogging(newStep, 1)).toMatch(/^BAD_OPTION/)
  })
})

it('a readiness probe gets whole milliseconds, which AbortSignal.timeout needs, and more of them in a long wait', async () => {
  const deadlines = []
  const answers = async (_, deadlineMs) => {
    if (deadlines.push(deadlineMs) < 3) throw new Error('not yet')
  }
  const options = { deadlineMs: 60_000, intervalMs: 0, nowMs: () => deadlines.length * 21_234.5 }
  await awaitReady(NODES.slice(0, 1), { answers, lastLines }, options)
  expect(deadlines).toEqual([2_000, 2_124, 4_247])
})

it('a system that asks for more time than the default limit gets it', async () => {
  let minutes = 0
  const answers = async () => {
    if (++minutes < 14) throw new Error('not yet')
  }
  const options = { deadlineMs: 900_000, intervalMs: 0, nowMs: () => minutes * 60_000 }
  await expect(awaitReady(NODES.slice(0, 1), { answers, lastLines }, options)).resolves.toBeUndefined()
})
