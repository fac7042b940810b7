/** Builds the parts of a sentence about an operation: who did what, where and when. */
import type { RegisterInput } from 'porcupine-ts'
import { type History, NO_NAME } from '../../../harness/core/history/history.ts'
import type { KeyOperation, Revisioned } from '../history-model.ts'
import type { Deed, Suspect } from './finding.ts'

/** Describes an operation, for example as `process 4 read 3 at revision 7 on n2 (1.203 s to 1.215 s)`. */
export function operationText({ describe }: Pick<Suspect, 'describe'>, deed: Deed): string {
  return describe(deed.operation, ` ${did(deed)}`)
}

export function describerOf(history: History): Suspect['describe'] {
  const { process, origin, caller } = history.columns
  if (origin !== undefined) return ({ call }, deed) => origin(call) + deed
  const who = (index: number) => caller?.(index).subject ?? `process ${process[index]}`
  return (operation, deed) => `${who(operation.call)}${deed}${place(history, operation)}`
}

/** Describes the node and time of an operation, with a leading space, for example as ` on n2 (1.203 s to 1.215 s)`. */
function place({ columns }: History, operation: KeyOperation): string {
  const node = columns.node[operation.call] as number
  const seconds = (index: number) => `${((columns.time[index] as number) / 1e9).toFixed(3)} s`
  // The end time comes from the history, so it is also shown for an operation whose return was cut from the witness.
  const completion = columns.pair[operation.call] as number
  const end = operation.output === undefined || completion < 0 ? 'never answered' : `to ${seconds(completion)}`
  const when = end.startsWith('to') ? `${seconds(operation.call)} ${end}` : `${seconds(operation.call)}, ${end}`
  return `${node === NO_NAME || columns.caller ? '' : ` on ${columns.nodes[node]}`} (${when})`
}

function did({ operation, effect }: Deed): string {
  const input = operation.input as RegisterInput
  switch (input.f) {
    case 'read':
      return `read ${version(effect.observes ?? { value: null })}`
    case 'write':
      return `wrote ${version(effect.writes ?? input)}`
    case 'cas': {
      const [from, to] = input.value
      if (effect.writes !== undefined) {
        const { revision } = effect.writes
        return `changed ${from} to ${to}${revision === undefined ? '' : ` at revision ${revision}`} by compare-and-set`
      }
      const saw = effect.observes === undefined ? '' : ` and saw ${version(effect.observes)}`
      return `was refused the compare-and-set of ${from} to ${to}${saw}`
    }
  }
}

/** Describes a version, for example as `3 at revision 7`, `3` or `nothing`. */
export function version({ value, revision }: Revisioned): string {
  return `${value ?? 'nothing'}${revision === undefined ? '' : ` at revision ${revision}`}`
}

/** Names the object in a sentence: `key 'a'`, or `the register` if the history has no keys. */
export function subject(key: string | undefined, object = 'register'): string {
  return key === undefined ? `the ${object}` : `key '${key}'`
}
