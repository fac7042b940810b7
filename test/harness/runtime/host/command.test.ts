import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { runCommand } from '../../../../harness/runtime/host/command.ts'
import { haveEnded } from '../../../../harness/runtime/host/process-tree.ts'
import { runUserCommand } from '../../../../harness/runtime/servers/user-command.ts'
import { temporaryFolder } from '../../../support/ordeal-command.ts'
import { LINUX, needs } from '../../../support/prerequisites.ts'
import { eventually, hangingTree, pidIn } from './hanging-tree.ts'

const shell = (script, options) => runCommand(['sh', '-c', script], options)

afterEach(() => vi.useRealTimers())

describe('a command', { ...needs(LINUX), timeout: 30_000 }, () => {
  it('gets its input, folder and variables, and its output is returned byte for byte', async () => {
    const folder = temporaryFolder()
    const input = Buffer.alloc(1_000_000, Buffer.of(0, 255, 10))
    const variables = { ADDED: 'yes', HOME: undefined }
    const ended = await shell('cat; echo "$PWD $ADDED [$HOME]" >&2', { input, folder, variables })
    expect(ended).toMatchObject({ failure: undefined, stderr: `${folder} yes []\n` })
    expect(ended.stdout.equals(input)).toBe(true)
  })

  it('gets all of a stream that already flows, as one does whose bytes are counted', async () => {
    const input = Readable.from(['a', 'b', 'c'], { objectMode: false }).on('data', () => {})
    const running = shell('cat', { input })
    expect(input.isPaused()).toBe(true) // Loading execa can take any time.
    expect(String((await running).stdout)).toBe('abc')
  })

  it('need not read its input', async () => {
    expect((await shell('true', { input: Buffer.alloc(1_000_000) })).failure).toBeUndefined()
  })

  it('whose output is an answer is not over before its background jobs have printed', async () => {
    const { stdout, failure } = await shell('(sleep 1.2; echo late) & echo early', { needsAllOutput: true })
    expect([String(stdout), failure]).toEqual(['early\nlate\n', undefined])
  })

  it('whose output is an answer fails if a background job keeps it open beyond the limit', async () => {
    const { failure } = await shell('sleep 2 & echo early', { needsAllOutput: true, withinMs: 200 })
    expect(failure).toBe('did not end within 0.2 s')
  })

  it('gives its children the time of grace too', async () => {
    const folder = temporaryFolder()
    const stopping = new AbortController()
    const child = 'trap "sleep 0.2; touch cleaned; exit" TERM; echo ready; while :; do sleep 0.01; done'
    const options = { folder, signal: stopping.signal, graceMs: 20_000, onLine: () => stopping.abort('stop') }
    await expect(shell(`sh -c '${child}'; true`, options)).rejects.toBe('stop')
    expect(existsSync(join(folder, 'cleaned'))).toBe(true)
  })

  it('says how it failed', async () => {
    expect((await shell('exit 3')).failure).toBe('ended with exit code 3')
    expect((await shell('kill -TERM $$')).failure).toBe('ended with SIGTERM')
    expect((await runCommand(['no-such-program'])).failure).toMatch(/^could not be started: .*ENOENT/)
  })

  it('passes on the lines of both streams, and an unfinished last one', async () => {
    const lines = []
    await shell('echo a; echo b >&2; printf c', { onLine: (line) => lines.push(line) })
    expect(lines.sort()).toEqual(['a', 'b', 'c'])
  })

  it('is ended when it prints more than the limit', async () => {
    const { failure } = await shell('cat /dev/zero')
    expect(failure).toBe('printed more than the limit of 256 MiB')
  })

  it('is ended with its whole tree at an abort, and rejects with the reason', async () => {
    const tree = hangingTree()
    const stopping = new AbortController()
    const running = shell(tree.script, { signal: stopping.signal })
    const pids = await tree.pids()
    stopping.abort(new Error('no longer wanted'))
    await expect(running).rejects.toThrow('no longer wanted')
    await eventually(() => haveEnded(pids))
  })

  it('is not started after an abort', async () => {
    const folder = temporaryFolder()
    await expect(shell('touch ran', { folder, signal: AbortSignal.abort('too late') })).rejects.toBe('too late')
    expect(existsSync(join(folder, 'ran'))).toBe(false)
  })

  it('may clean up first if it has a time of grace', async () => {
    const folder = temporaryFolder()
    const stopping = new AbortController()
    const options = { folder, signal: stopping.signal, graceMs: 20_000, onLine: () => stopping.abort('stop') }
    const script = 'trap "touch cleaned; exit" TERM; echo ready; while :; do sleep 0.01; done'
    await expect(shell(script, options)).rejects.toBe('stop')
    expect(existsSync(join(folder, 'cleaned'))).toBe(true)
  })

  it('does not wait for a process that it left running, which can still write to the pipe', async () => {
    const folder = temporaryFolder()
    const server = 'until [ -e go ] || [ ! -e pid ]; do sleep 0.01; done; echo late && touch wrote'
    const ended = await shell(`touch pid; (${server}) & echo $! > pid; echo started`, { folder })
    expect([ended.failure, ended.output()]).toEqual([undefined, 'started\n'])
    expect(haveEnded([await pidIn(join(folder, 'pid'))])).toBe(false)
    writeFileSync(join(folder, 'go'), '')
    await eventually(() => existsSync(join(folder, 'wrote')))
  })
})

describe('a command of --before, --kill or --start', { ...needs(LINUX), timeout: 30_000 }, () => {
  it('is ended with its whole tree after a minute, and the error names that limit', async () => {
    const tree = hangingTree()
    const log = join(temporaryFolder(), 'log')
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
    const running = runUserCommand({ option: '--before', command: `echo emptying; ${tree.script}`, log })
    const pids = await tree.pids()
    vi.advanceTimersByTime(60_000)
    await expect(running).rejects.toMatchObject({
      code: 'COMMAND_FAILED',
      message: expect.stringMatching(/^--before '.*' did not end within 60 s$/),
    })
    expect(readFileSync(log, 'utf8')).toBe('emptying\n')
    await eventually(() => haveEnded(pids))
  })
})
