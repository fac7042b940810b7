/**
 * Picks one of several generators at random for each operation, by weight. Jepsen's `mix` waits if the chosen member is
 * pending, whereas this one tries the other members.
 */

import { DONE, type Generator, type OpRequest } from '../contracts/generator.ts'
import type { Random } from '../core/random.ts'
import { earliest, pending } from './steps.ts'

/** `weight` is a positive integer. A member of weight 2 is tried first twice as often as a member of weight 1. */
export type WeightedGenerator = { readonly weight: number; readonly generator: Generator }

/**
 * Members that are done are dropped, and the generator is done when none is left. The random stream advances only when
 * there is an operation, so calls of `next` that return pending do not change later draws.
 */
export function mix(random: Random, members: readonly WeightedGenerator[]): Generator {
  return {
    next(context) {
      const drawing = random.copy()
      const untried = new Set(members.keys())
      const after = [...members]
      const ended = new Set<number>()
      let op: OpRequest | undefined
      let wakeAtNs: number | undefined
      while (untried.size > 0 && op === undefined) {
        const i = pickByWeight(drawing, members, untried)
        untried.delete(i)
        const member = members[i] as WeightedGenerator
        const step = member.generator.next(context)
        if (step.type === 'done') {
          ended.add(i)
          continue
        }
        after[i] = { ...member, generator: step.next }
        if (step.type === 'op') op = step.op
        else wakeAtNs = earliest(wakeAtNs, step.wakeAtNs)
      }
      const left = after.filter((_, i) => !ended.has(i))
      if (op !== undefined) return { type: 'op', op, next: mix(drawing, left) }
      return left.length === 0 ? DONE : pending(mix(random, left), wakeAtNs)
    },
    update: (event) =>
      mix(
        random,
        members.map((member) => ({ ...member, generator: member.generator.update(event) })),
      ),
  }
}

/**
 * Picks a generator at random by weight, and returns its index. It picks only from the indexes in `untried`, which must
 * not be empty.
 */
function pickByWeight(random: Random, members: readonly WeightedGenerator[], untried: ReadonlySet<number>): number {
  const candidates = [...untried]
  const weightOf = (i: number): number => members[i]?.weight ?? 0
  const total = candidates.reduce((sum, i) => sum + weightOf(i), 0)
  let ticket = random.integer(0, total - 1)
  for (const i of candidates) {
    ticket -= weightOf(i)
    if (ticket < 0) return i
  }
  return candidates[0] as number
}
