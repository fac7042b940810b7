/** Runs clients that find the leader themselves against three local processes, of which only n3 answers. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { ordeal, temporaryFolder } from '../../support/ordeal-command.ts'
import { LINUX, needs } from '../../support/prerequisites.ts'

const RUN = ['run', '--system', './store.mjs', '--concurrency', '2', '--seed', '1', '--deadline', '30s', '--time', '1s']
const SET = [...RUN, '--workload', 'plain-set']

/** A follower refuses every request. The leader acknowledges each add, and forgets it. */
const SERVER = `
require('node:http').createServer((_, response) => {
  if (process.env.NAME !== 'n3') response.statusCode = 421
  response.end('[]')
}).listen(process.env.PORT, '127.0.0.1')`

/** The driver notes its seeds, and tries one after the other until a node does not refuse. */
const DRIVER = `
import { appendFileSync } from 'node:fs'
export function driver(seeds) {
  appendFileSync(new URL('seeds.txt', import.meta.url), seeds.join() + '\\n')
  return async ({ f, value }) => {
    for (const seed of seeds) {
      const response = await fetch('http://' + seed).catch(() => undefined)
      if (response?.ok) return { type: 'ok', value: f === 'read' ? await response.json() : value }
    }
    return { type: 'fail', value }
  }
}`
const PROGRAM = `
import { createInterface } from 'node:readline'
import { driver } from './driver.mjs'
const invoke = driver(process.env.ORDEAL_TARGETS.split(','))
for await (const line of createInterface({ input: process.stdin })) {
  const request = JSON.parse(line)
  console.log(JSON.stringify({ id: request.id, ...(await invoke(request)) }))
}`
const IN_PROCESS = `(server, _folder, _settings, seeds = [server]) =>
  ({ invoke: driver(seeds.map(({ host, port }) => host + ':' + port)), close: async () => {} })`
const AS_PROGRAM = "commandClient([process.execPath, 'client.mjs'])"

function project(client: string, followsLeader = true) {
  const cwd = temporaryFolder()
  writeFileSync(join(cwd, 'driver.mjs'), DRIVER)
  writeFileSync(join(cwd, 'client.mjs'), PROGRAM)
  writeFileSync(
    join(cwd, 'store.mjs'),
    `import { commandClient, defineSystem } from 'ordeal'
import { driver } from './driver.mjs'
export default defineSystem({
  name: 'store', local: true, followsLeader: ${followsLeader},
  roles: { member: { nodes: 3 }, backup: { nodes: 1, clients: false, start: () => ({ command: ['sleep', '600'] }) } },
  start: (_, { name, port }) =>
    ({ command: [process.execPath, '-e', ${JSON.stringify(SERVER)}], environment: { NAME: name, PORT: String(port) } }),
  ready: async ({ host, port }) => void (await fetch('http://' + host + ':' + port)),
  client: ${client},
})`,
  )
  const read = (name: string) => readFileSync(join(cwd, name), 'utf8')
  const lines = (name: string) => read(name).trimEnd().split('\n')
  const clientOps = () =>
    lines('runs/latest/history.jsonl')
      .map((line) => JSON.parse(line))
      .filter(({ process }) => process !== 'nemesis')
  return { cwd, read, lines, clientOps }
}

describe('a client that follows the leader', needs(LINUX), () => {
  it.each([
    ['in TypeScript', IN_PROCESS],
    ['as a program', AS_PROGRAM],
  ])('gets every node that has clients as a seed, and no report says who answered: %s', async (_, client) => {
    const { cwd, read, lines, clientOps } = project(client)
    const { exitCode, stdout, stderr } = await ordeal([...SET, '--nemesis', 'none'], { cwd })
    expect(exitCode, stdout + stderr).toBe(1)
    const servers = JSON.parse(read('runs/latest/record.json')).versions.servers.match(/127\S+\d/g)
    const [closed, ...seeds] = new Set(lines('seeds.txt'))
    expect(closed).toMatch(/^127\.0\.0\.1:\d+$/)
    expect(servers).not.toContain(closed)
    expect(seeds).toEqual([servers.slice(0, 3).join()])
    expect(clientOps().filter(({ type }) => type === 'ok').length).toBeGreaterThan(0)
    expect(clientOps().filter((op) => 'node' in op)).toEqual([])
    expect(stdout).toContain('INVALID')
    expect(stdout).not.toMatch(/\bn[1-4]\b/)
    expect(read('runs/latest/report.html')).not.toMatch(/\b(on|at|from) n[1-4]\b/)
  })

  it('is blamed without a node if it throws', async () => {
    const throws =
      "() => ({ invoke: async ({ key }) => key.startsWith('k') ? JSON.parse('') : { type: 'fail', value: null }, close() {} })"
    const { stderr } = await ordeal([...SET, '--nemesis', 'none'], { cwd: project(throws).cwd })
    expect(stderr).toMatch(/the client threw at '\w+': /)
  })

  it('is the only kind that gets seeds', async () => {
    const { cwd, lines, clientOps } = project(IN_PROCESS, false)
    await ordeal([...SET, '--nemesis', 'none'], { cwd })
    expect(lines('seeds.txt').filter((seeds) => seeds.includes(','))).toEqual([])
    expect(new Set(clientOps().map(({ node }) => node))).toEqual(new Set(['n1', 'n2']))
  })

  it('lets a plan wait for an operation, whose step then names no node', async () => {
    const { cwd, read } = project(IN_PROCESS)
    writeFileSync(join(cwd, 'plan.yaml'), '- { when: { operation: 1 }, pause: n1, for: 100ms }')
    const { stdout, stderr } = await ordeal([...SET, '--nemesis', './plan.yaml'], { cwd })
    const { steps } = JSON.parse(read('runs/latest/record.json'))
    expect(steps.slice(0, 2), stdout + stderr).toMatchObject([
      { did: 'trigger', nodes: [] },
      { did: 'inject', nodes: ['n1'] },
    ])
  })

  it.each(['{ when: { operation: 1 }, kill: it, for: 1s }', '{ when: { operation: 1, node: n1 }, kill: n1, for: 1s }'])(
    'cannot run the step %s, which needs the node of an operation',
    async (step) => {
      const { cwd } = project(IN_PROCESS)
      writeFileSync(join(cwd, 'plan.yaml'), `- ${step}`)
      const { exitCode, stderr } = await ordeal([...SET, '--dry-run', '--nemesis', './plan.yaml'], { cwd })
      expect(stderr).toMatch(/follows\s+the\s+leader/)
      expect(exitCode).toBe(2)
    },
  )

  it.each(['leadership', 'eventually'])('cannot run %s, which judges each node by its answers', async (workload) => {
    const { exitCode, stderr } = await ordeal([...RUN, '--dry-run', '--workload', workload], {
      cwd: project(IN_PROCESS).cwd,
    })
    expect(stderr).toMatch(/follows\s+the\s+leader/)
    expect(exitCode).toBe(2)
  })
})
