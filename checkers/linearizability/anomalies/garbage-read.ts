/**
 * Reads of values that nobody can have put there. Garbage read: no operation of the whole history writes it. Aborted read:
 * only operations write it that definitely did not happen (G1a of Adya, "Weak consistency", 1999, section 4.2.2).
 */
import type { Finding, Suspect } from './finding.ts'
import { subject, tell } from './sentences.ts'

export function garbageRead(suspect: Suspect): Finding | undefined {
  const { history, historyModel, keyHistory, failed } = suspect
  const value = failed.effect.observes?.value
  if (value === undefined || value === null) return undefined
  const written = keyHistory.operations.map(({ input, output }) => historyModel.effect(input, output).writes?.value)
  if (written.includes(value)) return undefined
  const told = `${subject(keyHistory.key)}: ${tell(history, failed)}`
  const alike = written.find((other) => other !== undefined && String(other) === String(value))
  return keyHistory.failedValues.has(value)
    ? {
        name: 'aborted-read',
        sentence: `${told}, but the operations that would have written ${value} all failed`,
        operations: [failed.operation],
      }
    : {
        name: 'garbage-read',
        sentence:
          alike === undefined
            ? `${told}, but nothing ever wrote ${value}`
            : `${told}, a ${typeof value}, but only the ${typeof alike} ${alike} was written`,
        operations: [failed.operation],
      }
}
