/** Collects the store's decisions that determine its isolation level. A deliberate bug replaces some of them. */
import type { Statement } from '../../harness/core/isolation.ts'
import type { Value } from '../statement-values.ts'

/**
 * One version of a key. `commit` is the sequence number among the commits that wrote something, and `node` is the node
 * that received the transaction from its client.
 */
export type KeyVersion = { readonly key: number; readonly value: Value; readonly commit: number; readonly node: string }

export type Transaction = {
  readonly node: string
  readonly statements: readonly Statement[]
  readonly isReadOnly: boolean
  /** The number of the last commit before the transaction began. */
  readonly snapshot: number
  /** The statements that have run so far, with the values that the reads returned. */
  readonly results: Statement[]
  readonly writes: { readonly key: number; readonly value: Value }[]
}

export type TxnRules = {
  /** Picks the version that a read returns. `versions` are those of one key, oldest first. */
  visible(versions: readonly KeyVersion[], reader: Transaction): KeyVersion | undefined
  /** Returns true if other transactions can read this transaction's uncommitted writes. */
  isExposed(writer: Transaction): boolean
  /** If this is true, a write locks its key and stays private until the commit. */
  readonly locks: boolean
  /** If this is true, a write aborts its transaction when the key has changed since the snapshot. */
  readonly validatesWrites: boolean
  /** If this is true, a commit is refused when a key that was only read has changed since the snapshot. */
  readonly validatesReads: boolean
}

export function versionAt(versions: readonly KeyVersion[], snapshot: number): KeyVersion | undefined {
  return versions.findLast(({ commit }) => commit <= snapshot)
}

export const READ_COMMITTED: TxnRules = {
  visible: (versions) => versions.at(-1),
  isExposed: () => false,
  locks: true,
  validatesWrites: false,
  validatesReads: false,
}

const SNAPSHOT_ISOLATION: TxnRules = {
  ...READ_COMMITTED,
  visible: (versions, { snapshot }) => versionAt(versions, snapshot),
  validatesWrites: true,
}

/**
 * The rules and the guarantee for each value of the setting `isolation`. One node orders all commits, so each level
 * also preserves session order.
 */
export const LEVELS = {
  'read-committed': { rules: READ_COMMITTED, promised: 'strong-session-read-committed' },
  'snapshot-isolation': { rules: SNAPSHOT_ISOLATION, promised: 'strong-snapshot-isolation' },
  serializable: { rules: { ...SNAPSHOT_ISOLATION, validatesReads: true }, promised: 'strict-serializable' },
} as const
