/** Lets generators take turns, with one operation each: A, B, A, B, ... Jepsen calls this `flip-flop`. */
import { DONE, type Generator } from '../contracts/generator.ts'

/**
 * If the member whose turn it is has no operation yet, the other members wait too. All members receive all events. The
 * generator is done when the turn comes to a member that is done.
 */
export function flipFlop(...members: readonly [Generator, ...Generator[]]): Generator {
  return turn(members, 0)
}

function turn(members: readonly Generator[], at: number): Generator {
  return {
    next(context) {
      const step = (members[at] as Generator).next(context)
      if (step.type === 'done') return DONE
      const after = step.type === 'op' ? (at + 1) % members.length : at
      return { ...step, next: turn(members.with(at, step.next), after) }
    },
    update(event) {
      const updated = members.map((member) => member.update(event))
      return updated.every((member, i) => member === members[i]) ? this : turn(updated, at)
    },
  }
}
