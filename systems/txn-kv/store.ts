/**
 * Implements a multi-version store that runs transactions one statement at a time. A transaction never waits for a
 * lock, and aborts on a conflict instead.
 */
import type { Statement } from '../../harness/core/isolation.ts'
import { isWrite, type Value, valueAfter, type WriteStatement } from '../statement-values.ts'
import type { KeyVersion, Transaction, TxnRules } from './rules.ts'

export const CONFLICTS = {
  LOCKED: 'another transaction holds the lock of a key',
  WRITE_CONFLICT: 'a key to write has changed since the snapshot',
  READ_CONFLICT: 'a key that was read has changed since the snapshot',
}

export type CommitResult = 'committed' | keyof typeof CONFLICTS

export class TxnStore {
  readonly #rules: TxnRules
  readonly #versions = new Map<number, KeyVersion[]>()
  readonly #locks = new Map<number, Transaction>()
  readonly #unlogged: KeyVersion[] = []
  #lastCommit = 0

  constructor(rules: TxnRules, recovered: readonly KeyVersion[]) {
    this.#rules = rules
    for (const version of recovered) this.#add(version)
  }

  begin(node: string, statements: readonly Statement[]): Transaction {
    const isReadOnly = !statements.some(isWrite)
    return { node, statements, isReadOnly, snapshot: this.#lastCommit, results: [], writes: [] }
  }

  /** Runs the transaction's next statement, or its commit. Returns undefined while the transaction is still open. */
  advance(transaction: Transaction): CommitResult | undefined {
    const statement = transaction.statements[transaction.results.length]
    if (statement !== undefined && !isWrite(statement)) {
      transaction.results.push(['r', statement[1], this.#read(transaction, statement[1])])
      return undefined
    }
    const ending = statement === undefined ? this.#commit(transaction) : this.#write(transaction, statement)
    if (ending !== undefined) for (const { key } of transaction.writes) this.#locks.delete(key)
    return ending
  }

  /** Returns the versions created since the last call, so that they can be written to the log. */
  takeUnlogged(): readonly KeyVersion[] {
    return this.#unlogged.splice(0)
  }

  newestVersions(): readonly KeyVersion[] {
    return [...this.#versions.values()].flatMap((versions) => versions.slice(-1))
  }

  #read(reader: Transaction, key: number): Value {
    const writer = this.#locks.get(key)
    const found =
      writer !== undefined && (writer === reader || this.#rules.isExposed(writer))
        ? writer.writes.findLast((write) => write.key === key)
        : this.#rules.visible(this.#versions.get(key) ?? [], reader)
    return found?.value ?? null
  }

  #write(transaction: Transaction, statement: WriteStatement): CommitResult | undefined {
    const [, key] = statement
    if ((this.#locks.get(key) ?? transaction) !== transaction) return 'LOCKED'
    if (this.#rules.validatesWrites && this.#hasChanged(key, transaction)) return 'WRITE_CONFLICT'
    transaction.writes.push({ key, value: valueAfter(this.#read(transaction, key), statement) })
    transaction.results.push(statement)
    if (this.#rules.locks) this.#locks.set(key, transaction)
    else this.#publish(transaction.node, transaction.writes.splice(0))
    return undefined
  }

  /**
   * Validates and commits a transaction. A read-only transaction takes effect at its snapshot, so it needs no
   * validation.
   */
  #commit(transaction: Transaction): CommitResult {
    const { node, statements, isReadOnly, writes } = transaction
    const isOutdated = ([, key]: Statement) =>
      this.#locks.get(key) !== transaction && this.#hasChanged(key, transaction)
    if (this.#rules.validatesReads && !isReadOnly && statements.some(isOutdated)) return 'READ_CONFLICT'
    this.#publish(node, writes)
    return 'committed'
  }

  #hasChanged(key: number, { snapshot }: Transaction): boolean {
    return (this.#versions.get(key)?.at(-1)?.commit ?? 0) > snapshot
  }

  #publish(node: string, writes: Transaction['writes']): void {
    const versions = writes.map((write) => ({ ...write, node, commit: this.#lastCommit + 1 }))
    for (const version of versions) this.#add(version)
    this.#unlogged.push(...versions)
  }

  #add(version: KeyVersion): void {
    const versions = this.#versions.get(version.key) ?? []
    versions.push(version)
    this.#versions.set(version.key, versions)
    this.#lastCommit = Math.max(this.#lastCommit, version.commit)
  }
}
