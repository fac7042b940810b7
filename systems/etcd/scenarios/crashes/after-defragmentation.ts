/**
 * etcd-io/etcd#14685: a defragmentation commits the pending writes to the database, but not the index of the last
 * applied log entry (the consistent index). A member that crashes before its next commit applies these writes a second
 * time.
 */
import { acknowledged } from '../../../../checkers/raft/facts/client-facts.ts'
import { fact } from '../../../../checkers/raft/facts/sentences.ts'
import type { DirectedScenario, Script, ScriptContext } from '../../../../harness/contracts/script.ts'
import { now, ready, SCRIPT_KEY, succeed } from '../../../../harness/contracts/script-steps.ts'
import { ETCD_FUNCTIONS, revisionIn } from '../../../../harness/workloads/etcd-functions.ts'
import { DEADLINE_MS, GUARANTEES, restart, revisionContinues, writeAfterRestart } from './crash.ts'

export const crashAfterDefragmentation: DirectedScenario = {
  name: 'crash-after-defragmentation',
  summary: `a member applies each write once, also if it crashes after a defragmentation (${GUARANTEES}, "Revision")`,
  upstream: 'etcd-io/etcd#14685',
  systems: ['etcd'],
  forms: [
    {
      name: 'one-member',
      nodes: 1,
      by: 'clients',
      summary: 'write, defragment, kill',
      settings: { 'backend-commits': 'rare' },
    },
  ],
  functions: ['read', 'write', 'defragment'],
  schema: ETCD_FUNCTIONS,
  script,
  facts: (notes, { history }) => [
    fact('reached', 'defragmented', acknowledged(notes, history, 'defragmentation')),
    fact('held', 'revision-continues', revisionContinues(notes, history)),
  ],
}

function* script({ nodes: [node = ''], tell }: ScriptContext): Script {
  yield* ready([node], DEADLINE_MS)
  const { operation, completion } = yield* succeed(node, { f: 'write', key: SCRIPT_KEY, value: 1 }, DEADLINE_MS)
  tell.operation('before', operation)
  tell.moment('written', yield* now(), `A write gets revision ${revisionIn(completion.value)}.`)
  tell.operation('defragmentation', (yield* succeed(node, { f: 'defragment', value: null }, DEADLINE_MS)).operation)
  tell.moment('defragmented', yield* now(), `${node} defragments its database, which commits that write to it.`)
  yield* restart(node, tell, 'before its next commit')
  yield* succeed(node, { f: 'read', key: SCRIPT_KEY, value: null }, DEADLINE_MS)
  yield* writeAfterRestart(node, tell)
}
