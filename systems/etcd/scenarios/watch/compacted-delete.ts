/**
 * An etcd compaction must keep the events of its own revision, so that a watch can start there. In etcd-io/etcd#18089
 * it drops a delete event at that revision. In etcd-io/etcd#19179 it does so only when it resumes after a crash, and
 * had already removed the key's earlier revisions.
 */
import { operationOf } from '../../../../checkers/raft/facts/client-facts.ts'
import type { ClientRequest } from '../../../../harness/contracts/client.ts'
import type { DirectedScenario, ScriptContext } from '../../../../harness/contracts/script.ts'
import {
  begin,
  finish,
  invoke,
  kill,
  now,
  ready,
  type Step,
  sleep,
  start,
  succeed,
} from '../../../../harness/contracts/script-steps.ts'
import type { Write } from '../../../../harness/core/watch.ts'
import { reached, watchesOf, watchGuarantees } from './facts.ts'
import { CALL_MS, change, ON_WATCHES, puts, stream, WATCHED } from './steps.ts'

const GUARANTEE = 'a watch from the revision of a compaction gets the delete at that revision'
/**
 * The number of transactions that write unrelated keys, so that a compaction takes a few seconds with
 * `compaction=slow`.
 */
const FILLING_CHANGES = 5
const FILLING_KEYS = 100
const COMPACTION_MS = 40_000

export const watchCompactedDelete: DirectedScenario = {
  ...ON_WATCHES,
  name: 'watch-compacted-delete',
  summary: `${GUARANTEE} (API guarantees, "Resumable")`,
  upstream: 'etcd-io/etcd#18089',
  forms: [
    {
      name: 'plain',
      nodes: 1,
      by: 'clients',
      summary: 'a client deletes a key, compacts at that revision and watches from it',
    },
  ],
  *script(context) {
    const { node, compact, watch } = yield* deleteKey(context, 0)
    context.tell.operation('compact', (yield* invoke(node, compact, CALL_MS)).operation)
    context.tell.operation('watch', (yield* succeed(node, watch, CALL_MS)).operation)
  },
  facts(notes, { history }) {
    const isCompacted = operationOf(notes, history, 'compact')?.completion?.type === 'ok'
    const sentence = `the member compacted at revision ${notes.numbers['deleted']}, which is a delete`
    return [
      reached('compacted-at-delete', isCompacted, sentence, notes.operations['compact']),
      watchGuarantees(notes, history),
    ]
  },
}

export const watchAfterCompactionCrash: DirectedScenario = {
  ...ON_WATCHES,
  name: 'watch-after-compaction-crash',
  summary: `${GUARANTEE}, even if the member crashed while it compacted (API guarantees, "Resumable")`,
  upstream: 'etcd-io/etcd#19179',
  forms: [
    {
      name: 'kill',
      nodes: 1,
      by: 'clients',
      summary: 'the member is killed between two batches of the compaction',
      settings: { compaction: 'slow' },
    },
  ],
  *script(context) {
    const { tell } = context
    const { node, compact, watch } = yield* deleteKey(context, FILLING_CHANGES)
    const compaction = yield* begin(node, compact, COMPACTION_MS)
    tell.operation('compact', compaction)
    yield* sleep(500)
    tell.operation(
      'probe',
      (yield* succeed(node, stream({ watches: [{ ...WATCHED, start: 1 }], until: 1 }), CALL_MS)).operation,
    )
    tell.moment('killed', yield* kill(node), `${node} is killed during the compaction.`)
    yield* finish(compaction)
    tell.moment('restarted', yield* start(node), `${node} restarts and finishes the compaction.`)
    yield* ready([node], 30_000)
    // Request the same compaction again, to wait for the one that etcd resumed after the crash. etcd refuses the
    // request only after that one has ended (mvcc/kvstore.go, compactBarrier).
    tell.operation('compact-again', (yield* invoke(node, compact, COMPACTION_MS)).operation)
    tell.operation('watch', (yield* succeed(node, watch, CALL_MS)).operation)
  },
  facts(notes, { history }) {
    const { operations, numbers } = notes
    const hadBegun = watchesOf(notes, history, 'probe').some(({ messages }) =>
      messages.some((message) => 'compacted' in message),
    )
    const wasKilled = operationOf(notes, history, 'compact')?.completion?.type === 'info'
    const again = operationOf(notes, history, 'compact-again')?.completion
    const hasEnded = again?.type === 'ok' || again?.error?.code === 'OUT_OF_RANGE'
    return [
      reached(
        'compaction-begun',
        hadBegun,
        `the member began to compact at revision ${numbers['deleted']}, which is a delete`,
        operations['probe'],
      ),
      reached(
        'killed-in-compaction',
        wasKilled,
        'the member was killed before it answered the compaction',
        operations['compact'],
      ),
      reached(
        'compaction-resumed',
        hasEnded,
        'the restarted member finished the compaction',
        operations['compact-again'],
      ),
      watchGuarantees(notes, history),
    ]
  },
}

/**
 * Puts a key, writes some unrelated keys, and deletes the first key. Returns two unsent requests: a compaction at the
 * delete's revision, and a watch from that revision.
 */
function* deleteKey({ nodes, tell }: ScriptContext, fillingChanges: number): Step<Prepared> {
  const [node = ''] = nodes
  yield* ready(nodes, 30_000)
  yield* change(node, { writes: [['k-old', 1]] })
  for (let n = 1; n <= fillingChanges; n++)
    yield* change(node, {
      writes: Array.from({ length: FILLING_KEYS }, (_, at): Write => [`other${at}`, n * FILLING_KEYS + at]),
    })
  const deleted = yield* change(node, { writes: [['k-old', null]] })
  tell.number('deleted', deleted)
  tell.moment(
    'deleted',
    yield* now(),
    `A client deletes k-old at revision ${deleted}, and then compacts at that revision.`,
  )
  const until = yield* puts(node, 2)
  return {
    node,
    compact: { f: 'compact', value: deleted },
    watch: stream({ watches: [{ ...WATCHED, start: deleted }], until }),
  }
}

type Prepared = { readonly node: string; readonly compact: ClientRequest; readonly watch: ClientRequest }
