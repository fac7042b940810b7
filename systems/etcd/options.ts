/** Defines the etcd settings that `--set name=value` accepts. */
import { explained, type OptionTable } from '../../harness/contracts/options.ts'

export const options = {
  reads: {
    ...explained(
      ['linearizable', 'reads agree with the leader first'],
      ['serializable', 'the node answers from its own state, which may be old'],
    ),
    values: ['linearizable', 'serializable'],
    default: 'linearizable',
  },
  fsync: {
    ...explained(
      ['off', 'etcd runs with --unsafe-no-fsync, and never syncs its log'],
      'harmless to a killed process, not to a power loss',
    ),
    values: ['on', 'off'],
    default: 'on',
  },
  snapshots: {
    ...explained(
      ['rare', 'as etcd does it by default'],
      ['often', 'after 100 entries, 10 kept, so a node that was away gets a snapshot'],
      ['constantly', 'after 10, 5 kept'],
      'releases before 3.5.14 always keep 5000',
    ),
    values: ['rare', 'often', 'constantly'],
    default: 'rare',
  },
  'backend-commits': {
    ...explained(
      ['rare', 'a member commits its database every minute and not every 100 ms (--backend-batch-interval)'],
      'it syncs its log as before',
    ),
    values: ['default', 'rare'],
    default: 'default',
  },
  peers: {
    ...explained([
      'proxied',
      'members reach one another through a proxy of ordeal that understands their messages, so that rules can be put to them',
    ]),
    values: ['direct', 'proxied'],
    default: 'direct',
  },
  recipe: {
    ...explained(
      ['lock', 'holders of the workload leadership call Lock and commit by a transaction'],
      ['election', 'they call Campaign and Proclaim'],
    ),
    values: ['lock', 'election'],
    default: 'lock',
  },
  elections: {
    ...explained(
      ['slow', 'a follower waits 3 s and not 1 s before it stands for election (--election-timeout)'],
      ['fast', '300 ms, with a heartbeat every 30 ms'],
    ),
    values: ['default', 'slow', 'fast'],
    default: 'default',
  },
  'watch-progress': {
    ...explained(['often', 'a watch that asked for it hears of progress every 100 ms, and not every 10 minutes']),
    values: ['default', 'often'],
    default: 'default',
  },
  compaction: {
    ...explained(['slow', 'a compaction removes one revision in each batch and not 1000, so faults hit it halfway']),
    values: ['default', 'slow'],
    default: 'default',
  },
  ballast: {
    ...explained([
      'on',
      'each client also fills the log with 256 kB a second that change no key, so that new segments begin',
    ]),
    values: ['off', 'on'],
    default: 'off',
    omitsDefault: true,
  },
} as const satisfies OptionTable
