/**
 * etcd-io/etcd#15220: a member answers a watch's progress request at once with its current revision, although it has
 * not yet sent that watch the older events.
 */
import type { DirectedScenario } from '../../../../harness/contracts/script.ts'
import { ready, succeed } from '../../../../harness/contracts/script-steps.ts'
import { reached, watchesOf, watchGuarantees } from './facts.ts'
import { CALL_MS, ON_WATCHES, puts, stream, WATCHED } from './steps.ts'

/**
 * The script opens several watch streams, because one can miss the race. etcd sends a lagging watch its old events
 * every 100 ms, and may do so just before the progress request arrives.
 */
const STREAMS = ['watch', 'watch-2', 'watch-3', 'watch-4', 'watch-5', 'watch-6']

export const watchProgressRequest: DirectedScenario = {
  ...ON_WATCHES,
  name: 'watch-progress-request',
  summary: 'a progress notification comes after all events up to its revision (API guarantees, "Bookmarkable")',
  upstream: 'etcd-io/etcd#15220',
  forms: [
    { name: 'behind', nodes: 1, by: 'clients', summary: 'a watch from a past revision requests progress at once' },
  ],
  *script({ nodes, tell }) {
    const [node = ''] = nodes
    yield* ready(nodes, 30_000)
    const start = yield* puts(node, 1)
    const until = yield* puts(node, 2, 3)
    const request = stream({ watches: [{ ...WATCHED, start }], until, progressEveryMs: 20 })
    for (const name of STREAMS) tell.operation(name, (yield* succeed(node, request, CALL_MS)).operation)
  },
  facts(notes, { history }) {
    const early = STREAMS.find((name) => 'sent' in (watchesOf(notes, history, name)[0]?.messages[0] ?? {}))
    const sentence = 'a watch from a past revision requested progress before it had its events'
    return [
      reached('requested-while-behind', early !== undefined, sentence, notes.operations[early ?? 'watch']),
      watchGuarantees(notes, history),
    ]
  },
}
