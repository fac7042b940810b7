/**
 * Applies committed entries in log order (Raft paper, section 5.3 and Figure 2, All Servers), and periodically compacts
 * the log (section 7). It also replies to the clients that were waiting: for a command at the node that received it,
 * for a read whose index has been reached, or for a watch with new events.
 */
import { applyCommand, type KvMachine, readMachine } from '../machine/machine.ts'
import { type Result, SESSION_EXPIRED } from '../machine/result.ts'
import { ENTRIES_KEPT } from '../timing.ts'
import type { Entry } from './log.ts'
import { markMachine } from './machine-marks.ts'
import type { ClientWait, RaftState } from './state.ts'
import { mark, replyError, replyOk, type Turn } from './turn.ts'

export function applyCommitted(state: RaftState, turn: Turn): RaftState {
  const applyTo = Math.min(turn.rules.mayApplyTo(state.commitIndex, state.log.lastIndex), state.log.lastIndex)
  if (applyTo <= state.appliedIndex) return state
  let { machine } = state
  let { waits } = state
  let hasExpired = false
  for (let index = state.appliedIndex + 1; index <= applyTo; index++) {
    const entry = state.log.at(index)
    const applied = applyEntry(machine, index, entry, turn)
    if (entry.type === 'command' && applied.result !== undefined) {
      markMachine(turn, machine, applied.machine, entry.command, applied.result)
      waits = answer(waits, entry, applied.result, turn)
      hasExpired ||= applied.result === SESSION_EXPIRED && entry.session.id === sessionId(state, turn)
    }
    machine = applied.machine
  }
  const next = { ...state, machine, waits, appliedIndex: applyTo }
  return compact(serveWaiting(hasExpired ? withoutSession(next) : next, turn), turn)
}

/**
 * Ends the node's expired session, so that its next command opens a new one. Commands that still wait keep the old
 * session, because in the new one they could be applied a second time (Raft dissertation, section 6.3).
 */
function withoutSession(state: RaftState): RaftState {
  return { ...state, openedAt: undefined, expiredSessions: state.expiredSessions + 1 }
}

/** Replies to the waiting reads and watches after the state machine has advanced. */
export function serveWaiting(state: RaftState, turn: Turn): RaftState {
  return serveReads(notifyWatchers(state, turn), turn)
}

type Applied = { readonly machine: KvMachine; readonly result: Result | undefined; readonly isRepeat: boolean }

/**
 * Applies one entry, with memoization. All nodes apply the same entries to the same machine, and do so again after a
 * restart. The first result is therefore reused whenever the entry and the machine are the same objects, so that nodes
 * in the same state share one machine object.
 */
export function applyEntry(machine: KvMachine, index: number, entry: Entry, turn: Turn): Applied {
  const known = APPLIED[index % APPLIED.length]
  const isKnown = known?.entry === entry && known.before === machine && known.index === index
  const applied = isKnown ? known.applied : applyAnew(machine, index, entry, turn)
  // A new entry at index 1 means a new cluster, so the previous cluster's cached state machines are released.
  if (!isKnown && index === 1) APPLIED.fill(undefined)
  if (!isKnown) APPLIED[index % APPLIED.length] = { entry, before: machine, index, applied }
  if (applied.isRepeat) mark(turn, 'repeated command not applied again')
  return applied
}

type Cached = { readonly entry: Entry; readonly before: KvMachine; readonly index: number; readonly applied: Applied }

/**
 * Caches the results of applying recent entries. The key omits `rules`, because an entry belongs to one cluster, whose
 * nodes all share them. It is a ring buffer by log index, since a WeakMap by entry slows down the garbage collector.
 */
const APPLIED: (Cached | undefined)[] = Array.from({ length: 4096 })

function applyAnew(machine: KvMachine, index: number, entry: Entry, { rules }: Turn): Applied {
  if (entry.type !== 'command')
    return { machine: { ...machine, appliedIndex: index }, result: undefined, isRepeat: false }
  return applyCommand(machine, index, entry.command, entry.session, rules)
}

type Waits = RaftState['waits']

function answer(waits: Waits, entry: Entry & { type: 'command' }, result: Result, turn: Turn): Waits {
  if (waits.size === 0) return waits
  for (const [request, wait] of waits) {
    if (wait.type !== 'command' || wait.session.serial !== entry.session.serial) continue
    if (!turn.rules.isAwaited(entry.session.id, wait.session.id)) continue
    if (result.type === 'ok') replyOk(turn, request, result.value)
    else replyError(turn, request, 'info', wait.value, result.error)
    return without(waits, request)
  }
  return waits
}

const NO_WAITS: Waits = new Map()

/** Returns the pending requests without `request`. The others are copied, since a small Map reallocates its table on deletion. */
function without(waits: Waits, request: number): Waits {
  if (waits.size === 1 && waits.has(request)) return NO_WAITS
  const left = new Map<number, ClientWait>()
  for (const [other, wait] of waits) if (other !== request) left.set(other, wait)
  return left
}

/** Returns the id of the node's client session, which changes each time the node restarts or the session expires. */
export function sessionId({ expiredSessions }: RaftState, { context: { node, life }, rules }: Turn): string {
  const id = `${node}.${rules.sessionNumber(life)}`
  return expiredSessions === 0 ? id : `${id}.${expiredSessions}`
}

/** Returns true if the session belongs to this node, in its current or an earlier incarnation. */
export function isSessionOf(id: string, node: string): boolean {
  return id.length > node.length && id[node.length] === '.' && id.startsWith(node)
}

/**
 * Answers the confirmed reads whose index the state machine has applied (Raft dissertation, section 6.4, steps 4 and
 * 5).
 */
export function serveReads(state: RaftState, turn: Turn): RaftState {
  const mayServe = (index: number) => turn.rules.mayServeRead(state.appliedIndex, index)
  if (!state.confirmedReads.some(({ index }) => mayServe(index))) return state
  let { waits } = state
  for (const { request, index } of state.confirmedReads) {
    const wait = waits.get(request)
    if (!mayServe(index) || wait?.type !== 'read') continue
    replyOk(turn, request, readMachine(state.machine, wait.query))
    waits = without(waits, request)
  }
  return { ...state, waits, confirmedReads: state.confirmedReads.filter(({ index }) => !mayServe(index)) }
}

function notifyWatchers(state: RaftState, turn: Turn): RaftState {
  let waits: Map<number, ClientWait> | undefined
  for (const [request, wait] of state.waits) {
    if (wait.type !== 'watch') continue
    const watched = readMachine(state.machine, wait.query) as { events?: readonly unknown[] }
    if (watched.events?.length === 0) continue
    replyOk(turn, request, watched as never)
    waits ??= new Map<number, ClientWait>(state.waits)
    waits.delete(request)
  }
  return waits === undefined ? state : { ...state, waits }
}

/**
 * Takes a snapshot once enough entries were applied since the last one, and discards all but a few of those entries
 * (Raft paper, section 7).
 */
function compact(state: RaftState, turn: Turn): RaftState {
  const { log, snapshot, appliedIndex, machine } = state
  const term = log.termAt(appliedIndex)
  // A snapshot may cover only committed entries, because an applied but uncommitted entry could never be undone
  // afterwards.
  if (
    appliedIndex - snapshot.index < turn.features.snapshotEvery ||
    term === undefined ||
    appliedIndex > state.commitIndex
  )
    return state
  mark(turn, 'log compacted')
  const configurations = state.configurations.filter(({ index }) => index <= appliedIndex)
  const applied = configurations.at(-1)?.configuration ?? snapshot.configuration
  const configuration = turn.rules.configurationToSnapshot(applied, snapshot.configuration)
  const later = state.configurations.filter(({ index }) => index > appliedIndex)
  return {
    ...state,
    log: log.compactedTo(Math.max(log.snapshot.index, appliedIndex - ENTRIES_KEPT)),
    snapshot: { index: appliedIndex, term, configuration, machine: turn.rules.machineToSnapshot(machine) },
    configurations: [{ index: appliedIndex, configuration: applied }, ...later],
  }
}
