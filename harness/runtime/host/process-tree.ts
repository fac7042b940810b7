/**
 * Sends signals to a process that leads a session, such as a server, and to all its descendants. Signalling its process group is not
 * enough, because PostgreSQL's children, for example, start their own sessions.
 */
import { execFileSync } from 'node:child_process'
import { existsSync, globSync, readdirSync, readFileSync, readlinkSync } from 'node:fs'
import { until } from '../../contracts/until.ts'
import { unlessThrown } from '../../core/unless-thrown.ts'

type Process = { readonly pid: number; readonly parent: number; readonly session: number; readonly isStopped: boolean }

const SIGNAL_MS = 3_000
/** The time that a server gets after SIGTERM to remove what it keeps outside its folder, such as shared memory. */
export const GRACE_MS = 2_000
const LOOK_AGAIN_MS = 10
/** A search for processes that were forked meanwhile is repeated at most this often, since those of another user ignore ordeal's signals. */
const SEARCHES_MAX = 50

/** Returns the processes of these sessions and all their descendants. */
export function treeOf(...sessions: readonly number[]): readonly Process[] {
  const all = allProcesses()
  const tree = new Set(all.filter(({ session }) => sessions.includes(session)))
  for (const { pid } of tree) for (const child of all.filter(({ parent }) => parent === pid)) tree.add(child)
  return [...tree]
}

/**
 * Stops all processes of the tree. It repeats until none is running, since a process may fork before the signal
 * arrives.
 */
export async function pauseTree(...sessions: readonly number[]): Promise<void> {
  await until({ withinMs: SIGNAL_MS, everyMs: LOOK_AGAIN_MS }, () => {
    const running = treeOf(...sessions).filter(({ isStopped }) => !isStopped)
    for (const { pid } of running) send(pid, 'SIGSTOP')
    return running.length === 0
  })
}

/** Stops the leader's own group at once. The search for the whole tree blocks ordeal's clients, so a kill would find the server idle. */
export function pauseGroup(leader: number): void {
  send(-leader, 'SIGSTOP')
}

export function resumeTree(session: number): void {
  for (const { pid } of treeOf(session)) send(pid, 'SIGCONT')
}

/** Sends SIGKILL to all processes of the tree, and returns their ids. They are paused first, so that none reacts to the death of another. */
export function killTreeNow(...sessions: readonly number[]): readonly number[] {
  const pids = signalAll(
    () => treeOf(...sessions),
    (pid) => send(pid, 'SIGSTOP'),
  )
  for (const pid of pids) send(pid, 'SIGKILL')
  return pids
}

/** Kills all processes of the tree, and waits until they have ended. */
export async function killTree(...sessions: readonly number[]): Promise<void> {
  const pids = killTreeNow(...sessions)
  await until({ withinMs: SIGNAL_MS, everyMs: LOOK_AGAIN_MS }, () => haveEnded(pids))
}

/** Sends SIGTERM to the leader's group, gives the leader or all processes `graceMs` to end, and then kills all remaining processes. */
export async function endTree(
  leader: number,
  graceMs: number = GRACE_MS,
  awaited: 'leader' | 'all' = 'leader',
): Promise<void> {
  const tree = treeOf(leader)
  const sessions = tree.map(({ session }) => session)
  const pids = awaited === 'all' ? tree.map(({ pid }) => pid) : [leader]
  if (sessions.length === 0) return
  if (graceMs > 0) {
    resumeTree(leader)
    send(-leader, 'SIGTERM')
    await until({ withinMs: graceMs, everyMs: LOOK_AGAIN_MS }, () => haveEnded(pids))
  }
  await killTree(...sessions)
}

/**
 * Sends SIGTERM to the leader, and to any other process once its parent has ended: a shell does not pass the signal on, whereas a pool
 * ends its workers itself. Returns whether all ended within `graceMs`.
 */
export async function shutDownTree(leader: number, graceMs: number): Promise<boolean> {
  const tree = treeOf(leader)
  const pids = tree.map(({ pid }) => pid)
  const unsignalled = new Set(tree)
  resumeTree(leader)
  const hasEnded = await until({ withinMs: graceMs, everyMs: LOOK_AGAIN_MS }, () => {
    for (const each of unsignalled) {
      if (pids.includes(each.parent) && !haveEnded([each.parent])) continue
      unsignalled.delete(each)
      send(each.pid, 'SIGTERM')
    }
    return haveEnded(pids)
  })
  await killTree(...tree.map(({ session }) => session))
  return hasEnded
}

/** A process that has this variable belongs to the node whose folder it names, even if it has left its tree, as a daemon does. */
export const MARK = 'ORDEAL_INSTANCE'

/** Returns the text by which the environment of a process shows that it belongs to this folder, or to one below it. */
export function markOf(folder: string): string {
  return `${MARK}=${folder}/`
}

export function killMarked(folder: string): void {
  killByEnvironment(markOf(folder))
}

/** Kills the processes whose environment contains this text, with the groups that they lead. Only Linux shows the environments. */
export function killByEnvironment(text: string): void {
  if (process.platform !== 'linux') return
  // The read fails if the process has just exited, or belongs to another user.
  const isMarked = ({ pid }: Process): boolean =>
    unlessThrown(() => readFileSync(`/proc/${pid}/environ`).includes(text), false)
  signalAll(
    () => allProcesses().filter(isMarked),
    (pid) => {
      send(-pid, 'SIGKILL')
      send(pid, 'SIGKILL')
    },
  )
}

/** Signals each process that `find` returns once, and returns their ids. It searches again, since a process may fork before its signal. */
function signalAll(find: () => readonly Process[], signal: (pid: number) => void): readonly number[] {
  const signalled = new Set<number>()
  for (let search = 0; search < SEARCHES_MAX; search++) {
    const fresh = find().filter(({ pid }) => !signalled.has(pid))
    if (fresh.length === 0) break
    for (const { pid } of fresh) {
      signal(pid)
      signalled.add(pid)
    }
  }
  return [...signalled]
}

/** Counts the established TCP connections of a tree. Returns undefined if the kernel does not show them. */
export function connectionsOf(leader: number): number | undefined {
  if (!existsSync('/proc/net/tcp')) return undefined
  const files = new Set(treeOf(leader).flatMap(filesOf))
  // The kernel writes its tables page by page. If other sockets come or go meanwhile, it may repeat a row or skip one.
  const established = new Set([...establishedSockets(), ...establishedSockets()])
  return established.intersection(files).size
}

/** Returns the sockets under the names that their open files have. */
function establishedSockets(): readonly string[] {
  const rows = globSync('/proc/net/tcp{,6}').flatMap((table) => readFileSync(table, 'utf8').split('\n'))
  return rows
    .map((row) => row.trim().split(/ +/))
    .flatMap(({ 3: state, 9: inode }) => (state === '01' ? `socket:[${inode}]` : []))
}

/** Returns the processes that have one of these sockets open, among those of a tree or else of the whole machine. */
export function holdersOf(inodes: readonly string[], leader: number | undefined): readonly number[] {
  const isWanted = (file: string) => inodes.some((inode) => file === `socket:[${inode}]`)
  const candidates = leader === undefined ? allProcesses() : treeOf(leader)
  return candidates.filter((each) => filesOf(each).some(isWanted)).map(({ pid }) => pid)
}

function filesOf({ pid }: Process): readonly string[] {
  // The folder of another user's process cannot be read.
  const files = unlessThrown(() => readdirSync(`/proc/${pid}/fd`), [])
  return files.map((file) => targetOf(`/proc/${pid}/fd/${file}`))
}

function targetOf(link: string): string {
  return unlessThrown(() => readlinkSync(link), '') // The file may just have been closed.
}

export function haveEnded(pids: readonly number[]): boolean {
  if (process.platform === 'linux') return pids.every((pid) => processOf(pid) === undefined)
  return !allProcesses().some(({ pid }) => pids.includes(pid))
}

/** macOS has no /proc, and its ps shows no sessions. The process group stands in, since a server leads both. */
function allProcesses(): readonly Process[] {
  if (process.platform === 'linux')
    return readdirSync('/proc').flatMap((name) => (/^\d+$/.test(name) ? (processOf(Number(name)) ?? []) : []))
  const columns = ['pid=', 'ppid=', 'pgid=', 'stat='].flatMap((column) => ['-o', column])
  const rows = execFileSync('ps', ['-A', ...columns], { encoding: 'utf8', stdio: 'pipe' })
  return [...rows.matchAll(/^ *(\d+) +(\d+) +(\d+) +([^ZX ])/gm)].map(([, pid, parent, group, state]) => ({
    pid: Number(pid),
    parent: Number(parent),
    session: Number(group),
    isStopped: state === 'T',
  }))
}

/**
 * Reads a process from proc_pid_stat(5), or returns undefined if it has exited. The process name may contain any
 * character, so parsing starts after it.
 */
function processOf(pid: number): Process | undefined {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8')
    const [state = '', parent, , session] = stat.slice(stat.lastIndexOf(')') + 2).split(' ')
    if ('ZX'.includes(state)) return undefined
    return { pid, parent: Number(parent), session: Number(session), isStopped: 'Tt'.includes(state) }
  } catch {
    return undefined
  }
}

function send(pid: number, signal: NodeJS.Signals): void {
  try {
    process.kill(pid, signal)
  } catch {
    // Ignore the failed signal: the process has just exited or belongs to another user. The fault's verification shows
    // whether it still runs.
  }
}
