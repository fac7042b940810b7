/** etcd-io/etcd#17529: if a stream's buffer is full, a watch that needs compacted events is not canceled. It skips them. */
import type { DirectedScenario, Script, ScriptContext } from '../../../../harness/contracts/script.ts'
import { begin, finish, now, ready, sleep, succeed } from '../../../../harness/contracts/script-steps.ts'
import { reached, watchesOf, watchGuarantees } from './facts.ts'
import { CALL_MS, change, ON_WATCHES, puts, stream, WATCHED } from './steps.ts'

/**
 * This many unread responses block a watch stream. etcd buffers 128 (mvcc/watchable_store.go, chanBufLen), and gRPC
 * holds some 20 more of this size.
 */
const BLOCKING_RESPONSES = 200
const VALUE_BYTES = 32_000
const FILLING_WATCHES = 80
const FILLING_CHANGES = 3
const LATE_WATCH_MS = 3_000
const STALL_MS = LATE_WATCH_MS + 1_500

export const watchOnBlockedStream: DirectedScenario = {
  ...ON_WATCHES,
  name: 'watch-on-blocked-stream',
  summary: 'a watch that needs compacted events is canceled and never skips them (API guarantees, "Reliable")',
  upstream: 'etcd-io/etcd#17529',
  forms: [
    {
      name: 'compacted',
      nodes: 1,
      by: 'clients',
      summary: 'a client stops reading, and adds a watch from a compacted revision to its stream',
    },
  ],
  script,
  facts(notes, { history }) {
    const [late, ...filling] = watchesOf(notes, history)
    const { last = 0 } = notes.numbers
    const created = late?.created ?? last
    const unread = filling
      .flatMap(({ messages }) => messages)
      .filter((message) => 'events' in message && message.events.every(([revision]) => revision <= created)).length
    const op = notes.operations['watch']
    return [
      reached(
        'stream-blocked',
        unread >= BLOCKING_RESPONSES,
        `unread responses filled the stream when the watch was created (${unread} of them)`,
        op,
      ),
      reached('change-after-creation', created < last, `revision ${last} came after the watch was created`, op),
      watchGuarantees(notes, history),
    ]
  },
}

function* script({ nodes, tell }: ScriptContext): Script {
  const [node = ''] = nodes
  yield* ready(nodes, 30_000)
  const start = yield* puts(node, 1)
  const compacted = yield* puts(node, 2, 3)
  yield* succeed(node, { f: 'compact', value: compacted }, CALL_MS)
  const filling = Array.from({ length: FILLING_WATCHES }, () => ({ key: 'large', start: compacted + 1 }))
  const watches = [{ ...WATCHED, start, createAfterMs: LATE_WATCH_MS }, ...filling]
  const request = stream({ watches, stallMs: STALL_MS, until: compacted + FILLING_CHANGES + 1 }, STALL_MS + CALL_MS)
  const beganNs = yield* now()
  const watch = yield* begin(node, request, STALL_MS + CALL_MS)
  tell.operation('watch', watch)
  tell.moment(
    'stalled',
    beganNs,
    `A client stops reading its stream. When the buffers are full, it adds a watch from the compacted revision ${start}.`,
  )
  yield* sleep(1_000)
  for (let n = 0; n < FILLING_CHANGES; n++)
    yield* change(node, { writes: [['large', 10 + n]], valueBytes: VALUE_BYTES })
  yield* sleep(Math.max(0, Math.round(STALL_MS - ((yield* now()) - beganNs) / 1e6)))
  tell.number(
    'last',
    yield* change(node, {
      writes: [
        ['k', 4],
        ['large', 5],
      ],
    }),
  )
  tell.moment('changed', yield* now(), 'The client reads again, and the watched key changes.')
  yield* finish(watch)
}
