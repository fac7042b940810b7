/**
 * Finds the deaths of a server that a supervisor inside its node hides by restarting it, such as a shell loop or supervisord. A restart needs two
 * pieces of evidence: all listening sockets of a port were replaced, and so were all processes of a program. Neither is enough alone, because a
 * server may reopen its port, or fork new workers that inherit the socket.
 */
import type { AsyncCluster } from '../../contracts/cluster.ts'
import { until } from '../../contracts/until.ts'
import type { WatchCluster, WatchedEvent } from '../../contracts/watch.ts'
import { within } from '../../contracts/within.ts'

/** `host` is the bound address in the kernel's hexadecimal form. */
export type ListeningSocket = { readonly host: string; readonly port: number; readonly inode: string }

/** The processes inside one node. `life` changes whenever the whole node starts again, which is no restart inside it. */
export type NodeProcesses = {
  readonly life: string
  readonly processes: readonly { readonly pid: string; readonly command: string }[]
}

/** How a runtime looks into one node. Both methods may reject, as when the node is being killed. */
export type Listener = {
  readonly name: string
  readonly everyMs: number
  sockets(): Promise<readonly ListeningSocket[]>
  processes(sockets: readonly ListeningSocket[]): Promise<NodeProcesses>
}

type Known = NodeProcesses & { readonly inodes: ReadonlySet<string>; goneMs?: number | undefined }

/** The run waits at most this long for the first poll of the nodes. */
const FIRST_LOOK_MS = 2_000

/** Adds the restarts inside the nodes to the cluster's exits and starts. The servers must be ready, since some restart while they set up. */
export async function withInnerRestarts(
  cluster: AsyncCluster,
  listeners: readonly Listener[],
  stopped: AbortSignal,
): Promise<AsyncCluster> {
  const watchers: Parameters<WatchCluster>[] = []
  const report = (on: 'start' | 'exit', event: WatchedEvent): void => {
    for (const [watched, notify] of watchers) if (watched.on === on && !stopped.aborted) notify(event)
  }
  const follow = async (listener: Listener): Promise<void> => {
    const known = new Map<number, Known>()
    const look = async (): Promise<void> => {
      const goneMs = await findRestart(listener, known).catch(() => undefined)
      if (goneMs === undefined) return
      const event = { node: listener.name, hasRestartPolicy: true } as const
      report('exit', { ...event, isInside: true, agoNs: Math.round((performance.now() - goneMs) * 1e6) })
      report('start', event)
    }
    await look()
    // This rejects when the cluster stops.
    until({ withinMs: Infinity, everyMs: listener.everyMs, signal: stopped, inBackground: true }, look).catch(() => {})
  }
  await within(FIRST_LOOK_MS, Promise.all(listeners.map(follow)), undefined)
  const watch: WatchCluster = (watched, notify) => {
    watchers.push([watched, notify])
    return cluster.watch?.(watched, notify) === true
  }
  return { ...cluster, watch }
}

/** Updates what is known about each port. If the server was restarted, it returns the time at which its old socket was first found missing. */
async function findRestart(listener: Listener, known: Map<number, Known>): Promise<number | undefined> {
  const sockets = await listener.sockets()
  for (const before of known.values()) {
    const isThere = sockets.some(({ inode }) => before.inodes.has(inode))
    before.goneMs = isThere ? undefined : (before.goneMs ?? performance.now())
  }
  const fresh = sockets.filter(({ port, inode }) => known.get(port)?.inodes.has(inode) !== true)
  if (fresh.length === 0) return undefined
  // If the engine cannot list processes, the socket is still recorded, so that the next poll does not ask again.
  const now = await listener.processes(sockets).catch(() => ({ life: '', processes: [] }))
  const replaced = fresh
    .map(({ port }) => known.get(port))
    .find((before) => before?.goneMs !== undefined && isReplaced(before, now))
  // The server's other ports must not show the same restart again.
  if (replaced !== undefined) known.clear()
  for (const [port, own] of Map.groupBy(sockets, (socket) => socket.port))
    known.set(port, { ...now, inodes: new Set(own.map(({ inode }) => inode)) })
  return replaced?.goneMs
}

function isReplaced(before: NodeProcesses, now: NodeProcesses): boolean {
  if (before.life !== now.life) return false
  const survives = ({ pid }: { readonly pid: string }) => now.processes.some((each) => each.pid === pid)
  return [...Map.groupBy(before.processes, ({ command }) => command)].some(
    ([command, alike]) => !alike.some(survives) && now.processes.some((each) => each.command === command),
  )
}

/** Reads the listening sockets from rows of /proc/net/tcp and /proc/net/tcp6. With a `port`, it returns only those of that port. */
export function listeningIn(rows: readonly string[], port?: number): readonly ListeningSocket[] {
  return rows
    .map((row) => row.trim().split(/ +/))
    .flatMap(({ 1: address = '', 3: state, 9: inode = '' }) => {
      const [host = '', hexPort = ''] = address.split(':')
      return state === '0A' ? { host, port: Number.parseInt(hexPort, 16), inode } : []
    })
    .filter((socket) => port === undefined || socket.port === port)
}
