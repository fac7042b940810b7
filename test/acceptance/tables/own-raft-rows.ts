/** The rows of docs/measured about the forms from outside. */
import { n, span, total, values } from './phrases.ts'

function held(runs) {
  const sum = (field) => total(runs, field)
  const logs =
    runs[0].logsAgree > 0 ? `; the logs confirmed ${sum('logsAgree')} and contradicted ${sum('logsContradict')}` : ''
  const time = runs[0].seconds === undefined ? '' : `; ${span(values(runs, 'seconds'))} s for ${runs[0].forms} forms`
  return `${sum('held')} of ${sum('attempts')} held, ${sum('violated')} violated; ${sum('reached')} of ${sum('tries')} tries reached${logs}${time}`
}

const found = ([{ bug, control }]) =>
  `violated in ${bug.violated} of ${bug.attempts}; the control held in ${control.held} of ${control.attempts}`

export const OWN_RAFT = [
  [
    'mistakes in a store on hashicorp/raft with frequent snapshots, under the forms of the two guarantees, which were written knowing them',
    'mistake-total',
    ([run]) =>
      `${run.convicted} of ${run.of} caught, ${run.repeated} of them in both repeats too; at most ${n(run.maxSeconds)} s`,
  ],
  [
    'the same mistakes under the default random faults, 60 s, one seed',
    'at-random-total',
    ([run]) => `${run.now} of ${run.of} found`,
  ],
  ['that store without a mistake, under the same forms', 'outside-hashicorp-*', held],
  ['etcd', 'outside-etcd-1 outside-etcd-2', held],
  [
    'all forms on the example store',
    'all-forms-*',
    (runs) => `${span(values(runs, 'seconds'))} s; ${total(runs, 'held')} of ${total(runs, 'attempts')} held`,
  ],
  ['a hand-written Raft without a mistake, on a busy machine', 'correct-hand-written-*', held],
  ['raft-kv, 1 000 seeds', 'outside-raft-kv', held],
  ['Consul, whose [consistent reads can be stale](../findings/hashicorp-raft.md)', 'outside-consul', held],
  ['ZooKeeper', 'outside-zookeeper', held],
  ['[hashicorp/raft: a verified read is stale](../findings/hashicorp-raft.md)', 'finding-hashicorp', found],
  [
    '[PySyncObj acknowledges a write that is rolled back](../findings/pysyncobj-rollback.md)',
    'finding-pysyncobj-rollback',
    found,
  ],
  ['[seaweedfs/raft loses a write after a rollback](../findings/seaweedfs-raft.md)', 'finding-seaweedfs', found],
  [
    '[PySyncObj drops its journal](../findings/pysyncobj-journal.md)',
    'finding-pysyncobj-journal',
    ([{ bug, control }]) => `${bug.verdict}; the control is ${control.verdict}`,
  ],
]
