/**
 * Sends signals to a server, which leads a session, and to all its descendants. Signalling its process group is not
 * enough, because PostgreSQL's children, for example, start their own sessions.
 */
import { execFileSync } from 'node:child_process'
import { existsSync, globSync, readdirSync, readFileSync, readlinkSync } from 'node:fs'
import { setTimeout as later } from 'node:timers/promises'

type Process = { readonly pid: number; readonly parent: number; readonly session: number; readonly isStopped: boolean }

const SIGNAL_MS = 3_000
/** The time that a server gets after SIGTERM to remove what it keeps outside its folder, such as shared memory. */
const GRACE_MS = 2_000
const LOOK_AGAIN_MS = 10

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
export function pauseTree(...sessions: readonly number[]): Promise<void> {
  return until(SIGNAL_MS, () => {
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

/** Kills all processes of the tree. They are paused first, so that none reacts to the death of another. */
export async function killTree(...sessions: readonly number[]): Promise<void> {
  await pauseTree(...sessions)
  const tree = treeOf(...sessions)
  for (const { pid } of tree) send(pid, 'SIGKILL')
  await until(SIGNAL_MS, () => haveEnded(tree.map(({ pid }) => pid)))
}

/** Sends the server SIGTERM, waits briefly, and then kills all remaining processes. */
export async function endTree(leader: number): Promise<void> {
  const sessions = treeOf(leader).map(({ session }) => session)
  if (sessions.length === 0) return
  resumeTree(leader)
  send(-leader, 'SIGTERM')
  await until(GRACE_MS, () => haveEnded([leader]))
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
  await until(graceMs, () => {
    for (const each of unsignalled) {
      if (pids.includes(each.parent) && !haveEnded([each.parent])) continue
      unsignalled.delete(each)
      send(each.pid, 'SIGTERM')
    }
    return haveEnded(pids)
  })
  const hasEnded = haveEnded(pids)
  await killTree(...tree.map(({ session }) => session))
  return hasEnded
}

/** A process that has this variable belongs to the node whose folder it names, even if it has left its tree, as a daemon does. */
export const MARK = 'ORDEAL_INSTANCE'

/** Kills the processes that are marked with this folder or with one below it. Only Linux shows the marks. */
export function killMarked(folder: string): void {
  if (process.platform !== 'linux') return
  for (const { pid } of allProcesses())
    try {
      if (readFileSync(`/proc/${pid}/environ`).includes(`${MARK}=${folder}/`)) send(pid, 'SIGKILL')
    } catch {
      // The process has just exited, or belongs to another user.
    }
}

/** Counts the established TCP connections of a tree. Returns undefined if the kernel does not show them. */
export function connectionsOf(leader: number): number | undefined {
  if (!existsSync('/proc/net/tcp')) return undefined
  const files = new Set(treeOf(leader).flatMap(({ pid }) => globSync(`/proc/${pid}/fd/*`).map(targetOf)))
  const rows = globSync('/proc/net/tcp{,6}').flatMap((table) => readFileSync(table, 'utf8').split('\n'))
  return rows
    .map((row) => row.trim().split(/ +/))
    .filter(({ 3: state, 9: inode }) => state === '01' && files.has(`socket:[${inode}]`)).length
}

function targetOf(link: string): string {
  try {
    return readlinkSync(link)
  } catch {
    return '' // The file has just been closed.
  }
}

function haveEnded(pids: readonly number[]): boolean {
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

async function until(timeMs: number, isDone: () => boolean): Promise<void> {
  const endMs = performance.now() + timeMs
  while (!isDone() && performance.now() < endMs) await later(LOOK_AGAIN_MS)
}
