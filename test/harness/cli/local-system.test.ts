/** `defineSystem({ local: true })`: nodes that are processes of this machine. */
import { spawn } from 'node:child_process'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import type { RunRecord } from '../../../harness/core/results/record.ts'
import { lookAt } from '../../../harness/runtime/docker/process-identity.ts'
import { ordeal, SHIM, temporaryFolder } from '../../support/ordeal-command.ts'

const HERE = join(import.meta.dirname, '../runtime/servers')
/** Like PostgreSQL, it has a child in a session of its own. */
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
    run: (...words: string[]) => ordeal([...RUN, ...words], { cwd, env: { DOCKER_HOST: `unix://${cwd}/no-engine` } }),
    record: () => JSON.parse(read('runs/latest/record.json')) as RunRecord,
    /** Processes and folders. */
    left: () => read('started').split(/\s/).filter(isThere),
  }
}

describe.skipIf(process.platform !== 'linux')('a system of local processes', () => {
  it.each(['kill', 'pause'])('keeps its data under %s, needs no engine, and leaves nothing', async (family) => {
    const { run, record, read, left } = project()
    const { exitCode, stdout, stderr } = await run('--nemesis', family, '--time', '5s')
    expect(exitCode, stdout + stderr).toBe(0)
    expect(stderr).toMatch(/^client +(checked|doubtful)/m)
    expect(record().faults.filter(({ phases }) => phases.verified !== undefined)).not.toEqual([])
    expect(read('runs/latest/nodes/n1/server.log')).toMatch(family === 'kill' ? /^hello\nhello\n/ : /^hello\n$/)
    expect(left()).toEqual([])
  })

  it('is killed by default, and loses what it had only in memory', async () => {
    const { run, record } = project('', "READ_ONLY_AFTER_KILL: 'yes'") // so no later write hides the loss
    const { exitCode, stdout, stderr } = await run('--time', '20s')
    expect([exitCode, record().scenario.nemeses], stdout + stderr).toEqual([1, [{ family: 'kill' }]])
    expect(stdout).not.toContain('simulator')
  })

  it('has roles, and says which faults it cannot have', async () => {
    const { run, record } = project(
      'nodes: undefined, roles: { store: { nodes: 1 }, worker: { nodes: 1, clients: false } }',
    )
    const { exitCode, stdout, stderr } = await run('--nemesis', 'kill:worker,partition', '--time', '5s')
    expect(exitCode, stdout + stderr).toBe(5)
    expect(record().leftOut).toContain("partition: local processes have no port 'links'")
    expect(new Set(record().faults.flatMap(({ nodes }) => nodes))).toEqual(new Set(['n2']))
  })

  it.each(['SIGKILL', 'SIGINT'] as const)('is gone within 10 s when ordeal gets %s during a pause', async (signal) => {
    const { cwd, read, left } = project()
    const words = ['--conditions=ordeal-source', SHIM, ...RUN, '--nemesis', 'pause', '--time', '30s']
    const child = spawn(process.execPath, words, { cwd, stdio: 'ignore' })
    onTestFinished(() => void child.kill('SIGKILL'))
    await expect.poll(() => read('runs/latest/history.jsonl'), { timeout: 40_000 }).toContain('"verified"')
    const states = left()
      .slice(0, 2)
      .map((pid) => readFileSync(`/proc/${pid}/stat`, 'utf8'))
    expect(states).toEqual([expect.stringContaining(') T '), expect.stringContaining(') T ')])
    child.kill(signal)
    await expect.poll(left, { timeout: 10_000 }).toEqual([])
  })

  it.runIf(process.getuid?.() === 0)('runs as another user, who owns its folder', async () => {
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
    ['start: () => ({})', [], 4, /start\(\): command/],
    ['start: undefined', [], 4, /local.mjs: defineSystem\(\): start/],
    ["image: 'store'", [], 4, /local.mjs: defineSystem\(\): image/],
    ['', ['--node-memory', '1g'], 2, /runs as local processes/],
  ])('refuses %s %j', async (fields, words, code, why) => {
    const { exitCode, stderr } = await project(fields).run(...words)
    expect([exitCode, stderr]).toEqual([code, expect.stringMatching(why)])
  })
})
