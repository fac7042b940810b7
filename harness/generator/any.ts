/** Runs several generators side by side, for example those of the clients and the nemesis. Jepsen calls this `any`. */
import { DONE, type Generator } from '../contracts/generator.ts'
import { earliest, followedBy, pending } from './steps.ts'

/**
 * Takes the next operation from the first member that has one. Earlier members can therefore starve later ones that use
 * the same workers, whereas `mix` shares workers fairly. All members receive all events. The generator is done when all
 * members are done.
 */
export function any(...members: readonly Generator[]): Generator {
  return anyOf(members)
}

function anyOf(members: readonly Generator[]): Generator {
  return {
    next(context) {
      const after: Generator[] = []
      let wakeAtNs: number | undefined
      for (let i = 0; i < members.length; i++) {
        const step = (members[i] as Generator).next(context)
        if (step.type === 'done') continue
        after.push(step.next)
        if (step.type === 'op') {
          while (++i < members.length) after.push(members[i] as Generator)
          return followedBy(step, anyOf(after))
        }
        wakeAtNs = earliest(wakeAtNs, step.wakeAtNs)
      }
      return after.length === 0 ? DONE : pending(anyOf(after), wakeAtNs)
    },
    update(event) {
      const updated = members.map((member) => member.update(event))
      return updated.every((member, i) => member === members[i]) ? this : anyOf(updated)
    },
  }
}
