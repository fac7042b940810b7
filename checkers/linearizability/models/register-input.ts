/**
 * Parses the invocations of register operations, which are the same for every register model: read null, write v, cas
 * [from, to].
 */
import type { RegisterInput } from 'porcupine-ts'
import type { Json } from '../../../harness/core/json.ts'
import { isScalar } from '../history-model.ts'

/**
 * Returns the model's input, or a sentence that says what is wrong. Null cannot be written, because it means that
 * nothing was written yet.
 */
export function registerInput(f: string, invoked: Json): RegisterInput | string {
  switch (f) {
    case 'read':
      return { f, value: null }
    case 'write':
    // `write-after-range` and `slow-write` count as plain writes. The other data that they read is not part of this
    // register.
    case 'write-after-range':
    case 'slow-write':
      return isScalar(invoked)
        ? { f: 'write', value: invoked }
        : `a write of ${JSON.stringify(invoked)}, which is no plain value`
    case 'cas': {
      if (!Array.isArray(invoked) || invoked.length !== 2) return `a cas of ${JSON.stringify(invoked)}, not [from, to]`
      const [from, to] = invoked as readonly Json[]
      return isScalar(from) && isScalar(to)
        ? { f, value: [from, to] }
        : `a cas of ${JSON.stringify(invoked)}, not of plain values`
    }
    default:
      return `the model knows no function '${f}'`
  }
}
