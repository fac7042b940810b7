/**
 * This is the entry point of the peer proxy's process, which start.ts starts. The proxy has its own process so that
 * Raft messages and the event loop that timestamps operations never delay each other. It exits when the harness does.
 */
import { execFileSync } from 'node:child_process'
import { type AddressInfo, createServer, type Server } from 'node:net'
import type { PeerProxyLayout } from '../../../harness/contracts/peer-proxy.ts'
import type { MessagePattern } from '../../../harness/core/raft/message.ts'
import { eventOfMessage } from '../../../harness/core/raft/watched-message.ts'
import { PEER_PORT } from '../container.ts'
import { memberServer } from './member-server.ts'
import { Members } from './members.ts'
import type { Answered, Numbered, ProxyRequest, ProxySighting } from './protocol.ts'
import { TraceLog } from './trace-log.ts'
import { PeerTraffic } from './traffic.ts'

useBatchScheduling()

const trace = new TraceLog()
let traffic: PeerTraffic | undefined

process.on('disconnect', () => process.exit(0))
process.on('message', ({ id, request }: Numbered) => {
  carryOut(request).then(
    (value) => answer({ id, value }),
    (error: unknown) => answer({ id, failure: error instanceof Error ? error.message : String(error) }),
  )
})
// Signals are ignored because the harness decides when the proxy exits, and a terminal's Ctrl-C reaches the whole
// process group.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => {})

function answer(answered: Answered | ProxySighting): void {
  process.send?.(answered)
}

async function carryOut(request: ProxyRequest): Promise<unknown> {
  if (request.do === 'listen') return listen(request.plan)
  if (request.do === 'listen-by-sender') return listenBySender(request.nodes, request.targets)
  if (traffic === undefined) throw new Error('not yet listening')
  switch (request.do) {
    case 'rules':
      traffic.rules = request.rules
      return null
    case 'grudge':
      traffic.grudge = request.grudge
      return null
    case 'state':
      return { rules: traffic.rules, grudge: traffic.grudge }
    case 'link-counts':
      return traffic.linkCounts
    case 'await':
      return (await trace.wait(request.patterns, request.sinceN, request.deadlineMs)) ?? null
    case 'trace':
      return trace.trace
    case 'watch':
      reportEach(request.watch, request.pattern)
      return null
  }
}

function reportEach(watch: number, pattern: MessagePattern): void {
  trace.listeners.push((seen, timeNs) => {
    const event = eventOfMessage(pattern, seen)
    if (event !== undefined && process.connected) answer({ watch, ...event, timeNs })
  })
}

function listen({ nodes, listenAddress }: PeerProxyLayout): Promise<readonly number[]> {
  const targets = nodes.map(({ address }) => (address.includes(':') ? address : `${address}:${PEER_PORT}`))
  return Promise.all(memberServers(nodes, targets).map((server) => listening(server, listenAddress)))
}

/**
 * Behind a tunnel every connection comes from loopback. So each member's server gets one port for each sender, and a
 * connection to that port is given the sender's address.
 */
function listenBySender(nodes: PeerProxyLayout['nodes'], targets: readonly string[]): Promise<readonly object[]> {
  const portFor = async (server: Server, sender: string) => {
    const front = createServer({ allowHalfOpen: true }, (socket) => {
      server.emit('connection', Object.defineProperty(socket, 'remoteAddress', { value: sender }))
    })
    return [sender, await listening(front, '127.0.0.1')] as const
  }
  return Promise.all(
    memberServers(nodes, targets).map(async (server) =>
      Object.fromEntries(await Promise.all(nodes.map(({ address }) => portFor(server, address)))),
    ),
  )
}

function memberServers(nodes: PeerProxyLayout['nodes'], targets: readonly string[]): readonly Server[] {
  const names = nodes.map(({ name }) => name)
  const deciding = new PeerTraffic(names, trace, () => Number(process.hrtime.bigint()))
  traffic = deciding
  const members = new Members(nodes)
  return names.map((name, i) => memberServer({ name, target: targets[i] ?? '', members, traffic: deciding, trace }))
}

function listening(server: Server, address: string): Promise<number> {
  return new Promise((resolve, reject) => {
    server.once('error', reject)
    server.listen(0, address, () => resolve((server.address() as AddressInfo).port))
  })
}

/**
 * Switches this process to batch scheduling, so that an arriving frame does not preempt the running process, which is
 * usually the member that sends the next frame. When all CPUs are busy, the proxy then finds many frames waiting and
 * forwards them with one system call. When a CPU is idle, it still runs at once.
 *
 * The proxy keeps its full share of CPU time. With a nice value instead, a busy machine delays heartbeats until the
 * members hold an election. Linux shares CPU time equally between sessions, so start.ts gives the process its own
 * session.
 *
 * The switch takes a few milliseconds. Without chrt it is skipped, and frames cost more under load.
 * Source: sched(7), SCHED_BATCH and "The autogroup feature", and chrt(1).
 */
function useBatchScheduling(): void {
  try {
    execFileSync('chrt', ['--batch', '--pid', '0', String(process.pid)], { stdio: 'ignore' })
  } catch {
    // chrt exists only on Linux with util-linux, and the proxy works without it.
  }
}
