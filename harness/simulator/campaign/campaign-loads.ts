/**
 * Lists the workloads that campaigns draw. Their generators and checkers are those of any other run, so each entry
 * holds only the extra data that a campaign needs.
 */
import { TRANSACTION } from '../../core/history/op.ts'
import { unknownName } from '../../core/nearest.ts'
import { CHANGE, WATCH_STREAM } from '../../core/watch.ts'
import type { Request } from '../../generator/source.ts'

/** The write and the read with which a client tests liveness. `value` is the next unused value, and grows by 1 with each write. */
export type LivenessProbe = { readonly [kind in 'write' | 'read']: (key: number, value: number) => Request }

export type CampaignLoad = {
  readonly name: string
  /** The relative frequency of the workload among those that a system can run. */
  readonly weight: number
  readonly probe: LivenessProbe
  /** The values from which each of the workload's own settings is drawn. The other settings keep their defaults. */
  readonly settings?: { readonly [name: string]: readonly string[] }
  /** The client timeouts to choose from at random, if the usual ones are too short for the workload's operations. */
  readonly deadlinesMs?: readonly number[]
}

/** The workload that campaigns use with `--standard`. Unlike those of other workloads, its operations are generated before the run. */
export const REGISTER = 'register'

const STATEMENTS = {
  pattern: ['random', 'random', 'random', 'random', 'lost-update', 'write-skew'],
  statements: ['2', '4', '8'],
  keys: ['2', '3', '5', '10'],
  'writes-per-key': ['4', '16', '32'],
  'key-choice': ['uniform', 'hot'],
}

/**
 * The liveness test for `bank`: each write pays into a new account, and each read reads the newest. On a single account, the checker would
 * have to try all subsets of dozens of retried writes of unknown outcome. Negative keys avoid the workload's own accounts.
 */
const NEW_ACCOUNTS: LivenessProbe = {
  write: (_, value) => ({ f: TRANSACTION, value: [['inc', -value, 1]] }),
  read: (_, next) => ({ f: TRANSACTION, value: [['r', -(next - 1), null]] }),
}

export const CAMPAIGN_LOADS: readonly CampaignLoad[] = [
  { name: REGISTER, weight: 35, probe: keyed('write', 'read') },
  { name: 'set', weight: 10, probe: keyed('append', 'read-list') },
  { name: 'fenced-lock', weight: 15, probe: keyed('acquire', 'holder', (value) => `c${value}`) },
  {
    name: 'watch',
    weight: 12,
    deadlinesMs: [2_000, 5_000],
    probe: {
      write: (_, value) => ({ f: CHANGE, value: { writes: [['ka0', value]] } }),
      read: () => ({ f: WATCH_STREAM, value: { watches: [{ key: 'ka0', start: 0 }], ms: 50 } }),
    },
  },
  { name: 'append', weight: 14, probe: transactions('append'), settings: STATEMENTS },
  { name: 'rw-register', weight: 6, probe: transactions('w'), settings: STATEMENTS },
  { name: 'bank', weight: 4, probe: NEW_ACCOUNTS, settings: { keys: ['2', '3', '5'], transfers: ['8'] } },
  { name: 'long-fork', weight: 4, probe: transactions('w'), settings: { keys: ['2', '3', '5'] } },
]

/** Throws UsageError UNKNOWN_WORKLOAD if campaigns do not draw this workload. */
export function campaignLoad(name: string): CampaignLoad {
  const load = CAMPAIGN_LOADS.find((each) => each.name === name)
  if (load !== undefined) return load
  const names = CAMPAIGN_LOADS.map((each) => each.name)
  throw unknownName('UNKNOWN_WORKLOAD', 'workload of campaigns', name, names)
}

function keyed(write: string, read: string, written = (value: number): Request['value'] => value): LivenessProbe {
  return {
    write: (key, value) => ({ f: write, value: written(value), key: `k${key}` }),
    read: (key) => ({ f: read, value: null, key: `k${key}` }),
  }
}

function transactions(write: 'append' | 'w'): LivenessProbe {
  return {
    write: (key, value) => ({ f: TRANSACTION, value: [[write, key, value]] }),
    read: (key) => ({ f: TRANSACTION, value: [['r', key, null]] }),
  }
}
