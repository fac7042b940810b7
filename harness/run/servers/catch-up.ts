/** After the last fault, this task waits until every replica has what the others had when the wait began. */
import type { Answer, Task } from '../../../nemesis/tasks/ask.ts'
import type { Replica } from '../../contracts/replica.ts'
import { because, type Doubt } from '../../core/doubts/doubt.ts'

/** `notChecked` is a sentence for the record, if the system could not tell. */
export type CaughtUp = { readonly doubts?: readonly Doubt[]; readonly notChecked?: string }

const POLL_MS = { first: 50, longest: 1_000 }
/** If this many first questions get no report at all, ordeal has no access to the positions, and waiting would not help. */
const TRIES = 4

export function* catchUp(members: readonly string[], withinMs: number): Task<CaughtUp> {
  if (members.length < 2) return {}
  const { nowNs: sinceNs = 0 } = yield { ask: 'now' }
  const race = new Race()
  let behind: readonly Replica[] | undefined
  for (let tries = 1; ; tries++) {
    const { replicas, failure } = yield* replicasOf(members)
    if (replicas !== undefined) behind = race.behind(replicas).filter(({ node }) => members.includes(node))
    else behind &&= behind.map(({ node }) => ({ node, problem: `it was behind when last seen, and then ${failure}` }))
    if (behind === undefined && (failure === undefined || tries === TRIES))
      return {
        notChecked: `Ordeal did not compare the replicas' positions, because ${failure ?? 'this system reports none'}.`,
      }
    const { nowNs = 0 } = yield { ask: 'now' }
    if (behind !== undefined && (behind.length === 0 || nowNs - sinceNs >= withinMs * 1e6)) break
    yield { ask: 'wait', ms: Math.min(POLL_MS.first * tries, POLL_MS.longest) }
  }
  const doubts = [...Map.groupBy(behind, ({ node }) => node)].map(([node, [first, ...others]]) => {
    const more = others.length === 0 ? '' : ` (${others.length + 1} of its replicas are behind)`
    const sentence = `${node} did not catch up within ${withinMs / 1000} s: ${first?.problem}${more}`
    return { ...because('replica-behind', sentence), ...(first?.key !== undefined && { key: first.key }) }
  })
  return { doubts }
}

/** Asks in the most precise way that the system has. The result is empty if it has none. */
function* replicasOf(members: readonly string[]): Task<Pick<Answer, 'replicas' | 'failure'>> {
  const own = yield { ask: 'replicas' }
  if (own.failure !== undefined) return { failure: `asking for the positions failed: ${own.failure}` }
  if (own.replicas !== undefined) return own
  const replicas: Replica[] = []
  for (const node of members) {
    const { failure, isInSync, statuses } = yield { ask: 'sync', node }
    if (statuses?.length === 0) return { failure: 'no node reported its position' }
    if (statuses !== undefined) {
      const silent = members.filter((member) => statuses.every((each) => each.node !== member))
      const known = statuses.map(({ node, appliedIndex }) => ({ node, appliedIndex }))
      return { replicas: [...known, ...silent.map((node) => ({ node, problem: 'it reports no position in the log' }))] }
    }
    if (failure === undefined && isInSync !== true) return {}
    replicas.push({ node, problem: failure })
  }
  return { replicas }
}

/** Only a replica's first position can raise the goal of its log, because a follower in a busy cluster never has the very last entry. */
class Race {
  readonly #goals = new Map<string | undefined, number>()
  readonly #counted = new Set<string>()

  behind(replicas: readonly Replica[]): readonly Replica[] {
    for (const { node, log, appliedIndex } of replicas) {
      if (appliedIndex === undefined || this.#counted.has(`${node} ${log}`)) continue
      this.#counted.add(`${node} ${log}`)
      this.#goals.set(log, Math.max(appliedIndex, this.#goals.get(log) ?? 0))
    }
    return replicas.flatMap(({ node, log, key, appliedIndex = Infinity, problem }) => {
      const goal = this.#goals.get(log) ?? 0
      const position = `it has applied ${appliedIndex} of ${goal} entries${log === undefined ? '' : ` of ${log}`}`
      const problems = [appliedIndex < goal ? position : [], problem ?? []].flat()
      return problems.length === 0 ? [] : { node, key, problem: problems.join(', and ') }
    })
  }
}
