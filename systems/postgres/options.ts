/** Defines the PostgreSQL settings that `--set name=value` accepts. */
import { explained, type OptionTable } from '../../harness/contracts/options.ts'
import { ACCESS, ACCESS_PARTS } from '../sql/access.ts'

export const options = {
  isolation: {
    summary: 'the SQL level of transactions on the primary',
    values: ['serializable', 'repeatable-read', 'read-committed'],
    default: 'serializable',
  },
  access: {
    ...ACCESS,
    ...explained(
      ...ACCESS_PARTS,
      ['upsert', 'every second read is a conditional upsert that changes nothing'],
      ['whole-table', 'each key has a fresh table, and reads scan its whole index'],
    ),
    values: [...ACCESS.values, 'upsert', 'whole-table'],
  },
  'replica-reads': {
    summary: 'the SQL level of clients at replicas, which only read; --nodes 2 adds a replica and sets this',
    values: ['none', 'repeatable-read'],
    default: 'none',
  },
  batch: { ...explained(['on', 'one message carries a whole transaction']), values: ['off', 'on'], default: 'off' },
  hold: {
    ...explained(
      'how long a transaction that begins with a read waits before its first write',
      ['pg-locks', 'while it queries pg_locks five times'],
      ['until-released', 'for scenarios'],
    ),
    values: ['none', '100ms', '1s', '5s', 'pg-locks', 'until-released'],
    default: 'none',
  },
  backends: {
    ...explained(['few', '20 connections and hardly any workers, 27 backends in place of 136 in PostgreSQL 18']),
    values: ['usual', 'few'],
    default: 'usual',
  },
  fsync: {
    ...explained(['off', 'the server never syncs'], 'harmless to a killed process, not to a power loss'),
    values: ['on', 'off'],
    default: 'on',
  },
  'synchronous-commit': {
    ...explained(['off', 'a commit is acknowledged before its log is written'], 'even a kill then loses commits'),
    values: ['on', 'off'],
    default: 'on',
  },
} as const satisfies OptionTable
