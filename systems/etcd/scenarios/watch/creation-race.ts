/**
 * etcd starts a watch before it stores the option prev_kv (api/v3rpc/watch.go, recvLoop), so a response in between has no
 * previous values. No client can force that order; the script creates watches until it occurs.
 */
import type { DirectedScenario, Script, ScriptContext } from '../../../../harness/contracts/script.ts'
import { begin, finish, ready } from '../../../../harness/contracts/script-steps.ts'
import type { StreamResult, WatchResult } from '../../../../harness/core/watch.ts'
import { reached, watchesOf, watchGuarantees } from './facts.ts'
import { CALL_MS, ON_WATCHES, puts, stream } from './steps.ts'

const ROUNDS = 100
const WATCHES_PER_STREAM = 200

export const watchCreationRace: DirectedScenario = {
  ...ON_WATCHES,
  name: 'watch-creation-race',
  summary: 'a watch that asks for previous values gets them unless they are compacted (rpc.proto, prev_kv)',
  upstream: 'a race in etcd that has no known issue (docs/reference/watches.md)',
  forms: [
    {
      name: 'many',
      nodes: 1,
      by: 'clients',
      summary: 'clients create up to 80 000 watches while a key changes; an attempt can miss the race',
    },
  ],
  script,
  facts(notes, { history }) {
    const wereCreated = watchesOf(notes, history).some(({ created }) => created !== null)
    const sentence = 'clients created watches while the key changed, and nobody compacted'
    return [
      reached('watches-created', wereCreated, sentence, notes.operations['watch']),
      watchGuarantees(notes, history),
    ]
  },
}

function* script({ nodes, tell }: ScriptContext): Script {
  const [node = ''] = nodes
  yield* ready(nodes, 30_000)
  let revision = yield* puts(node, 1, 2)
  let isFound = false
  for (let round = 0; round < ROUNDS && !isFound; round++) {
    const streams: number[] = []
    for (const start of [revision, revision + 1, revision, revision + 1]) {
      const watches = Array.from({ length: WATCHES_PER_STREAM }, () => ({ key: 'k', start, previous: true }))
      streams.push(yield* begin(node, stream({ watches, until: start }), CALL_MS))
    }
    revision = yield* puts(node, 3 + round)
    for (const operation of streams) {
      const { type, value } = yield* finish(operation)
      tell.operation('watch', operation)
      isFound ||= type === 'ok' && (value as StreamResult).watches.some(lacksPrevious)
    }
  }
}

function lacksPrevious({ messages }: WatchResult): boolean {
  return messages.some((message) => 'events' in message && message.events.some((event) => event[3] === null))
}
