/** Defines the deliberate bugs of txn-kv, which the setting `bug` selects. */
import { type KeyVersion, READ_COMMITTED, type Transaction, type TxnRules, versionAt } from './rules.ts'

const LAG_COMMITS = 4

export const BUGS: { readonly [name: string]: Partial<TxnRules> } = {
  // With this bug, each write goes straight to the table without a lock.
  'dirty-write': { ...READ_COMMITTED, locks: false },
  // With this bug, writes are visible after the last statement, although the commit can still be refused.
  'dirty-read': { isExposed: ({ statements, results }) => results.length === statements.length },
  // With this bug, a read finds the right commit but returns that commit's first write to the key instead of its last.
  'intermediate-read': {
    visible(versions, { snapshot }) {
      const right = versionAt(versions, snapshot)
      return versions.find(({ commit }) => commit === right?.commit)
    },
  },
  'lost-update': { validatesWrites: false },
  'stale-snapshot': lagging(() => true),
  'write-skew': { validatesReads: false },
  'fractured-read': lagging(({ key }) => key % 2 === 1),
  'long-fork': lagging((version, reader) => version.node !== reader.node),
}

/** Returns rules under which read-only transactions see the versions selected by `isLate` a few commits late. */
function lagging(isLate: (version: KeyVersion, reader: Transaction) => boolean): Partial<TxnRules> {
  return {
    visible: (versions, reader) =>
      versions.findLast((version) => {
        const lag = reader.isReadOnly && isLate(version, reader) ? LAG_COMMITS : 0
        return version.commit + lag <= reader.snapshot
      }),
  }
}
