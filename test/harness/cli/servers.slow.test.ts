/** `ordeal run --servers` tests servers that are local processes, which the user's commands kill and start. */
import { execFileSync } from 'node:child_process'
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import type { RunRecord } from '../../../harness/core/results/record.ts'
import { ordeal, ordealHere, temporaryFolder } from '../../support/ordeal-command.ts'

const HERE = join(import.meta.dirname, '../runtime/servers')

function freePort(): Promise<number> {
  return new Promise((resolve) => {
    const server = createServer().listen(0, '127.0.0.1', () => {
      const { port } = server.address() as { readonly port: number }
      server.close(() => resolve(port))
    })
  })
}

/** Starts a store, and returns the arguments for a run against it. With `FILE=...` the store persists its data. */
async function store(environment: string) {
  const [folder, port] = [temporaryFolder(), await freePort()]
  // The pid file lies outside the test's folder, which is removed before the server is stopped.
  const pid = join(mkdtempSync(join(tmpdir(), 'ordeal-test-')), 'pid')
  const start = `PORT=${port} ${environment.replace('FOLDER', folder)} '${process.execPath}' ${HERE}/store.mjs & echo $! > ${pid}`
  const kill = `kill -9 $(cat ${pid})`
  execFileSync('sh', ['-c', start], { stdio: 'ignore' })
  onTestFinished(() => {
    execFileSync('sh', ['-c', kill], { stdio: 'ignore' })
    rmSync(dirname(pid), { recursive: true })
  })
  const client = `'${process.execPath}' ${HERE}/client.mjs`
  const args = ['run', '--servers', `127.0.0.1:${port}`, '--client', client, '--kill', kill, '--start', start]
  const isRunning = () => fetch(`http://127.0.0.1:${port}/x`).then(() => true)
  return { folder, args: [...args, '--out', folder, '--time', '6s', '--rate', '100', '--seed', '1'], isRunning }
}

const recordIn = (out: string) => JSON.parse(readFileSync(join(out, 'latest', 'record.json'), 'utf8')) as RunRecord

describe('ordeal run --servers', () => {
  it('finds the writes that a killed server lost, and leaves the server running', async () => {
    const { folder, args, isRunning } = await store('')
    const before = `echo emptied > ${folder}/before`
    const { exitCode, stdout, stderr } = await ordeal([...args, '--nemesis', 'kill,pause', '--before', before])
    expect(exitCode, stdout + stderr).toBe(1)
    const { faults, versions, leftOut } = recordIn(folder)
    expect(faults.filter(({ phases }) => phases.verified !== undefined)).not.toEqual([])
    expect(leftOut).toContain('pause: no command does that to a server outside containers')
    expect(versions['servers']).toMatch(/^n1 127\.0\.0\.1:\d+$/)
    expect(readFileSync(join(folder, 'before'), 'utf8')).toBe('emptied\n')
    expect(await isRunning()).toBe(true)
  })

  it('finds no violation if the server persists each write before it answers', async () => {
    const { args } = await store('FILE=FOLDER/data')
    // No --nemesis is given, so the run kills the server, which is the only possible fault here.
    const { exitCode, stdout, stderr } = await ordeal(args)
    expect(exitCode, stdout + stderr).toBe(0)
    expect(stderr).toMatch(/^client {5}checked: 4 answers are as documented/m)
  })

  it('stores no secrets from its commands, and asks for them when the run is repeated', async () => {
    const { folder, args } = await store('')
    const withPassword = args.map((arg) =>
      arg.endsWith('client.mjs') ? `PASSWORD=hunter22; [ \${#PASSWORD} = 8 ] && exec ${arg}` : arg,
    )
    const before = ['--before', `echo open-sesame | tee ${folder}/before`]
    const env = { STORE_TOKEN: 'open-sesame' }
    const ran = await ordeal([...withPassword, ...before, '--nemesis', 'none', '--time', '2s'], { env })
    expect(ran.exitCode, ran.stdout + ran.stderr).toBe(0)
    expect(readFileSync(join(folder, 'before'), 'utf8')).toBe('open-sesame\n')
    const run = join(folder, 'latest')
    const files = readdirSync(run, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile())
    const texts = files.map(({ parentPath, name }) => readFileSync(join(parentPath, name), 'utf8'))
    expect([ran.stdout, ran.stderr, ...texts].join().match(/.{0,40}(hunter22|open-sesame)/g)).toBeNull()

    const again = ['run', run, '--out', folder]
    expect(await ordeal(again, { env })).toMatchObject({
      exitCode: 2,
      stderr: expect.stringContaining('ORDEAL_SECRET_1'),
    })
    expect(await ordeal(again, { env: { ...env, ORDEAL_SECRET_1: 'hunter22' } })).toMatchObject({ exitCode: 0 })
  })

  it('runs transactions twice on one server, each time on fresh keys', async () => {
    const { args } = await store('')
    const more = '--workload append --set check=strict-serializable --nemesis none --concurrency 2 --time 1s'.split(' ')
    for (const run of ['first', 'second']) {
      const { exitCode, stdout, stderr } = await ordealHere([...args, ...more])
      expect(exitCode, run + stdout + stderr).toBe(0)
      expect(stderr).toMatch(/^client {5}checked/m)
    }
  })

  it('refuses to limit the servers', async () => {
    const { args } = await store('')
    const { exitCode, stderr } = await ordealHere([...args, ...'--node-memory 1g --nemesis none --time 1s'.split(' ')])
    expect([exitCode, stderr]).toEqual([2, expect.stringContaining('--node-memory does not apply')])
  })

  it('reports at once that the client command does not exist', async () => {
    const { args } = await store('')
    const wrong = args.map((arg) => (arg.endsWith('client.mjs') ? 'no-such-client' : arg))
    const { exitCode, stderr } = await ordeal(wrong)
    expect([exitCode, stderr]).toEqual([4, expect.stringContaining('CLIENT_NOT_STARTED')])
  })

  it.each([
    [['--servers', 'localhost'], '--servers localhost: expected host:port'],
    [['--servers', 'localhost:1', '--system', 'postgres'], '--system'],
    [['--servers', 'localhost:1', '--port', '1'], 'leave out --port'],
    [['--servers', 'localhost:1', '--kill', 'x'], '--kill and --start go together'],
    [['--servers', 'localhost:1', '--others', 'w-1'], '--others names containers'],
    [['--attach', 'a', '--servers', 'localhost:1'], 'give only one of --attach and --servers'],
    [[], '--client needs a running cluster'],
  ])('refuses %j before anything starts', async (args, message) => {
    const { exitCode, stderr } = await ordealHere(['run', '--client', 'cat', ...args])
    expect([exitCode, stderr]).toEqual([2, expect.stringContaining(message)])
  })
})
