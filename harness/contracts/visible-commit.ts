import { plainValue } from '../core/history/plain-value.ts'
import { commit, firstToServe } from './outside-steps.ts'
import { NotReached } from './script.ts'
import { now, type Step, sleep } from './script-steps.ts'

const POLLS = 100
const POLL_MS = 100
const WRITE_EVERY_MS = 5

/**
 * Commits a write, and returns a node whose reads show it. Entries are applied in order, so even a weak read at that node must
 * then show every earlier write.
 * @example
 * const reader = yield* visibleCommit(nodes, 30_000)
 */
export function* visibleCommit(nodes: readonly string[], deadlineMs: number): Step<string> {
  const { reader } = yield* barrier(nodes, deadlineMs)
  if (reader === undefined) throw unseenWrite()
  return reader
}

/**
 * Works like `visibleCommit`, but returns the key of the write, and no reader if no read has shown it.
 * @example
 * const { key, reader } = yield* barrier(nodes, 30_000)
 */
export function* barrier(nodes: readonly string[], deadlineMs: number): Step<{ key: string; reader?: string }> {
  const among = [...new Set([(yield* commit(nodes, deadlineMs)).node, ...nodes])]
  const key = `barrier-${yield* now()}`
  yield* firstToServe(among, { f: 'write', key, value: 1 }, deadlineMs)
  for (let polls = 0; polls < POLLS; polls++) {
    const { node, completion } = yield* firstToServe(among, { f: 'read', key, value: null }, deadlineMs)
    if (plainValue(completion.value) === 1) return { key, reader: node }
    yield* sleep(POLL_MS)
  }
  return { key }
}

/**
 * Keeps writing to a new key, and returns a node that shows any of these writes. A store that dropped a barrier may drop many more.
 * @example
 * const reader = yield* anyVisibleWrite(nodes, 30_000)
 */
export function* anyVisibleWrite(nodes: readonly string[], deadlineMs: number): Step<string> {
  const beganNs = yield* now()
  const key = `barrier-${beganNs}`
  for (let value = 1; (yield* now()) < beganNs + POLLS * POLL_MS * 1e6; value++) {
    yield* firstToServe(nodes, { f: 'write', key, value }, deadlineMs)
    const { node, completion } = yield* firstToServe(nodes, { f: 'read', key, value: null }, deadlineMs)
    if (plainValue(completion.value) !== null) return node
    yield* sleep(WRITE_EVERY_MS)
  }
  throw unseenWrite()
}

function unseenWrite(): NotReached {
  return new NotReached(`no read showed a new write within ${(POLLS * POLL_MS) / 1000} s`, { triesMax: 2 })
}
