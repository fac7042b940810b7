import { PassThrough, Readable } from 'node:stream'
import { expect, it } from 'vitest'
import { limitsInForce } from '../../../../harness/core/node-limits.ts'
import { isRefusal, LimitWatch, limitsThatEnded } from '../../../../harness/runtime/docker/limit-watch.ts'

const WAIT = { timeout: 5_000 }

function frameOf(text) {
  const line = Buffer.from(`2026-01-01T00:00:00.000000000Z ${text}\n`)
  return Buffer.concat([Buffer.from([1, 0, 0, 0, 0, 0, 0, line.length]), line])
}

/** Watches a mock engine that sends the events one second apart. Each event is an action and a node's name. */
async function watching(events, { log = [], inspect = async () => ({ HostConfig: { Memory: 2 ** 30 } }) } = {}) {
  const stream = new PassThrough()
  const dial = ({ options: { tail = log.length } }, answer) =>
    answer(null, Readable.from(log.slice(Math.max(0, log.length - tail)).map(frameOf)))
  const docker = {
    modem: { dial },
    getEvents: async () => stream,
    getContainer: (id) => ({ id, inspect, modem: { dial } }),
  }
  const servers = new Map(events.map(([, name]) => [name, name]))
  const watch = await LimitWatch.begin(docker, {
    ...limitsInForce({ logBytes: 2 ** 20, processes: 5 }),
    run: 'run',
    servers,
  })
  for (const [time, [Action, name]] of events.entries())
    stream.write(`${JSON.stringify({ Action, time, Actor: { ID: name, Attributes: { name } } })}\n`)
  stream.end()
  return watch
}

it('the log limit counts a burst that a server printed before ordeal began to follow it', async () => {
  const watch = await watching([['start', 'n1']], { log: Array(10_000).fill('x'.repeat(99)) })
  await expect.poll(() => watch.signal.reason?.code, WAIT).toBe('NODE_LOG_FULL')
  expect(watch.ofCluster.loggedBytes()[0]).toBeGreaterThanOrEqual(2 ** 20)
})

it('two out-of-memory events are not reported as two kills', async () => {
  const watch = await watching(['n1', 'n1', 'n2'].map((node) => ['oom', node]))
  await expect.poll(() => watch.reached(), WAIT).toHaveLength(2)
  expect(watch.reached()[0]).toBe(
    'the kernel killed a process of n1 for want of memory (it may have 1g, and --node-memory allows more), first at 1970-01-01T00:00:00.000Z',
  )
})

it('a kill is not blamed on the machine if the container’s memory limit is unknown', async () => {
  const watch = await watching([['oom', 'n1']], { inspect: () => Promise.reject(new Error('no such container')) })
  await expect
    .poll(() => watch.reached(), WAIT)
    .toEqual(['the kernel killed a process of n1 for want of memory, first at 1970-01-01T00:00:00.000Z'])
})

it('two log lines about one refused thread are not reported as two refusals', async () => {
  const log = [
    'Failed to start thread - pthread_create failed (EAGAIN)',
    'OutOfMemoryError: unable to create native thread',
  ]
  const watch = await watching([['start', 'n1']], { log })
  await expect
    .poll(() => watch.reached(), WAIT)
    .toEqual([
      'n1 was refused a process or thread (it may have 5, and --node-processes allows more), first at 2026-01-01T00:00:00.000Z',
    ])
})

it.each([
  [
    'is blamed if the engine saw memory run out',
    true,
    137,
    2 ** 30,
    [/^the kernel killed .*--node-memory/, /--compose/],
  ],
  [
    'is suspected if the server was killed for no known reason',
    false,
    137,
    2 ** 30,
    [/^n1 may have .*1g.*--node-memory/, /--compose/],
  ],
  ['is not mentioned if the server exited by itself', false, 1, 2 ** 30, []],
  ['is not mentioned if there is none', false, 137, 0, []],
])('the memory limit of a dead server %s', (_, OOMKilled, ExitCode, Memory, patterns) => {
  const hints = limitsThatEnded('n1', { State: { OOMKilled, ExitCode }, HostConfig: { Memory } }, [])
  expect(hints).toEqual(patterns.map((pattern) => expect.stringMatching(pattern)))
})

// These lines were printed in containers whose process limit was too low.
it.each([
  ['a shell', 'bash: fork: retry: Resource temporarily unavailable'],
  ['Perl', 'fork: Resource temporarily unavailable'],
])('the fork error of %s is recognised as hitting the process limit', (_what, line) =>
  expect(isRefusal(line)).toBe(true),
)

it.each(['read tcp: resource temporarily unavailable', 'started 4 threads', 'processed EAGAINST'])(
  'the log line %j is not mistaken for hitting the process limit',
  (line) => expect(isRefusal(line)).toBe(false),
)
