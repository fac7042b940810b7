/** Works on one key after another, with all workers. Jepsen calls this `independent/sequential-generator`. */
import { DONE, type Generator } from '../contracts/generator.ts'
import { type ActiveKey, askKeys, type Keys, updateKey } from './keys.ts'

/**
 * The next key begins when the previous key's generator is done, although its last operations may still be in progress.
 */
export function sequentialKeys(keys: Keys): Generator {
  return at(keys, undefined, 0)
}

function at(keys: Keys, active: ActiveKey | undefined, nextKey: number): Generator {
  return {
    next(context) {
      const asked = askKeys(keys, active, nextKey, context)
      if (asked === undefined) return DONE
      return { ...asked.step, next: at(keys, asked.active, asked.nextKey) }
    },
    update(event) {
      const updated = active === undefined ? undefined : updateKey(active, event)
      return updated === active ? this : at(keys, updated, nextKey)
    },
  }
}
