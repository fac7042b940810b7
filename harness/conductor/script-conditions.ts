/**
 * Waits for a script's condition: it checks the cluster repeatedly until the condition holds or the deadline passes.
 */

import type { ClientRequest } from '../contracts/client.ts'
import type { Condition, ScriptAnswer } from '../contracts/script.ts'
import { type Awaitable, after, type ScriptRuntime, type Steps, settled } from '../contracts/script-runtime.ts'
import type { NodeStatus } from '../core/raft/evidence.ts'

/** If the condition does not hold, `seen` describes the state of the cluster. */
type Look = Pick<ScriptAnswer, 'met' | 'seen'>

/** The deadline of a single request that tests whether a node is ready. */
const READY_CALL_MS = 1_000
/** The pause between two checks of a condition, when checking is expensive. */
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
          records === undefined ? { seen: 'not all of them came' } : { met: { records } },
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

/** If two nodes claim to lead, the one with the higher term counts. This function is exported only for tests. */
export function leaderMet(among: readonly string[], termAbove: number, statuses: readonly NodeStatus[]): Look {
  const claims = statuses
    .filter(({ node, leader, term }) => leader === node && among.includes(node) && term > termAbove)
    .sort((a, b) => b.term - a.term)
  const [leader] = claims
  return leader === undefined ? { seen: describeStatuses(statuses) } : { met: { leader } }
}

/** This function is exported only for tests. */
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
