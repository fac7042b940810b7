/** Tests systems defined with `local: true`, whose nodes are processes on this machine. */
import { spawn } from 'node:child_process'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import type { RunRecord } from '../../../harness/core/results/record.ts'
import { lookAt } from '../../../harness/runtime/host/process-identity.ts'
import { ordeal, SHIM, temporaryFolder } from '../../support/ordeal-command.ts'
import { LINUX, needs, ROOT_USER } from '../../support/prerequisites.ts'

const HERE = join(import.meta.dirname, '../runtime/servers')
/** Like PostgreSQL, this server starts a child process in a session of its own. */
const SERVER = `[ -s started ] && export READ_ONLY=$READ_ONLY_AFTER_KILL
setsid sleep 300 & echo $$ $! $FOLDER >> started; echo hello; exec '${process.execPath}' ${HERE}/store.mjs`
const RUN = ['run', '--system', './local.mjs', '--rate', '50', '--concurrency', '1', '--seed', '1']

function project(fields = '', environment = "FILE: folder + '/data'") {
  const cwd = temporaryFolder()
  writeFileSync(
    join(cwd, 'local.mjs'),
    `import { commandClient, defineSystem } from 'ordeal'
export default defineSystem({
  name: 'store', local: true, nodes: { min: 1, max: 1 }, functions: ['read', 'write'],
  start: (_, { port, folder }) => ({
    command: ['sh', '-c', ${JSON.stringify(SERVER)}],
    environment: { PORT: String(port), FOLDER: folder, ${environment} },
  }),
  client: commandClient([process.execPath, '${HERE}/client.mjs']),
  ${fields}
})`,
  )
  const read = (file: string) => (existsSync(join(cwd, file)) ? readFileSync(join(cwd, file), 'utf8') : '')
  const isThere = (word: string) => (/^\d+$/.test(word) ? lookAt(Number(word)) !== 'none' : existsSync(word))
  return {
    cwd,
    read,
    run: (...args: string[]) => ordeal([...RUN, ...args], { cwd, env: { DOCKER_HOST: `unix://${cwd}/no-engine` } }),
    record: () => JSON.parse(read('runs/latest/record.json')) as RunRecord,
    /** Returns the server's processes and folders that still exist. */
    left: () => read('started').split(/\s/).filter(isThere),
  }
}

describe('a system of local processes', needs(LINUX), () => {
  it.each(['kill', 'pause'])(
    'keeps its data under the fault %s, needs no container engine, and leaves no process or folder behind',
    async (family) => {
      const { run, record, read, left } = project()
      const { exitCode, stdout, stderr } = await run('--nemesis', family, '--time', '5s')
      expect(exitCode, stdout + stderr).toBe(0)
      expect(stderr).toMatch(/^client +(checked|doubtful)/m)
      expect(record().faults.filter(({ phases }) => phases.verified !== undefined)).not.toEqual([])
      expect(read('runs/latest/nodes/n1/server.log')).toMatch(
        family === 'kill' ? /^\S+Z hello\n\S+Z hello\n/ : /^\S+Z hello\n$/,
      )
      expect(left()).toEqual([])
    },
  )

  it('gets kill faults by default, and the run is invalid if it loses data that it held only in memory', async () => {
    // The restarted server is read-only, so no later write hides the loss.
    const { run, record } = project('', "READ_ONLY_AFTER_KILL: 'yes'")
    const { exitCode, stdout, stderr } = await run('--time', '20s', '--recovery-time', '5s')
    expect([exitCode, record().scenario.nemeses], stdout + stderr).toEqual([1, [{ family: 'kill' }]])
    expect(stdout).not.toContain('simulator')
    expect(stdout).toMatch(/n1 at \d+\.\d+ s.*:\s+> hello/)
  })

  it('limits a fault to the nodes of a role, and reports that it cannot have partitions', async () => {
    const { run, record } = project(
      'nodes: undefined, roles: { store: { nodes: 1 }, worker: { nodes: 1, clients: false } }',
    )
    const { exitCode, stdout, stderr } = await run('--nemesis', 'kill:worker,partition', '--time', '5s')
    expect(exitCode, stdout + stderr).toBe(5)
    expect(record().leftOut).toContain('partition: local processes do not support cutting links')
    expect(new Set(record().faults.flatMap(({ nodes }) => nodes))).toEqual(new Set(['n2']))
  })

  it.each(['SIGKILL', 'SIGINT'] as const)(
    'has its processes and folders removed within 10 s when ordeal gets %s while the node is paused',
    async (signal) => {
      const { cwd, read, left } = project()
      const args = ['--conditions=ordeal-source', SHIM, ...RUN, '--nemesis', 'pause', '--time', '30s']
      const child = spawn(process.execPath, args, { cwd, stdio: 'ignore' })
      onTestFinished(() => void child.kill('SIGKILL'))
      await expect.poll(() => read('runs/latest/history.jsonl'), { timeout: 40_000 }).toContain('"verified"')
      const states = left()
        .slice(0, 2)
        .map((pid) => readFileSync(`/proc/${pid}/stat`, 'utf8'))
      expect(states).toEqual([expect.stringContaining(') T '), expect.stringContaining(') T ')])
      child.kill(signal)
      await expect.poll(left, { timeout: 10_000 }).toEqual([])
    },
  )

  it('can run as another user, who may write to the node’s folder', needs(ROOT_USER), async () => {
    const { run } = project(
      `start: (_, { folder }) => ({ user: 'nobody', command: ['sh', '-c', 'touch $0/x && echo I am $(id -un)', folder] })`,
    )
    expect((await run()).stderr).toContain('I am nobody')
  })

  it.each([
    [
      "start: () => ({ command: ['sh', '-c', 'echo bad flag; exit 7'] })",
      [],
      3,
      /n1 ended with exit code 7.*bad flag/s,
    ],
    ["start: () => ({ command: ['no-such-server'] })", [], 3, /no-such-server/],
    ['start: () => ({})', [], 4, /start\(\): the field 'command' is missing/],
    ['start: undefined', [], 4, /local.mjs: defineSystem\(\): the field 'start' is missing/],
    ["image: 'store'", [], 4, /local.mjs: defineSystem\(\): image/],
    ['', ['--node-memory', '1g'], 2, /--node-memory does not apply to local processes/],
  ])(
    'fails with a specific error and exit code for the definition %s and the arguments %j',
    async (fields, args, code, why) => {
      const { exitCode, stderr } = await project(fields).run(...args)
      expect([exitCode, stderr]).toEqual([code, expect.stringMatching(why)])
    },
  )
})
