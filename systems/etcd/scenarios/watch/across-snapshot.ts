/** etcd-io/etcd#15271: when a member installs a snapshot, its watches start again from their first revision. */
import { operationOf } from '../../../../checkers/raft/facts/client-facts.ts'
import { fact } from '../../../../checkers/raft/facts/sentences.ts'
import type { DirectedScenario, Script, ScriptContext } from '../../../../harness/contracts/script.ts'
import {
  begin,
  caughtUp,
  finish,
  kill,
  leaderAmong,
  messages,
  now,
  ready,
  rules,
  sleep,
  start,
  statusOf,
} from '../../../../harness/contracts/script-steps.ts'
import { reached, watchesOf, watchGuarantees } from './facts.ts'
import { snapshotWhileWatching } from './future-revision-facts.ts'
import { CALL_MS, ON_WATCHES, puts, stream, WATCHED } from './steps.ts'

/** The follower applies the first values one by one, and gets the others in a snapshot. */
const APPLIED = 4
const VALUES = 30
const WATCH_MS = 90_000

export const watchAcrossSnapshot: DirectedScenario = {
  ...ON_WATCHES,
  name: 'watch-across-snapshot',
  summary:
    'a watch gets each event once and in order, even if its member installs a snapshot (API guarantees, "Unique")',
  upstream: 'etcd-io/etcd#15271',
  forms: [
    {
      name: 'follower',
      nodes: 3,
      by: 'messages',
      summary: 'a follower delivers events, misses entries and gets a snapshot',
      settings: { snapshots: 'constantly' },
    },
  ],
  script,
  facts(notes, evidence) {
    const { history } = evidence
    const { applied = 0 } = notes.numbers
    const created = watchesOf(notes, history)[0]?.created ?? applied
    const sentence = `the watch existed before its member applied revision ${applied} and fell behind`
    return [
      reached('events-before-snapshot', created < applied, sentence, notes.operations['watch']),
      fact(
        'reached',
        'snapshot-while-watching',
        snapshotWhileWatching(notes, evidence, operationOf(notes, history, 'watch')),
      ),
      watchGuarantees(notes, history),
    ]
  },
}

function* script({ nodes, tell }: ScriptContext): Script {
  yield* ready(nodes, 30_000)
  const { node: L } = yield* leaderAmong(nodes, 0, CALL_MS)
  const [F = '', other = ''] = nodes.filter((node) => node !== L)
  tell.role('L', L)
  tell.role('F', F)
  const until = (yield* puts(F, 1)) + VALUES - 1
  const watch = yield* begin(F, stream({ watches: [{ ...WATCHED, start: 0 }], until }, WATCH_MS), WATCH_MS)
  tell.operation('watch', watch)
  yield* sleep(500)
  tell.number('applied', yield* puts(F, 2, APPLIED))
  const cutNs = yield* rules({ to: [F], types: ['append', 'snapshot'], action: { do: 'drop' } })
  tell.moment('F behind', cutNs, `${F} has applied the first changes of a watched key. Now it gets no more entries.`)
  yield* puts(L, APPLIED + 1, VALUES)
  yield* caughtUp([L, other], (yield* statusOf(L)).lastIndex, CALL_MS)
  // Restart the two up-to-date members, so that the follower needs a snapshot. Older etcd releases always keep 5000
  // entries for slow followers, but a restarted member loads only those after its snapshot.
  yield* kill(L, other)
  yield* rules()
  tell.moment(
    'restarted',
    yield* start(L, other),
    `${L} and ${other} commit more changes and restart with shortened logs.`,
  )
  yield* messages([{ type: 'snapshot', to: [F] }], 30_000)
  tell.moment('snapshot', yield* now(), `${F} gets a snapshot while the watch is open.`)
  yield* finish(watch)
}
