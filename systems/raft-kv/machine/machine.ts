/**
 * Implements raft-kv's replicated state machine (Raft paper, section 2), which holds registers, lists, locks and client
 * sessions. A machine is immutable, so it serves as its own snapshot. The same entries in the same order give equal
 * machines and results.
 */
import type { Json } from '../../../harness/core/json.ts'
import type { CommandIdentity, KvCommand } from './command.ts'
import { execute } from './execute.ts'
import { hashSum } from './hash.ts'
import { type Query, readStore } from './query.ts'
import { type Result, SESSION_EXPIRED, STALE_SESSION } from './result.ts'
import { MACHINE_RULES, type MachineRules } from './rules.ts'
import { emptySessions, pastOf, type SessionTable, withEntry } from './sessions.ts'
import { bytesOfStore, emptyStore, type KvStore } from './store.ts'

export type KvMachine = {
  /** The log index of the last applied entry. */
  readonly appliedIndex: number
  readonly store: KvStore
  readonly sessions: SessionTable
}

/** These limits must be the same on all nodes, or their state machines diverge. */
export type MachineLimits = {
  /** The maximum number of client sessions that the machine remembers. It must be at least 1. */
  readonly sessions: number
  /** The machine keeps at least this many recent changes for watchers that lag behind. */
  readonly events: number
}

/** `isRepeat` is true if the command was skipped because its session had applied it before. */
export type Applied = { readonly machine: KvMachine; readonly result: Result; readonly isRepeat: boolean }

const DEFAULT_LIMITS: MachineLimits = { sessions: 1000, events: 1000 }

/** State machines with the same limits start from one shared object, so that simulated nodes can share the result of applying an entry. */
const EMPTY = new Map<string, KvMachine>()

export function emptyMachine(limits: Partial<MachineLimits> = {}): KvMachine {
  const { sessions, events } = { ...DEFAULT_LIMITS, ...limits }
  const name = `${sessions} ${events}`
  const machine = EMPTY.get(name) ?? { appliedIndex: 0, store: emptyStore(events), sessions: emptySessions(sessions) }
  EMPTY.set(name, machine)
  return machine
}

/**
 * Applies the log entry at `index`, which must be greater than `appliedIndex`. `session` is absent for commands that no
 * client requested. A repeated command returns its stored result and changes only the session's record. It returns
 * `info` instead if its result was already acknowledged or its session may have been dropped.
 * The cost is logarithmic in the number of keys and sessions, and linear in the length of the command's lists and
 * transactions.
 */
export function applyCommand(
  machine: KvMachine,
  index: number,
  command: KvCommand,
  session: CommandIdentity | undefined,
  rules: MachineRules = MACHINE_RULES,
): Applied {
  const { store, sessions } = machine
  if (session === undefined) {
    const done = execute(store, index, command, rules)
    return {
      machine: { appliedIndex: index, store: done.store, sessions },
      result: { type: 'ok', value: done.value },
      isRepeat: false,
    }
  }
  const past = pastOf(sessions, session, rules)
  if (past === 'expired')
    return { machine: { appliedIndex: index, store, sessions }, result: SESSION_EXPIRED, isRepeat: false }
  if (rules.isRepeat(past !== 'none')) {
    const result = typeof past === 'string' ? STALE_SESSION : past
    return {
      machine: { appliedIndex: index, store, sessions: withEntry(sessions, index, session, undefined) },
      result,
      isRepeat: true,
    }
  }
  const done = execute(store, index, command, rules)
  const result: Result = { type: 'ok', value: done.value }
  const stored = rules.storesResult(result) ? result : undefined
  return {
    machine: { appliedIndex: index, store: done.store, sessions: withEntry(sessions, index, session, stored) },
    result,
    isRepeat: false,
  }
}

/** Answers a query from the machine's current state. query.ts lists the results. */
export function readMachine({ store, appliedIndex }: KvMachine, query: Query): Json {
  return readStore(store, appliedIndex, query)
}

/**
 * Returns a digest of the registers, lists, locks and sessions in O(1), as an integer below 2^52. Equal contents give
 * equal digests, in whatever order they were written. The digest excludes `appliedIndex` and the events kept for
 * watchers.
 */
export function digestOf({ store, sessions }: KvMachine): number {
  return hashSum(store.hash, sessions.hash)
}

/** Estimates the size of the machine's snapshot on disk, in O(1). */
export function bytesOfMachine({ store, sessions }: KvMachine): number {
  return bytesOfStore(store) + sessions.bytes
}
