/** Waits for the conditions of scripts: looks at the cluster until the condition holds or its deadline has passed. */

import type { ClientRequest } from '../contracts/client.ts'
import type { Condition, ScriptAnswer } from '../contracts/script.ts'
import { type Awaitable, after, type ScriptRuntime, type Steps, settled } from '../contracts/script-runtime.ts'
import type { NodeStatus } from '../core/raft/evidence.ts'

/** `seen`: what the cluster looked like, if the condition does not hold. */
type Look = Pick<ScriptAnswer, 'met' | 'seen'>

/** For one call that asks a node whether it is ready. */
const READY_CALL_MS = 1_000
/** Between two looks, where looking again has its price. */
export const POLL_MS = 50

/** `ready`: a node that answers it with ok is ready. Its answers are not part of the history. */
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

/** One look at the cluster. The simulator takes one after each event, so it is no generator. */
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

/** Exported for its tests. Of two that claim to lead, the one of the higher term does. */
export function leaderMet(among: readonly string[], termAbove: number, statuses: readonly NodeStatus[]): Look {
  const claims = statuses
    .filter(({ node, leader, term }) => leader === node && among.includes(node) && term > termAbove)
    .sort((a, b) => b.term - a.term)
  const [leader] = claims
  return leader === undefined ? { seen: inWords(statuses) } : { met: { leader } }
}

/** Exported for its tests. */
export function caughtUp(nodes: readonly string[], indexAtLeast: number, statuses: readonly NodeStatus[]): Look {
  const applied = nodes.map((node) => statuses.find((status) => status.node === node)?.appliedIndex)
  const [first] = applied
  const isMet = first !== undefined && first >= indexAtLeast && applied.every((index) => index === first)
  return isMet ? { met: {} } : { seen: inWords(statuses) }
}

function inWords(statuses: readonly NodeStatus[]): string {
  if (statuses.length === 0) return 'no node answers'
  return statuses
    .map(
      ({ node, leader, term, appliedIndex }) =>
        `${node}: leader ${leader ?? 'none'}, term ${term}, applied ${appliedIndex}`,
    )
    .join('; ')
}
