/**
 * etcd-io/etcd#17780: a compaction at the revision of a delete removes the only record of that revision. A member that crashes
 * before it has stored the end of the compaction gives the same revision to another write.
 */
import { acknowledged } from '../../../../checkers/raft/facts/client-facts.ts'
import { fact } from '../../../../checkers/raft/facts/sentences.ts'
import type { DirectedScenario, Script, ScriptContext } from '../../../../harness/contracts/script.ts'
import { now, ready, sleep, succeed } from '../../../../harness/contracts/script-steps.ts'
import { ETCD_FUNCTIONS, revisionIn } from '../../../../harness/workloads/etcd-functions.ts'
import { DEADLINE_MS, GUARANTEES, restart, revisionContinues, writeAfterRestart } from './crash.ts'

export const crashDuringCompaction: DirectedScenario = {
  name: 'crash-during-compaction',
  summary: `the revision never decreases, also if a member crashes during a compaction (${GUARANTEES}, "Revision")`,
  upstream: 'etcd-io/etcd#17780',
  systems: ['etcd'],
  forms: [
    {
      name: 'one-member',
      nodes: 1,
      by: 'clients',
      summary: 'delete, compact at that revision, kill',
      settings: { 'backend-commits': 'rare', compaction: 'slow' },
    },
  ],
  functions: ['read', 'write', 'delete', 'start-compaction'],
  schema: ETCD_FUNCTIONS,
  script,
  facts: (notes, { history }) => [
    fact('reached', 'compaction-started', acknowledged(notes, history, 'compaction')),
    fact('held', 'revision-continues', revisionContinues(notes, history)),
  ],
}

/**
 * The wait between starting the compaction and killing the member. The compaction's two batches of records take some 20
 * ms, and each full batch is committed at once (mvcc/kvstore_compaction.go). The delete is the last record of a batch,
 * so the mark that the compaction has ended stays uncommitted until the next periodic commit.
 */
const BATCHES_MS = 1_000
const DELETED_KEY = 'deleted'

function* script({ nodes: [node = ''], tell }: ScriptContext): Script {
  yield* ready([node], DEADLINE_MS)
  yield* succeed(node, { f: 'write', key: DELETED_KEY, value: 1 }, DEADLINE_MS)
  const { operation, completion } = yield* succeed(node, { f: 'delete', key: DELETED_KEY, value: null }, DEADLINE_MS)
  const revision = revisionIn(completion.value)
  tell.operation('before', operation)
  tell.moment('deleted', yield* now(), `A delete gets revision ${revision}.`)
  tell.operation(
    'compaction',
    (yield* succeed(node, { f: 'start-compaction', value: revision }, DEADLINE_MS)).operation,
  )
  tell.moment('compacting', yield* now(), `${node} starts a compaction at revision ${revision}.`)
  yield* sleep(BATCHES_MS)
  yield* restart(node, tell, 'before it commits the end of the compaction to its database')
  yield* writeAfterRestart(node, tell)
}
