/** A node's command may hide the death of its server. These tests run real processes behind a port. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { until } from '../../../harness/contracts/until.ts'
import { withInnerRestarts } from '../../../harness/runtime/host/inner-restarts.ts'
import { startLocalCluster } from '../../../harness/runtime/local/local-cluster.ts'
import { takesConnections } from '../../../harness/runtime/takes-connections.ts'
import { temporaryFolder } from '../../support/ordeal-command.ts'
import { LINUX, needs } from '../../support/prerequisites.ts'

const WAIT = { timeout: 30_000, interval: 20 }

/** Each request gets the id of the process that answers. A worker exits at /end, and so does a server without workers. */
const SERVER = `
const cluster = require('node:cluster')
if (process.argv[2] === 'workers' && cluster.isPrimary) {
  cluster.schedulingPolicy = cluster.SCHED_NONE
  cluster.on('exit', () => cluster.fork()).fork()
} else {
  const server = require('node:http').createServer(({ url }, response) =>
    response.setHeader('connection', 'close').end(String(process.pid), () => url === '/end' && process.exit(70)))
  server.listen(Number(process.env.PORT), '127.0.0.1')
}`

async function started(script) {
  const folder = temporaryFolder()
  writeFileSync(join(folder, 'server.cjs'), SERVER)
  let port = 0
  const system = {
    localProcess(_, node) {
      port = node.port
      const environment = { PORT: String(port), NODE: process.execPath }
      return { command: ['sh', '-c', script], workingFolder: folder, environment }
    },
    ready: () => takesConnections({ host: '127.0.0.1', port }, 1_000),
  }
  const cluster = await startLocalCluster(system, { run: 'inner', nodes: 1, settings: {}, logs: folder })
  onTestFinished(cluster.stop)
  const exits = []
  cluster.watch({ on: 'exit' }, (exit) => exits.push(exit))
  const ask = (path) =>
    until({ withinMs: WAIT.timeout }, () =>
      fetch(`http://127.0.0.1:${port}${path}`).then(
        (response) => response.text(),
        () => undefined,
      ),
    )
  return { cluster, exits, ask }
}

describe('a local node', { ...needs(LINUX), timeout: 60_000 }, () => {
  it('reports the death of a server that a loop restarts, and a kill of the node only once', async () => {
    const { cluster, exits, ask } = await started('while :; do "$NODE" server.cjs; done')
    await ask('/end')
    await expect.poll(() => exits, WAIT).toMatchObject([{ node: 'n1', isInside: true }])
    for (const what of ['kill', 'start']) await cluster.ports.perform({ port: 'process', do: what, nodes: ['n1'] })
    await ask('/')
    await until({ withinMs: 300 }, () => exits.length > 2)
    expect(exits.map(({ isInside }) => isInside)).toEqual([true, undefined])
  })

  it('reports nothing if a server replaces its worker', async () => {
    const { exits, ask } = await started('"$NODE" server.cjs workers')
    const first = await ask('/end')
    await expect.poll(() => ask('/'), WAIT).not.toBe(first)
    await until({ withinMs: 300 }, () => exits.length > 0)
    expect(exits).toEqual([])
  })
})

describe('a restart inside a container', () => {
  /** Each look is written as 'LIFE SOCKETS PROCESSES', such as 'a 1,2 init=1,server=2'. */
  async function exitsAfter(...looks) {
    const stopping = new AbortController()
    let parts = []
    const listener = {
      name: 'n1',
      everyMs: 0,
      async sockets() {
        if (looks.length === 0) stopping.abort()
        else parts = looks.shift().split(' ')
        return parts[1].split(',').map((inode) => ({ port: 80, inode }))
      },
      processes: async () => ({
        life: parts[0],
        processes: parts[2].split(',').map((each) => ({ command: each.split('=')[0], pid: each.split('=')[1] })),
      }),
    }
    looks.unshift(looks[0], looks[0])
    const exits = []
    const cluster = await withInnerRestarts({ watch: () => true }, [listener], stopping.signal)
    cluster.watch({ on: 'exit' }, (exit) => exits.push(exit))
    await until({ withinMs: WAIT.timeout, everyMs: 1 }, () => stopping.signal.aborted)
    return exits.length
  }

  it.each([
    ['is a new socket with a new process of the same program', 1, 'a 2 init=1,server=4,server=5'],
    ['is not a start of the container', 0, 'b 2 init=3,server=4'],
    ['is not a new worker on the old socket', 0, 'a 1 init=1,server=4,server=5'],
    ['is not a worker with a further socket of its own', 0, 'a 1,2 init=1,server=4'],
    ['is not a server that reopens its port and forks anew', 0, 'a 2 init=1,server=2,server=5'],
  ])('%s', async (_, count, look) => {
    expect(await exitsAfter('a 1 init=1,server=2,server=3', look)).toBe(count)
  })
})
