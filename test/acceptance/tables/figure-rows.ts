/**
 * The rows of the table in docs/measured, by section. A row has a description, the cases behind it (named as for
 * `npm run acceptance`), and a function that phrases the figure from the stored results of those cases.
 */

import { sum } from '../../bench/numbers.ts'
import { BROKERS } from './broker-rows.ts'
import { AIMED, SEARCH, SIMULATOR } from './campaign-rows.ts'
import { LAUNCHER } from './launcher-rows.ts'
import { CLOCKS, CONFIGURATION, OUTAGES } from './own-cluster-rows.ts'
import { OWN_RAFT } from './own-raft-rows.ts'
import { cost, count, most, n, named, span, total, valid, values } from './phrases.ts'
import { POWER_LOSS } from './power-rows.ts'
import { SHOP } from './shop.ts'

const failoversAndRate = ([{ failovers, shares }]) =>
  `${span(failovers)} failovers; ${span(shares.map((share) => 100 * share))} % of the successes of a run without faults`

const REAL_CLUSTERS = [
  [
    'etcd, 5 nodes, kills and partitions, 60 s',
    'etcd-kill-partition',
    ([run]) => `${run.verdict}; ${n(run.operations)} operations, ${run.faultsInForce} faults in force`,
  ],
  [
    'etcd, 5 nodes, `--nemesis all`, 180 s',
    'all-faults-etcd-*',
    (runs) => {
      const families = span(runs.map((run) => run.families - run.neverInForce.length))
      return `${valid(runs)}; ${families} fault families in force; ${count(runs, ({ left }) => Object.keys(left).length > 0)} left anything on the host`
    },
  ],
  [
    'a set on etcd, 3 nodes, the same faults',
    'set-5000',
    ([run]) => `${run.lost} of ${n(run.acknowledged)} acknowledged adds lost`,
  ],
  [
    'RabbitMQ 4.0.5 and 4.3.6, `--nemesis all`',
    'rabbitmq-all-*',
    (runs) => `${valid(runs)}; ${span(values(runs, 'families'))} fault families in force`,
  ],
  [
    'safe settings of RabbitMQ and Kafka; kill, pause, partition',
    'rabbitmq-queue-* rabbitmq-pubsub-* kafka-log-*',
    (runs) => {
      const anomalies = sum(runs.flatMap(({ found }) => Object.values(found)))
      return `${valid(runs)}; ${anomalies} of ${total(runs, 'acknowledged')} acknowledged messages lost, duplicated or out of order`
    },
  ],
  ['etcd under `kill,partition`, 5 seeds of 30 s', 'failovers-etcd', failoversAndRate],
  ['RabbitMQ under `kill,partition`, 2 seeds of 60 s', 'failovers-rabbitmq', failoversAndRate],
  ['Kafka under `kill,partition`, 2 seeds of 60 s', 'failovers-kafka', failoversAndRate],
  [
    '`reads=serializable`, `ack=auto` and `acks=1` under the default faults, 30 s',
    'unsafe-*',
    (cases) => `found in ${total(cases, 'caught')} of ${total(cases, 'of')} runs`,
  ],
  [
    'a store that elects after 10 s and loses writes, `partition:leader`',
    'slow-election',
    ([run]) => `invalid in ${run.invalid} of ${run.of} runs; ${run.short} with faults of 3 to 6 s`,
  ],
  [
    'unsafe settings of both brokers',
    'rabbitmq-auto-ack rabbitmq-no-confirms rabbitmq-transient kafka-control-*',
    (cases) => `the loss or duplicate is found in ${total(cases, 'caught')} of ${total(cases, 'of')} runs`,
  ],
  [
    "the leader's clock off by up to a day (etcd) or 30 minutes (brokers)",
    'etcd-wall-jump-* etcd-wall-hour-* rabbitmq-wall-clock-* kafka-wall-*',
    valid,
  ],
  ['start of three Kafka nodes, median', 'kafka-start', ([kafka]) => `${n(kafka.medianSeconds, 1)} s`],
  [
    'recovery after the leader is killed, median',
    'rabbitmq-recovery kafka-recovery',
    ([rabbitmq, kafka]) => `RabbitMQ ${n(rabbitmq.medianSeconds, 2)} s, Kafka ${n(kafka.medianSeconds, 2)} s`,
  ],
  [
    'watches of etcd, `--nemesis all`, 180 s',
    'watches-1 watches-2 watches-3',
    (runs) => {
      const checks = values(runs, 'allCheckers')
      const checkCost = `${most(checks, 'cpuSeconds', 1)} s of CPU and ${most(checks, 'megabytes')} MB`
      return `${valid(runs)}; up to ${most(runs, 'events')} events, checked in at most ${checkCost}`
    },
  ],
  [
    'etcd, 5 nodes, `members,kill,partition`, 180 s',
    'etcd-members-*',
    (runs) => `${valid(runs)}; ${span(runs.map((run) => run.removed + run.promoted))} removals and promotions`,
  ],
  [
    'Consul, kills and partitions, 3 seeds',
    'consul-consistent consul-stale',
    ([consistent, stale]) =>
      `\`reads=consistent\` is valid in ${consistent.asExpected}; \`reads=stale\` gives a stale read in ${stale.asExpected}`,
  ],
  [
    'every value of every setting, on each branch of etcd and RabbitMQ',
    'every-setting',
    (cases) =>
      `${total(cases, 'values')} values; ${cases.flatMap(({ refused }) => refused).length} refused before the start; ${cases.flatMap(({ problems }) => problems).length} fail`,
  ],
  [
    'images in the layouts of the vendors, from a registry on loopback',
    'vendor-images',
    (cases) =>
      `${valid(cases.filter(({ verdict }) => verdict))}; ${total(
        cases.filter(({ held }) => held),
        'held',
      )} scenarios held`,
  ],
]

const DIRECTED_SCENARIOS = [
  [
    'etcd, each form 10 times',
    'leader-crash-* minority-write-* figure-8*',
    (forms) =>
      `${forms.length} forms; reached and held in ${total(forms, 'held')} of ${total(forms, 'repeats')}; median ${span(values(forms, 'medianSeconds'))} s`,
  ],
  [
    'raft-kv, each form 1 000 times',
    'raft-kv-1000-repeats',
    ([run]) =>
      `${run.forms} forms; each reached and held in ${run.heldLeast < run.repeats ? 'at least ' : ''}${n(run.heldLeast)}; ${n(run.seconds)} s in all`,
  ],
  [
    'raft-kv, each form with [the defects that it must catch](../generated/bugs.md#which-form-catches-which-bug)',
    'raft-kv-catches',
    ([run]) =>
      `${run.forms} forms, ${run.bugs} defects, ${run.pairs} pairs; each pair violated in ${run.violatedLeast < run.seeds ? 'at least ' : ''}${run.violatedLeast} of ${run.seeds} seeds`,
  ],
]

const shrunk = ([{ faults, steps, seconds, failedAgain, of }]) =>
  `from ${faults} faults to ${steps} in ${n(seconds)} s; the result failed again in ${failedAgain} of ${of} runs`

const PLANS = [
  [
    'three etcd nodes under load: the delay within which 95 % of the steps were in force',
    'plan-timing',
    ([{ steps }]) =>
      Object.entries({
        cuts: 'cuts',
        heals: 'heals',
        pauses: 'pauses',
        kills: 'kills',
        logTriggers: 'cuts after a line in the log',
      })
        .map(([kind, name]) => `${name} ${n(steps[kind].inForceMs.p95)} ms`)
        .join('; '),
  ],
  [
    'a link that flaps every 100 ms for 5 s',
    'plan-timing',
    ([{ flap }]) => `${n(flap.seconds, 2)} s; packet counters show ${flap.counters.cuts} of ${flap.count} cuts`,
  ],
  [
    'simulated runs of 30 s whose written plan gives the same history, byte for byte',
    'written-plans',
    ([{ rows }]) => `${total(rows, 'same')} of ${total(rows, 'runs')}`,
  ],
  ['shrinking a stale read on etcd with `reads=serializable`', 'plan-shrink-etcd', shrunk],
  ['shrinking lost records on Kafka with `acks=1`', 'plan-shrink-kafka', shrunk],
]

const FAULTS = [
  [
    '100 ms of delay on one directed link of three nodes',
    'one-link-delayed',
    ([link]) => `${n(link.oneWayMs, 2)} ms; ${n(link.othersOneWayMs, 2)} ms on the other links`,
  ],
  [
    '10 % loss on one directed link',
    'one-link-lossy',
    ([link]) => `${link.percent} %; ${Math.max(link.otherWayPercent, link.otherPairPercent)} % on the other links`,
  ],
  [
    'helpers attached, no fault in force, 16 clients',
    'idle-helpers',
    ([{ ratio, bareRatio }]) =>
      `${n(ratio.together, 2)} times the time without helpers; two clusters without helpers differ by ${n(100 * Math.abs(bareRatio.together - 1), 1)} %`,
  ],
  [
    'TCP over a link that delays data by 10 ms',
    'bulk-at-10-ms',
    ([link]) => `${n(link.dataDelayedMbit / 1_000, 1)} Gbit/s`,
  ],
]

const INSTALLATION = [
  [
    'the commands of the README in an empty folder, from a tarball and from a git URL',
    'readme',
    (cases) => `${cases.flatMap(({ failed }) => failed).length} of ${total(cases, 'commands')} commands fail`,
  ],
  [
    '`ordeal run --system raft-kv --nemesis all`',
    'defaults-all-faults-100-seeds',
    ([run]) => `valid in ${run.valid} of ${run.seeds} seeds`,
  ],
  ['etcd, RabbitMQ and Kafka with no other option', 'defaults-etcd defaults-rabbitmq defaults-kafka', valid],
  [
    'operations a second on etcd without faults or a cap, by engine',
    'every-engine',
    ([result]) =>
      ['docker', 'rootless-docker', 'podman', 'rootless-podman']
        .map((name) => `${name} ${n(result[name].operationsPerSecond.uncapped)}`)
        .join(', '),
  ],
  [
    '[test your own system](../guide/test-your-own-system.md), including the installation',
    'compose-stale-read',
    ([{ runs, seconds }]) => `${runs[0].verdict} (${runs[0].anomalies?.join(', ')}) after ${seconds} s`,
  ],
  [
    'the tutorials in an empty folder, from a tarball or a git URL, on Node 22 and 24',
    'installation',
    (cases) => `${cases.flatMap(({ failed }) => failed).length} of ${total(cases, 'steps')} steps fail`,
  ],
  [
    'runs ended by a signal at random moments',
    'fifty-signals',
    ([{ asBefore, rows }]) => `${asBefore} of ${rows} left nothing behind and did not touch another user's cluster`,
  ],
  [
    'two runs at once, `--nemesis all`',
    'side-by-side',
    ([{ verdicts, nodes }]) =>
      `${verdicts.join(' and ')}; ${nodes.flatMap(({ changed }) => changed).length} changes to a node that its own run did not cause`,
  ],
]

const HISTORIES = [
  ['reading a 1 GB log of etcd', 'wal-1gb', ([read]) => `${n(read.seconds)} s, ${read.peakMb} MB`],
  [
    'the sentences of failing simulated runs, each checked against the history and the trace',
    'true-sentences',
    ([{ runs, defects, sentences, problems }]) =>
      `${problems} false of ${n(sentences)} in *What* and *Why*; ${runs} runs, ${defects} deliberate bugs`,
  ],
  [
    'checking and reporting a generated `register` history of eight hours at 1 000 operations a second',
    'overnight-register',
    ([
      {
        whole: { report, historyMb },
        tenth,
      },
    ]) =>
      `${n(report.cpuSeconds)} s of CPU and ${n(report.peakMb)} MB for a file of ${n(historyMb / 1000, 1)} GB; ` +
      `a tenth of the file takes ${n(tenth.report.cpuSeconds)} s`,
  ],
  ...Object.entries({
    etcd: 'etcd',
    rabbitmq: 'RabbitMQ 4.0.5, which has [a known bug](../findings/rabbitmq.md),',
  }).map(([name, system]) => [
    `20 minutes of ${system} under the default faults, beside other work`,
    `long-run-${name}`,
    ([run]) =>
      `${run.verdict}; ${n(run.peakMb)} MB of memory, ${n(run.diskMb)} MB of disk; finished ${run.secondsAfterMain} s after the main phase`,
  ]),
  [
    'the report of 100 000 operations',
    'report-page',
    ([page]) =>
      `${n(page.bytes / 1e6, 1)} MB, first paint ${page.firstPaintMs.median} ms, redraw ${n(page.redrawMs.median)} ms (medians)`,
  ],
  [
    'pages in Chromium at 1280 and 390 px, in both themes and by keyboard; the timeline of 100 000 operations',
    'report-pages',
    ([{ pages, screens, problems, firstPaintMs, redrawMs }]) =>
      `${pages} pages on ${screens} screens, ${problems.length} problems; first paint ${firstPaintMs} ms, redraw ${n(redrawMs)} ms (95th percentile)`,
  ],
]

const PORCUPINE = [
  [
    "Porcupine's 102 etcd histories; porcupine-ts uses one core, Porcupine both",
    'etcd-logs',
    ([logs]) =>
      `${n(logs.ratio)} times as fast as Porcupine; ${logs.wrong.length} verdicts wrong, ${logs.slower} histories slower`,
  ],
  [
    '1 000 000 operations on one register, 5 clients',
    'cas-register-time',
    ([{ rows }]) => {
      const { bestMs, residentMb, loadedMb } = rows.find(({ operations }) => operations === 1_000_000)
      return `${n(bestMs / 1_000, 2)} s, ${residentMb} MB, of which ${loadedMb} MB are in use before the check`
    },
  ],
  [
    'steps for ten times the operations',
    'cas-register-mean-growth cas-register-growth',
    ([mean, single]) =>
      `${n(mean.most, 2)} times as many on average, up to ${n(single.most, 1)} times for single histories`,
  ],
  [
    '1 000 000 operations of 20 clients, some crashed',
    'decider-speed',
    ([{ rows }]) =>
      `${span(
        rows.map(({ ms }) => ms / 1_000),
        1,
      )} s for each of ${rows.length} models`,
  ],
  [
    'random histories, decided by a direct algorithm and by search',
    'decider-histories',
    ([run]) => `${run.disagreements} disagreements in ${n(run.histories * run.deciders)}`,
  ],
  [
    'random histories of every shipped model, 1 s each',
    'shipped-histories',
    ([{ models, wrong, undecided }]) =>
      `${models} models; ${wrong} wrong; undecided: ${undecided.once} with unique values, ${undecided.repeated} with repeated values`,
  ],
]

const ISOLATION = [
  [
    'random histories at all levels, against enumeration',
    'isolation-exact-*',
    (cases) => `${total(cases, 'wrong')} of ${total(cases, 'histories')} wrong`,
  ],
  [
    '16 000 register transactions',
    'isolation-speed',
    ([{ rows }]) =>
      `serializable ${cost(named(rows, 'serializable'))}; snapshot isolation ${cost(named(rows, 'snapshot-isolation'))}`,
  ],
  [
    'the same at the five weak levels',
    'isolation-speed',
    ([{ rows }]) => {
      const weak = rows.filter(({ name, warmSeconds }) => warmSeconds !== undefined && name !== 'reading-sessions')
      return `${span(values(weak, 'seconds'), 2)} s in a new process, ${span(values(weak, 'warmSeconds'), 3)} s in a warm one`
    },
  ],
  [
    'causal, with 20 keys in place of 10 000 and sessions that only read',
    'isolation-speed',
    ([{ rows }]) => {
      const { seconds, warmSeconds } = named(rows, 'reading-sessions')
      return `${n(seconds, 2)} s in a new process, ${n(warmSeconds, 2)} s in a warm one`
    },
  ],
  ['100 000 transactions of 20 operations, serializable', 'isolation-speed', ([{ rows }]) => cost(named(rows, 'long'))],
  [
    '1 000 000 transactions on lists, strict serializable, the checker alone',
    'isolation-speed',
    ([{ rows }]) => cost(named(rows, 'lists')),
  ],
  ['ten times the transactions', 'isolation-speed', ([{ rows }]) => `at most ${most(rows, 'growth')} times the time`],
  [
    '`ordeal check --isolation serializable` of an EDN file with 1 000 000 list-append transactions, the whole command',
    'isolation-large-file',
    ([{ fileMegabytes, now, growth }]) =>
      `${n(now.cpuSeconds, 1)} s of CPU and ${n(now.megabytes)} MB for a file of ${n(fileMegabytes)} MB; ${growth} times the CPU time that a tenth of the file takes`,
  ],
  [
    'a counter history of 1 643 operations with stale reads, strict serializable, the whole command',
    'isolation-stale-counter',
    ([run]) => `exit ${run.status}; ${cost(run)}`,
  ],
]

export const SECTIONS = {
  'Real clusters': REAL_CLUSTERS,
  Scenarios: DIRECTED_SCENARIOS,
  'The guarantees from outside': OWN_RAFT,
  'Kafka and RabbitMQ': BROKERS,
  'Power loss and failing disks': POWER_LOSS,
  'An event-driven shop': SHOP,
  Simulator: SIMULATOR,
  'Aimed faults on real clusters': AIMED,
  'Blind search': SEARCH,
  Faults: FAULTS,
  'Clock skew': CLOCKS,
  Outages: OUTAGES,
  'Your own configuration': CONFIGURATION,
  'Plans of faults': [...PLANS, ...LAUNCHER],
  'Installation and shared hosts': INSTALLATION,
  'Histories and reports': HISTORIES,
  'porcupine-ts': PORCUPINE,
  'isolation-ts': ISOLATION,
}
