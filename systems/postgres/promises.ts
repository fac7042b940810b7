/** Lists the guarantees that PostgreSQL's manual gives for each isolation level, with their sources. */
import type { Settings } from '../../harness/contracts/options.ts'
import type { PromiseRow } from '../../harness/contracts/system-facts.ts'
import type { IsolationName } from '../../harness/core/isolation.ts'
import { ISOLATION_FAULTS } from '../fault-groups.ts'

export const ISOLATION_PAGE = 'postgresql.org/docs/current/transaction-iso.html'
const STANDBY_PAGE = 'postgresql.org/docs/current/hot-standby.html'

const YES = { promised: 'promised', faults: ISOLATION_FAULTS } as const
const NO = { promised: 'not promised', faults: [] } as const

/** Returns the weakest isolation level that any transaction of the run uses. */
export function isolation({ isolation: level, 'replica-reads': reads }: Settings): IsolationName {
  if (level === 'read-committed') return level
  return level === 'serializable' && reads === 'none' ? level : 'snapshot-isolation'
}

export const promises: readonly PromiseRow[] = [
  {
    ...YES,
    guarantee: 'serializability',
    settings: ['isolation=serializable', 'replica-reads=none'],
    citation: `${ISOLATION_PAGE}, section 13.2: concurrent transactions have the same effect as if they ran one at a time`,
  },
  {
    ...YES,
    guarantee: 'snapshot isolation',
    settings: ['isolation=repeatable-read'],
    citation: `${ISOLATION_PAGE}, section 13.2.2: the level is implemented as snapshot isolation`,
  },
  {
    ...YES,
    guarantee: 'read committed',
    settings: ['isolation=read-committed'],
    citation: `${ISOLATION_PAGE}, section 13.2.1: a statement sees only what was committed before it began`,
  },
  {
    ...NO,
    guarantee: 'fresh or serializable reads at a replica, where they run at REPEATABLE READ',
    settings: ['replica-reads=repeatable-read'],
    citation: `${STANDBY_PAGE}: data reach a standby with a delay, and it has no Serializable level`,
  },
  {
    ...NO,
    guarantee: 'serializability',
    settings: ['isolation=repeatable-read'],
    citation: `${ISOLATION_PAGE}, section 13.2.2: business rules need explicit locks at this level`,
  },
  {
    ...NO,
    guarantee: 'snapshot isolation',
    settings: ['isolation=read-committed'],
    citation: `${ISOLATION_PAGE}, section 13.2.1: each statement has a snapshot of its own`,
  },
]
