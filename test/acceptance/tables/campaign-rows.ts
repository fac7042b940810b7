/** The rows about the simulator's campaigns, and about the aimed faults that real clusters share with them. */
import { sum } from '../../bench/numbers.ts'
import { most, n, total } from './phrases.ts'

export const SIMULATOR = [
  [
    '10 000 random cases without a defect, over all workloads',
    'explore-10000-seeds',
    ([{ verdicts, markedCases }]) =>
      `${n(verdicts.valid)} valid; the rarest coverage mark in ${n(Math.min(...Object.values(markedCases)))} cases`,
  ],
  [
    'a search for each [deliberate bug](../generated/bugs.md)',
    'bugs-searched',
    ([{ caught, of, rows, byClientsAlone, clientBudget }]) =>
      `${caught} of ${of} found, by seed ${most(rows, 'seed')} at the latest; ${byClientsAlone} from the history alone, in the first failing seed or within ${clientBudget} seeds`,
  ],
  [
    '[defects that the campaigns were not written for](#unseen-defects)',
    'bugs-unseen',
    ([{ found, of, seeds }]) => `${found} of ${of} found within ${n(seeds)} seeds each`,
  ],
  [
    'the same 200 seeds on Node 22 and 24',
    'simulator-determinism',
    ([{ hashes }]) => (new Set(hashes).size === 1 ? 'the same events' : 'different events'),
  ],
  [
    'a failing case after `shrink`',
    'shrink-*',
    (runs) =>
      `at most ${most(runs, 'faults')} faults and ${most(runs, 'operations')} operations; at most ${most(runs, 'seconds', 1)} s`,
  ],
  [
    'six election algorithms, 1 000 seeds each',
    'elections-simulated',
    ([run]) => `${total(run.rows, 'valid')} runs valid, ${run.defectsFound} deliberate bugs found; ${n(run.seconds)} s`,
  ],
]

const hits = ([{ verdict, moments, inForce, operations }]) =>
  `${verdict}; ${n(operations)} operations; ${sum(Object.values(moments))} of ${inForce} faults hit a moment`

const searched = (searches) => `${total(searches, 'concluded')} of ${total(searches, 'draws')} draws had a conclusion`
const faultRates = ([{ now, release, ratio }]) =>
  `${n(now)} against ${n(release)}, which is ${ratio} times; the target is 3`

export const SEARCH = [
  [
    '[real bugs in six searches of 20 min](../findings/README.md#what-a-blind-search-finds), against 0.8.0',
    'search-bugs',
    ([{ now, release }]) =>
      `${now.count} against ${release.count}; ${now.withoutFilePoints} without \`file-points\`; ${now.wrong.length} findings false, ${now.untraced.length} untraced; the target is twice as many`,
  ],
  ['those searches', 'search-now-*', searched],
  ['the same searches with 0.8.0', 'search-release-*', searched],
  ['confirmed faults an hour on etcd, against 0.8.0', 'search-faults-etcd', faultRates],
  ['the same on RabbitMQ', 'search-faults-rabbitmq', faultRates],
]

export const AIMED = [
  ['etcd 3.7.5 with frequent snapshots, 10 min', 'aimed-etcd', hits],
  ['a quorum queue of RabbitMQ 4.3.6, 10 min', 'aimed-rabbitmq', hits],
  ['Kafka 4.4.0, 10 min', 'aimed-kafka', hits],
  [
    '[rabbitmq/ra#508](#aimed-against-random-faults) on RabbitMQ 4.0.5, in runs of 120 s',
    'aimed-ra-508',
    ([{ of, aimed, random }]) =>
      `aimed faults: ${aimed.found} of ${of} runs invalid; random faults: ${random.found} of ${of}`,
  ],
]
