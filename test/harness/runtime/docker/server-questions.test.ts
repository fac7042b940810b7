import { Readable } from 'node:stream'
import type Docker from 'dockerode'
import { expect, it, onTestFinished, vi } from 'vitest'
import { serverQuestions, withSignsOfRecovery } from '../../../../harness/runtime/docker/server-questions.ts'

it('a node without clients is ready when its container runs', async () => {
  let Running = false
  const server = { inspect: async () => ({ State: { Running } }) } as unknown as Docker.Container
  const node = { name: 'n1', address: '127.0.0.1', clients: false } as const
  const { answers } = serverQuestions({ ready: async () => {} }, [{ ...node, server }], 'may be dead')
  await expect(answers(node, 10)).rejects.toThrow('its container does not run')
  Running = true
  await expect(answers(node, 10)).resolves.toBeUndefined()
})

it.each([
  [2, 'no', 'node n1 ended with exit code 2 while recovering\n  panic: no space'],
  [2, 'always', undefined],
  [137, 'no', undefined],
  [0, 'no', undefined],
])(
  'a recovering node with exit code %i and the restart policy %s gives the error %j',
  async (ExitCode, Name, message) => {
    const line = Buffer.from('\x1b[31mpanic: no space\x1b[0m\n')
    const log = Buffer.concat([Buffer.from([1, 0, 0, 0, 0, 0, 0, line.length]), line])
    const server = {
      inspect: async () => ({ State: { Running: false, ExitCode }, HostConfig: { RestartPolicy: { Name } } }),
      modem: { dial: (_, done) => done(null, Readable.from([log])) },
    } as unknown as Docker.Container
    const node = { name: 'n1', address: '127.0.0.1' }
    const { checkAlive } = serverQuestions({ ready: async () => {} }, [{ ...node, server }], 'may be dead')
    expect(await checkAlive?.(node).catch((error) => error.message)).toBe(message)
  },
)

it.each([
  ['still starts', () => Promise.reject(new Error('refused')), 60_000],
  ['is ready already', async () => {}, 40_000],
])('new log lines of a node that %s leave a wait for recovery the right time', async (_, ready, leftMs) => {
  vi.useFakeTimers({ toFake: ['performance'] })
  onTestFinished(() => void vi.useRealTimers())
  const lines = ['loading the log\n', 'building the index\n'].map((text) => Buffer.from(text))
  const frame = (line) => Buffer.concat([Buffer.from([1, 0, 0, 0, 0, 0, 0, line.length]), line])
  const server = { modem: { dial: (_, done) => done(null, Readable.from([frame(lines.shift())])) } }
  const nodes = [{ name: 'n1', address: '127.0.0.1', server }]
  const wait = withSignsOfRecovery({ recovery: { withinMs: 60_000 } }, { ready }, nodes).recovery.patience()
  vi.advanceTimersByTime(10_000)
  await wait.leftMs()
  vi.advanceTimersByTime(10_000)
  expect(await wait.leftMs()).toBe(leftMs)
})
