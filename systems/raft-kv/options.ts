/**
 * Defines the settings of raft-kv. They select variants of the algorithm that the Raft papers leave open, and a
 * deliberate bug.
 */
import {
  explained,
  LONG_RUN_OPERATIONS,
  type OptionTable,
  type SettingOption,
  type Settings,
  setting,
} from '../../harness/contracts/options.ts'
import { ELECTION_TIMEOUT_US_MIN } from './timing.ts'
import { WATCH_BUGS } from './watch/bugs.ts'
import { WATCH_RULES, type WatchRules } from './watch/rules.ts'

export const NO_BUG = 'none'

const READS: SettingOption = {
  ...explained(
    ['linearizable', 'by ReadIndex'],
    ['lease', 'by the clock, where check-quorum is on'],
    ['serializable', 'from the node asked, however old'],
  ),
  values: ['linearizable', 'lease', 'serializable'],
  default: 'linearizable',
}

export function raftKvOptions(bugs: readonly string[]): OptionTable {
  return {
    reads: READS,
    'pre-vote': {
      ...explained(['on', 'a candidate first asks whether it would be elected (dissertation 9.6)']),
      values: ['on', 'off'],
      default: 'on',
    },
    'check-quorum': {
      ...explained([
        'on',
        'a leader that hears no majority steps down, and nobody deposes one that is heard (dissertation 4.2.3)',
      ]),
      values: ['on', 'off'],
      default: 'on',
    },
    elections: {
      ...explained(['slow', 'election timeouts of 3 to 6 s instead of 1 to 2']),
      values: ['default', 'slow'],
      default: 'default',
    },
    batch: {
      summary: 'most entries in one AppendEntries',
      values: ['1000', '8', '1'],
      default: '1000',
    },
    snapshots: {
      summary: `entries applied after which the log is compacted; 20 are kept. Default in runs of more than ${LONG_RUN_OPERATIONS} operations: 1000`,
      values: ['never', '1000', '100', '30'],
      default: 'never',
      // Long runs need snapshots, because a node holds its whole log in memory and reads it at every start.
      defaultOfLongRuns: '1000',
    },
    members: {
      ...explained(['all', 'every node is a voter'], ['three', 'the first three are, the others wait to be added']),
      values: ['all', 'three'],
      default: 'all',
    },
    retries: {
      ...explained(
        ['on', 'a node sends a command again that may be lost'],
        'sessions see to it that it is applied once',
      ),
      values: ['on', 'off'],
      default: 'on',
    },
    sessions: {
      summary: 'most sessions that are remembered; each life of a node has one, and the least recently used expires',
      values: ['1000', '4', '2'],
      default: '1000',
      omitsDefault: true,
    },
    bug: {
      summary: 'a deliberate bug to be found; those named watch-* need the workload watch',
      values: [NO_BUG, ...bugs],
      default: NO_BUG,
    },
  }
}

/** The settings, parsed into the form that the algorithm uses. */
export type Features = {
  readonly reads: 'linearizable' | 'lease' | 'serializable'
  readonly preVote: boolean
  readonly checkQuorum: boolean
  readonly electionTimeoutUs: number
  readonly entriesMax: number
  readonly snapshotEvery: number
  readonly votersAtFirst: number
  readonly retries: boolean
  /** The most sessions that the state machine remembers, if that is not its default. */
  readonly sessionsMax?: number
  readonly watches: WatchRules
}

const SLOW_FACTOR = 3

export function featuresOf(settings: Settings): Features {
  const snapshots = setting(settings, 'snapshots')
  return {
    reads: setting(settings, 'reads') as Features['reads'],
    preVote: setting(settings, 'pre-vote') === 'on',
    checkQuorum: setting(settings, 'check-quorum') === 'on',
    electionTimeoutUs: ELECTION_TIMEOUT_US_MIN * (setting(settings, 'elections') === 'slow' ? SLOW_FACTOR : 1),
    entriesMax: Number(setting(settings, 'batch')),
    snapshotEvery: snapshots === 'never' ? Number.POSITIVE_INFINITY : Number(snapshots),
    votersAtFirst: setting(settings, 'members') === 'three' ? 3 : Number.POSITIVE_INFINITY,
    retries: setting(settings, 'retries') === 'on',
    ...(settings['sessions'] !== undefined && { sessionsMax: Number(settings['sessions']) }),
    watches: { ...WATCH_RULES, ...WATCH_BUGS.find(({ name }) => name === settings['bug'])?.rules },
  }
}
