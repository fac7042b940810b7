/**
 * The constants and script helpers that the etcd watch scenarios share, such as writing keys and building a watch
 * request.
 */
import type { ClientRequest } from '../../../../harness/contracts/client.ts'
import type { DirectedScenario, Script, ScriptContext } from '../../../../harness/contracts/script.ts'
import { READ } from '../../../../harness/contracts/script-opening.ts'
import { type Step, succeed } from '../../../../harness/contracts/script-steps.ts'
import { CHANGE, type Change, type Changed, type StreamRequest, WATCH_STREAM } from '../../../../harness/core/watch.ts'
import { WATCH_SCHEMA } from '../../../../harness/workloads/watch/schema.ts'

export const CALL_MS = 15_000
export const WATCHED = { key: 'k', prefix: true }

export const ON_WATCHES = {
  systems: ['etcd'],
  functions: ['read', CHANGE, WATCH_STREAM, 'compact'],
  schema: WATCH_SCHEMA,
  object: { checkers: ['watch'], ready: READ, closing },
} satisfies Partial<DirectedScenario>

/** Runs one transaction of puts and deletes, and returns its revision. */
export function* change(node: string, value: Change): Step<number> {
  const { completion } = yield* succeed(node, { f: CHANGE, value }, CALL_MS)
  return (completion.value as Changed).revision
}

/** Puts the values from `first` to `last`, each at a revision of its own. Returns the last revision. */
export function* puts(node: string, first: number, last = first): Step<number> {
  let revision = 0
  for (let value = first; value <= last; value++) revision = yield* change(node, { writes: [['k', value]] })
  return revision
}

export function stream(request: Omit<StreamRequest, 'ms'>, ms = CALL_MS): ClientRequest {
  return { f: WATCH_STREAM, value: { ...request, ms } }
}

/** The value of the final write. It is higher than any value that a script writes. */
const LAST_VALUE = 1_000_000

/**
 * Makes a final write, and watches from its revision on every node, so that the checker can see whether each node
 * delivers it.
 */
function* closing({ nodes }: Pick<ScriptContext, 'nodes'>): Script {
  const last = yield* puts(nodes[0] ?? '', LAST_VALUE)
  for (const node of nodes)
    yield* succeed(node, stream({ watches: [{ ...WATCHED, start: last }], until: last }), CALL_MS)
}
