/**
 * Defines the commands that log entries give to the state machine. Values are safe integers.
 *
 * Registers, lists and locks have separate namespaces, so no command can meet an object of the wrong kind. Only a
 * transaction's read `r` names no kind. It reads the list with its key if there is one, and otherwise the register.
 */
import type { Write as KeyWrite } from '../../../harness/core/watch.ts'

export type KvCommand =
  | NoOp
  | WriteCommand
  | CompareAndSet
  | Append
  | TxnCommand
  | Acquire
  | Release
  | Change
  | Compaction

/** This command writes or deletes watched keys. changes.ts implements it. */
type Change = { readonly type: 'change'; readonly writes: readonly KeyWrite[] }
type Compaction = { readonly type: 'compact'; readonly revision: number }

/** A no-op changes nothing. It is a new leader's first entry (Raft paper, section 8). */
export type NoOp = { readonly type: 'no-op' }

export type WriteCommand = { readonly type: 'write'; readonly key: string; readonly value: number }

export type CompareAndSet = { readonly type: 'cas'; readonly key: string; readonly from: number; readonly to: number }

/** Appends a value to the list with this key. Every list is initially empty. */
export type Append = { readonly type: 'append'; readonly key: string; readonly value: number }

/**
 * A transaction runs all its `ops` in order if all `compares` hold beforehand, and none otherwise. Each operation sees
 * the effects of the earlier ones.
 */
export type TxnCommand = {
  readonly type: 'txn'
  readonly compares: readonly Compare[]
  readonly ops: readonly MicroOp[]
  /** If true, the client sent a bare Elle-style list of micro-operations with integer keys, and the reply is just that list, completed. */
  readonly asStatements?: true
}

/** A micro-operation, as in Elle, reads a key, writes a register, adds to a register or appends to a list. */
export type MicroOp =
  | readonly ['r', key: string, value: null]
  | readonly ['w', key: string, value: number]
  | readonly ['inc', key: string, amount: number]
  | readonly ['append', key: string, value: number]

/**
 * A condition of a transaction. 'value' compares the register's value, which is null before the first write. 'revision'
 * compares the index of the log entry that last changed the key, which is 0 before the first change.
 */
export type Compare =
  | readonly ['value', key: string, value: number | null]
  | readonly ['revision', key: string, revision: number]

/** Acquires a lock if it is free or this owner already holds it. The lock never expires. */
export type Acquire = { readonly type: 'acquire'; readonly lock: string; readonly owner: string }

/** Releases a lock. It succeeds only for the lock's owner, with the fencing token that the acquire returned. */
export type Release = {
  readonly type: 'release'
  readonly lock: string
  readonly owner: string
  readonly fence: number
}

/** Identifies a client's command, so that it takes effect only once however often it is proposed. See sessions.ts. */
export type CommandIdentity = {
  readonly id: string
  /** The command's number within its session. The numbers increase. */
  readonly serial: number
  /**
   * The client will never again ask for the results of serials below this one, because it has received or abandoned
   * them.
   */
  readonly ackedBelow: number
  /**
   * A log index that some node had applied when the session was opened. The default of 0 is correct as long as no
   * session has been dropped.
   */
  readonly openedAt?: number
}

/** The bytes that a command's type, lengths and checksum take on disk. */
const FRAME_BYTES = 16
const NUMBER_BYTES = 8

/**
 * Estimates a command's size on disk, counting one byte per character. It takes constant time for each key in the
 * command.
 */
export function bytesOf(command: KvCommand): number {
  switch (command.type) {
    case 'no-op':
      return FRAME_BYTES
    case 'write':
    case 'append':
      return FRAME_BYTES + command.key.length + NUMBER_BYTES
    case 'cas':
      return FRAME_BYTES + command.key.length + 2 * NUMBER_BYTES
    case 'acquire':
      return FRAME_BYTES + command.lock.length + command.owner.length
    case 'release':
      return FRAME_BYTES + command.lock.length + command.owner.length + NUMBER_BYTES
    case 'compact':
      return FRAME_BYTES + NUMBER_BYTES
    case 'change':
      return command.writes.reduce((bytes, [key]) => bytes + key.length + NUMBER_BYTES, FRAME_BYTES)
    case 'txn': {
      let bytes = FRAME_BYTES
      for (const [, key] of command.compares) bytes += key.length + 2 * NUMBER_BYTES
      for (const [, key] of command.ops) bytes += key.length + 2 * NUMBER_BYTES
      return bytes
    }
  }
}
