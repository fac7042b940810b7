/** Lists the guarantees that MariaDB documents for InnoDB tables at each isolation level, with their sources. */
import type { Settings } from '../../harness/contracts/options.ts'
import type { PromiseRow } from '../../harness/contracts/system-facts.ts'
import type { IsolationName } from '../../harness/core/isolation.ts'
import { ISOLATION_FAULTS } from '../fault-groups.ts'

const PAGE = 'mariadb.com/kb/en/set-transaction'
const YES = { promised: 'promised', faults: ISOLATION_FAULTS } as const

/**
 * Returns the isolation level to check. At REPEATABLE READ only plain reads use a snapshot, so without the setting
 * `snapshot-isolation` that level is checked only for read committed.
 */
export function isolation({ isolation: level, 'snapshot-isolation': snapshots }: Settings): IsolationName {
  if (level !== 'repeatable-read') return level as IsolationName
  return snapshots === 'on' ? 'snapshot-isolation' : 'read-committed'
}

/** The page describes each level, but then says that none above READ UNCOMMITTED is clearly defined without `snapshot-isolation`. */
function withReserve(guarantee: string, level: string, citation: string): readonly PromiseRow[] {
  return [
    { ...YES, guarantee, settings: [`isolation=${level}`, 'snapshot-isolation=on'], citation },
    {
      guarantee,
      settings: [`isolation=${level}`, 'snapshot-isolation=off'],
      faults: ISOLATION_FAULTS,
      promised: 'unspecified',
      citation: `${citation}; but "innodb_snapshot_isolation" says that this level is not clearly defined unless that variable is on`,
    },
  ]
}

export const promises: readonly PromiseRow[] = [
  ...withReserve(
    'serializability',
    'serializable',
    `${PAGE}, "SERIALIZABLE": every plain SELECT of a transaction takes a shared lock`,
  ),
  {
    ...YES,
    guarantee: 'snapshot isolation',
    settings: ['isolation=repeatable-read', 'snapshot-isolation=on'],
    citation: '`mariadbd --help` with --verbose, "innodb-snapshot-isolation"',
  },
  ...withReserve(
    'read committed',
    'repeatable-read',
    `${PAGE}, "REPEATABLE READ": plain reads use the snapshot of the first one`,
  ),
  {
    guarantee: 'snapshot isolation',
    settings: ['isolation=repeatable-read', 'snapshot-isolation=off'],
    faults: [],
    promised: 'not promised',
    citation: `${PAGE}, "REPEATABLE READ": only plain reads use the snapshot, and writes take locks`,
  },
  ...withReserve('read committed', 'read-committed', `${PAGE}, "READ COMMITTED"`),
  {
    ...YES,
    guarantee: 'read uncommitted',
    settings: ['isolation=read-uncommitted'],
    citation: `${PAGE}, "READ UNCOMMITTED"`,
  },
]
