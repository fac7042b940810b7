/** Runs several generators side by side until one of them ends. Jepsen calls this `shortest-any`. */
import { DONE, type Generator, type OpRequest } from '../contracts/generator.ts'
import { earliest, pending } from './steps.ts'

/**
 * Takes the next operation from the first member that has one, like `any`, but is done as soon as any member is done.
 * Each call of `next` costs O(members).
 */
export function shortestAny(...members: readonly Generator[]): Generator {
  return {
    next(context) {
      const after: Generator[] = []
      let op: OpRequest | undefined
      let wakeAtNs: number | undefined
      for (const member of members) {
        const step = member.next(context)
        if (step.type === 'done') return DONE
        // If an earlier member already has an operation, this member keeps its old state, so its own operation is not
        // lost.
        after.push(step.type === 'op' && op !== undefined ? member : step.next)
        if (step.type === 'op') op ??= step.op
        else wakeAtNs = earliest(wakeAtNs, step.wakeAtNs)
      }
      if (members.length === 0) return DONE
      const next = shortestAny(...after)
      return op === undefined ? pending(next, wakeAtNs) : { type: 'op', op, next }
    },
    update(event) {
      const updated = members.map((member) => member.update(event))
      return updated.every((member, i) => member === members[i]) ? this : shortestAny(...updated)
    },
  }
}
