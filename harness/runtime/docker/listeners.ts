/** Lists the listening sockets and the processes of a server's container. The sockets are read in its helper, which shares its network. */
import type Docker from 'dockerode'
import { type Listener, listeningIn, type NodeProcesses } from '../host/inner-restarts.ts'
import { KeptExec } from './kept-exec.ts'
import type { DockerNode } from './node.ts'

type Listed = { readonly Titles: readonly string[]; readonly Processes: readonly (readonly string[])[] }

/** The sockets are polled only this often, because each poll makes the kernel walk its whole table of connections. */
const LOOK_MS = 1_000
const SCRIPT = `while read -r; do grep -hs ' 0A ' /proc/net/tcp /proc/net/tcp6; echo end; done`

/** Watches `port`, which the clients call. On a node without clients, it watches every port. */
export function listenerOf(
  node: Pick<DockerNode, 'name' | 'server' | 'helper' | 'clients'>,
  port: number,
  stopped: AbortSignal,
): Listener {
  // This has its own exec instead of the helper's channel, so that a poll never delays a fault.
  const exec = new KeptExec(node.helper, ['bash', '-c', SCRIPT])
  stopped.addEventListener('abort', () => void exec.close())
  const request = { line: '', name: 'sockets', takes: () => true, isLast: (text: string) => text === 'end' }
  return {
    name: node.name,
    everyMs: LOOK_MS,
    sockets: async () => listeningIn(await exec.ask(request), node.clients === false ? undefined : port),
    processes: () => processesIn(node.server),
  }
}

/** Lists the container's first process and its descendants. That leaves out what an exec runs, such as a healthcheck. */
async function processesIn(server: Docker.Container): Promise<NodeProcesses> {
  const { Titles, Processes } = (await server.top()) as Listed
  // The container is inspected last, so that processes of a new start are never taken for those of the old one.
  const { Id, State } = await server.inspect()
  const all = Processes.map((row) => ({
    pid: row[Titles.indexOf('PID')] ?? '',
    parent: row[Titles.indexOf('PPID')],
    command: row.at(-1) ?? '',
  }))
  // Docker gives the ids of its machine, and Podman those inside the container.
  const tree = new Set(all.filter(({ pid }) => pid === String(State.Pid) || pid === '1'))
  for (const { pid } of tree) for (const child of all.filter(({ parent }) => parent === pid)) tree.add(child)
  return { life: `${Id} ${State.StartedAt}`, processes: [...tree] }
}
