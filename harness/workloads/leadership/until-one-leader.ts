/** The final phase of `leadership`: asks all nodes in rounds, until they have shown the same single leader for several rounds. */
import { DONE, type Generator } from '../../contracts/generator.ts'
import type { Claim } from '../../core/election.ts'
import { pending } from '../../generator/steps.ts'

const ROUND_NS = 100_000_000
/** Several rounds must agree, because a single round could show a deposed leader just before it steps down. */
const STABLE_ROUNDS = 5

type State = {
  readonly nodes: number
  readonly dueNs: number
  /** The number of nodes that were asked in this round. */
  readonly asked: number
  /**
   * The answers of this round: a leader's node and token, null from a follower, or undefined if a node did not answer.
   */
  readonly answers: readonly (string | null | undefined)[]
  readonly leader?: string | null | undefined
  readonly stableRounds: number
}

export function untilOneLeader(nodes: number): Generator {
  return generatorOf({ nodes, dueNs: 0, asked: 0, answers: [], stableRounds: 0 })
}

function generatorOf(state: State): Generator {
  const { nodes, dueNs, asked, stableRounds } = state
  return {
    next({ timeNs, free }) {
      if (stableRounds === STABLE_ROUNDS) return DONE
      if (timeNs < dueNs) return pending(this, dueNs)
      if (asked === nodes || !free.includes(asked)) return pending(this, undefined)
      const op = { worker: asked, f: 'leads', value: null }
      return { type: 'op', op, next: generatorOf({ ...state, asked: asked + 1 }) }
    },
    update({ type, worker, f, value, timeNs }) {
      if (asked === 0 || type === 'invoke' || f !== 'leads') return this
      const token = type === 'ok' ? (value as Claim).token : undefined
      const answers = [...state.answers, typeof token === 'number' ? `${worker} ${token}` : token]
      if (answers.length < nodes) return generatorOf({ ...state, answers })
      const others = answers.filter((answer) => answer !== null)
      const leader = others.length === 1 ? others[0] : undefined
      const stable = leader === undefined ? 0 : leader === state.leader ? stableRounds + 1 : 1
      return generatorOf({ nodes, dueNs: timeNs + ROUND_NS, asked: 0, answers: [], leader, stableRounds: stable })
    },
  }
}
