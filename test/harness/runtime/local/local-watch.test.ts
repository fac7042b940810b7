/** Watches real processes on this machine: a local cluster, and a server that ordeal only attaches to. */
import { once } from 'node:events'
import { accessSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { startLocalCluster } from '../../../../harness/runtime/local/local-cluster.ts'
import { attachServers } from '../../../../harness/runtime/servers/attach-servers.ts'
import { temporaryFolder } from '../../../support/ordeal-command.ts'
import { LINUX, needs } from '../../../support/prerequisites.ts'

const WAIT = { timeout: 20_000, interval: 10 }

function watch(cluster, watched) {
  const events = []
  expect(cluster.watch(watched, (event) => events.push(event))).toBe(true)
  return events
}

describe('a watch of local processes', needs(LINUX), () => {
  it('reports new lines once across restarts, and exits whatever their cause', async () => {
    const folder = temporaryFolder()
    const script = `echo began; : > began; until [ -e end ]; do sleep 0.02; done; printf 'half a '; sleep 0.05; printf '\\033[1mline\\033[0m\\r\\n'`
    const system = {
      localProcess: () => ({ command: ['sh', '-c', script], workingFolder: folder }),
      ready: async () => accessSync(join(folder, 'began')),
    }
    const cluster = await startLocalCluster(system, { run: 'watch', nodes: 1, settings: {}, logs: folder })
    onTestFinished(cluster.stop)
    const [lines, starts, exits] = [{ on: 'log', pattern: /a/g }, { on: 'start' }, { on: 'exit' }].map((each) =>
      watch(cluster, each),
    )
    const act = (what) => cluster.ports.perform({ port: 'process', do: what, nodes: ['n1'] })
    await act('kill')
    await act('start')
    writeFileSync(join(folder, 'end'), '')
    await expect.poll(() => [lines.length, exits.length], WAIT).toEqual([2, 2])
    expect(lines).toEqual(['began', 'half a line'].map((text) => ({ node: 'n1', text, agoNs: expect.any(Number) })))
    expect(starts).toEqual([{ node: 'n1' }])
    expect(exits[1].ending).toEqual({ how: 'exit code 0', lines: ['began', 'half a line'] })
    expect(cluster.watch({ on: 'message', pattern: { type: 'vote' } }, () => {})).toBe(false)

    await act('start')
    await cluster.stop()
    expect(exits).toHaveLength(2)
  })
})

describe('a watch of servers outside containers', () => {
  it('takes a port that closes for an exit, and one that opens for a start', async () => {
    const server = createServer((socket) => socket.destroy())
    await once(server.listen(0, '127.0.0.1'), 'listening')
    const { port } = server.address()
    const options = { run: 'watch', servers: [`127.0.0.1:${port}`], settings: {}, logs: temporaryFolder() }
    const cluster = await attachServers({ ready: async () => {} }, options)
    onTestFinished(() => cluster.stop().then(() => void server.close()))
    const [starts, exits] = [watch(cluster, { on: 'start' }), watch(cluster, { on: 'exit' })]
    await once(server, 'connection')
    server.close()
    await expect.poll(() => exits, WAIT).toEqual([{ node: 'n1' }])
    expect(starts).toEqual([])
    server.listen(port, '127.0.0.1')
    await expect.poll(() => starts, WAIT).toEqual([{ node: 'n1' }])
    expect(cluster.watch({ on: 'log', pattern: /./ }, () => {})).toBe(false)
  })

  it.each([
    ['the next kill', (cluster) => cluster.ports.perform({ port: 'process', do: 'kill', nodes: ['n1'] })],
    ['the end', (cluster) => cluster.lookForExits()],
    [
      'calls that keep failing',
      (cluster, exits) =>
        expect
          .poll(
            () =>
              cluster
                .open('n1')
                .invoke({ f: 'read' }, 100)
                .then(() => exits),
            WAIT,
          )
          .toHaveLength(1),
    ],
  ])('opens no connection for a watcher that can wait, and finds an exit at %s', async (_, act) => {
    let connections = 0
    const server = createServer((socket) => socket.destroy()).on('connection', () => connections++)
    await once(server.listen(0, '127.0.0.1'), 'listening')
    const servers = [`127.0.0.1:${server.address().port}`]
    const process = { kill: 'true', start: 'true' }
    const options = { run: 'watch', servers, process, settings: {}, logs: temporaryFolder() }
    const open = () => ({ invoke: async () => ({ type: 'fail' }) })
    const cluster = await attachServers({ ready: async () => {}, open }, options)
    onTestFinished(() => cluster.stop())
    const exits = watch(cluster, { on: 'exit', canWait: true })
    await new Promise((resolve) => setTimeout(resolve, 250))
    await once(server.close(), 'close')
    expect(connections).toBe(0)
    await act(cluster, exits)
    expect(exits).toEqual([{ node: 'n1', isFoundLate: true }])
  })
})
