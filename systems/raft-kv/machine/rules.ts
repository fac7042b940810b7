/**
 * Collects the decisions of the state machine as small pure functions. They are a part of the rules in raft/rules.ts, so
 * a deliberate bug can replace them. "Dissertation" refers to Ongaro's dissertation of 2014.
 */
import type { MicroOp, Release } from './command.ts'
import type { Result } from './result.ts'
import type { HeldLock, KvStore } from './store.ts'

export type MachineRules = {
  /**
   * Returns true if the command must be skipped because its session has applied it before (Raft paper, section 8, and
   * dissertation 6.3).
   */
  isRepeat(seen: boolean): boolean
  /** Returns true if a stored result belongs to the command with this serial. Commands may overtake each other. */
  isResultOf(storedSerial: number, serial: number): boolean
  /** Returns true if the client no longer waits for the command with this serial, so that no duplicate of it may be applied. */
  isAcknowledged(serial: number, ackedBelow: number): boolean
  /** Returns true if the client's session caches this result to answer retries. The result of a rejected command is cached too. */
  storesResult(result: Result): boolean
  /** Returns true if an unknown session may have been dropped, so that its commands must be refused (dissertation 6.3). */
  isExpired(openedAt: number, forgottenAt: number): boolean

  /** Returns the fencing token of a lock that the entry at `index` grants. It exceeds all earlier tokens. */
  fenceOf(index: number, store: KvStore): number
  /** Returns true if the request names the lock's current grant, by its owner and its token. */
  mayRelease(held: HeldLock, request: Release): boolean

  /** Returns true if all operations are reads. Such a transaction need not go through the log. */
  isReadOnly(ops: readonly MicroOp[]): boolean
  /** Returns the store that a read inside a transaction sees, which includes the transaction's earlier writes. */
  seenInTransaction(current: KvStore, before: KvStore): KvStore
  /** Returns the store that a write inside a transaction changes, so that it builds on the earlier writes. */
  changedInTransaction(current: KvStore, before: KvStore): KvStore
}

export const MACHINE_RULES: MachineRules = {
  isRepeat: (seen) => seen,
  isResultOf: (storedSerial, serial) => storedSerial === serial,
  isAcknowledged: (serial, ackedBelow) => serial < ackedBelow,
  storesResult: () => true,
  isExpired: (openedAt, forgottenAt) => openedAt < forgottenAt,

  fenceOf: (index) => index,
  mayRelease: (held, { owner, fence }) => held.owner === owner && held.fence === fence,

  isReadOnly: (ops) => ops.every(([f]) => f === 'r'),
  seenInTransaction: (current) => current,
  changedInTransaction: (current) => current,
}
