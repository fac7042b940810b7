/**
 * Lets a scenario's script wait for a condition, such as a new leader, a certain message or nodes that have caught up.
 * It checks the cluster repeatedly until the condition holds or the deadline passes.
 */

import type { ClientRequest } from '../contracts/client.ts'
import type { Condition, ScriptAnswer } from '../contracts/script.ts'
import { type Awaitable, after, type ScriptRuntime, type Steps, settled } from '../contracts/script-runtime.ts'
import type { NodeStatus } from '../core/raft/evidence.ts'

/**
 * The result of checking a condition once. `met` is set if it holds. Otherwise `seen` describes what was found instead,
 * such as 'n2 do not answer'.
 */
type Look = Pick<ScriptAnswer, 'met' | 'seen'>

/** The deadline of a single request that tests whether a node is ready. */
const READY_CALL_MS = 1_000
/**
 * The polling interval while a script waits for a condition. The simulator uses it only when waiting for nodes to
 * answer, and checks other conditions after every event.
 */
export const POLL_MS = 50

/** `ready` is a probe request: a node is ready if it answers with ok. The probes are not recorded in the history. */
export function* waitFor(
  condition: Condition,
  endNs: number,
  runtime: ScriptRuntime,
  ready: ClientRequest,
): Steps<Look> {
  const look = lookingFor(condition, endNs, runtime, ready)
  let seen = yield* settled(look())
  while (seen.met === undefined && runtime.nowNs() < endNs) {
    const pause = condition.is === 'ready' ? runtime.sleep(POLL_MS) : runtime.change(endNs)
    seen = yield* settled(after(pause, look))
  }
  return seen
}

/**
 * Returns a function that checks the condition once. It is not a generator function, because the simulator calls it
 * after every event.
 */
function lookingFor(
  condition: Condition,
  endNs: number,
  runtime: ScriptRuntime,
  ready: ClientRequest,
): () => Awaitable<Look> {
  const leftMs = () => Math.max(0, (endNs - runtime.nowNs()) / 1e6)
  switch (condition.is) {
    case 'messages': {
      const search = runtime.search(condition.all)
      if (search === undefined) return () => ({ seen: 'no message can be seen' })
      return () =>
        after(search(leftMs()), (records) =>
          records === undefined ? { seen: 'a message is missing' } : { met: { records } },
        )
    }
    case 'ready': {
      const { nodes } = condition
      return () =>
        after(runtime.answers(nodes, ready, Math.max(1, Math.min(leftMs(), READY_CALL_MS))), (answers) => {
          const silent = nodes.filter((_, i) => answers[i] !== true)
          return silent.length === 0 ? { met: {} } : { seen: `${silent.join(', ')} do not answer` }
        })
    }
    case 'leader':
      return () =>
        after(runtime.cluster.status?.(), (statuses = []) => leaderMet(condition.among, condition.termAbove, statuses))
    case 'caught-up':
      return () =>
        after(runtime.cluster.status?.(), (statuses = []) =>
          caughtUp(condition.nodes, condition.indexAtLeast, statuses),
        )
  }
}

/**
 * Checks whether one of the nodes `among` claims to lead a term above `termAbove`. If several do, the highest term
 * counts. This function is exported only for tests.
 */
export function leaderMet(among: readonly string[], termAbove: number, statuses: readonly NodeStatus[]): Look {
  const claims = statuses
    .filter(({ node, leader, term }) => leader === node && among.includes(node) && term > termAbove)
    .sort((a, b) => b.term - a.term)
  const [leader] = claims
  return leader === undefined ? { seen: describeStatuses(statuses) } : { met: { leader } }
}

/**
 * Checks whether these nodes all have the same applied index, which must be at least `indexAtLeast`. This function is
 * exported only for tests.
 */
export function caughtUp(nodes: readonly string[], indexAtLeast: number, statuses: readonly NodeStatus[]): Look {
  const applied = nodes.map((node) => statuses.find((status) => status.node === node)?.appliedIndex)
  const [first] = applied
  const isMet = first !== undefined && first >= indexAtLeast && applied.every((index) => index === first)
  return isMet ? { met: {} } : { seen: describeStatuses(statuses) }
}

function describeStatuses(statuses: readonly NodeStatus[]): string {
  if (statuses.length === 0) return 'no node answers'
  return statuses
    .map(
      ({ node, leader, term, appliedIndex }) =>
        `${node}: leader ${leader ?? 'none'}, term ${term}, applied ${appliedIndex}`,
    )
    .join('; ')
}
