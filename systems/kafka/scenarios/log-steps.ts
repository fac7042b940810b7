/**
 * Steps for scripts that test a replicated log: finding its leader, sending and polling records, and ending an attempt.
 */
import type { ClientRequest } from '../../../harness/contracts/client.ts'
import { NotReached, type ScriptContext } from '../../../harness/contracts/script.ts'
import { invoke, now, SCRIPT_KEY, type Step, sleep } from '../../../harness/contracts/script-steps.ts'

/** The readiness probe uses a separate log, so that the script's log contains only the script's records. */
export const READY: ClientRequest = { f: 'poll', key: 'ready', value: 'beginning' }

const LEADER: ClientRequest = { f: 'leader', key: SCRIPT_KEY, value: null }
const CALL_MS = 2_000
const SEND_MS = 10_000
/** The limit on retries of one request. With the pauses between them, this many tries outlast any deadline. */
const TRIES_MAX = 200
const PAUSE_MS = 250

export function send(value: number): ClientRequest {
  return { f: 'send', key: SCRIPT_KEY, value }
}

export type PartitionLead = { readonly leader: string; readonly epoch: number; readonly operation: number }

/**
 * Asks the nodes in `asked` in turn, until one reports a leader among them whose epoch is at least `minEpoch`.
 * Replies identify the leader by its position in `nodes`, counted from 1.
 */
export function* leadership(
  nodes: readonly string[],
  asked: readonly string[],
  minEpoch: number,
  deadlineMs: number,
): Step<PartitionLead> {
  const endNs = (yield* now()) + deadlineMs * 1e6
  for (let tries = 0; tries < TRIES_MAX && (yield* now()) < endNs; tries++) {
    const { operation, completion } = yield* invoke(asked[tries % asked.length] ?? '', LEADER, CALL_MS)
    const [number = 0, epoch = 0] = completion.type === 'ok' ? (completion.value as readonly number[]) : []
    const leader = nodes[number - 1]
    if (leader !== undefined && asked.includes(leader) && epoch >= minEpoch) return { leader, epoch, operation }
    yield* sleep(PAUSE_MS)
  }
  throw new NotReached(`not within ${deadlineMs} ms: a leader among ${asked.join(', ')}`)
}

/**
 * Polls the log from its beginning until a poll returns this value or the time is up. Returns the last poll that was
 * answered. Without a value, any answer will do.
 */
export function* pollUntil(node: string, log: string, value: number | undefined, deadlineMs: number): Step<number> {
  const endNs = (yield* now()) + deadlineMs * 1e6
  let answered: number | undefined
  for (let tries = 0; tries < TRIES_MAX && (yield* now()) < endNs; tries++) {
    const { operation, completion } = yield* invoke(node, { f: 'poll', key: log, value: 'beginning' }, CALL_MS)
    if (completion.type === 'ok') {
      answered = operation
      if (value === undefined || valuesIn(completion.value).includes(value)) break
    }
    yield* sleep(PAUSE_MS)
  }
  if (answered === undefined) throw new NotReached(`${node} answered no poll within ${deadlineMs} ms`)
  return answered
}

/** The value of the final record. It is higher than any value that a script sends. */
const LAST = 1_000

/** Sends a final record, and then polls through every node until the log shows that record. Returns its value. */
export function* closing({ nodes, tell }: Pick<ScriptContext, 'nodes' | 'tell'>): Step<number> {
  const value = yield* lastSent(nodes[0] ?? '', 20_000)
  for (const node of nodes) tell.operation(`final-${node}`, yield* pollUntil(node, SCRIPT_KEY, value, 15_000))
  return value
}

/**
 * Sends the final record and returns its value. Each retry uses a new value, because the previous outcome may be
 * unknown.
 */
function* lastSent(node: string, deadlineMs: number): Step<number> {
  const endNs = (yield* now()) + deadlineMs * 1e6
  for (let tries = 0; tries < TRIES_MAX && (yield* now()) < endNs; tries++) {
    const { completion } = yield* invoke(node, send(LAST + tries), SEND_MS)
    if (completion.type === 'ok') return LAST + tries
    yield* sleep(PAUSE_MS)
  }
  throw new NotReached('no last record was acknowledged')
}

function valuesIn(value: unknown): readonly unknown[] {
  const records = (value as { readonly records?: readonly (readonly unknown[])[] } | null)?.records ?? []
  return records.map(([, sent]) => sent)
}
