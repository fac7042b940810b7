/**
 * Finds reads of values that nobody can have written. It is a garbage read if no operation of the whole history writes
 * the value. It is an aborted read if only operations that definitely failed write it (G1a of Adya, "Weak consistency",
 * 1999, section 4.2.2).
 */
import type { NamedAnomaly, Suspect } from './finding.ts'
import { operationText, subject } from './sentences.ts'

export function garbageRead(suspect: Suspect): NamedAnomaly | undefined {
  const { historyModel, keyHistory, failed } = suspect
  const value = failed.effect.observes?.value
  if (value === undefined || value === null) return undefined
  const written = keyHistory.operations.map(({ input, output }) => historyModel.effect(input, output).writes?.value)
  if (written.includes(value)) return undefined
  const opening = `${subject(keyHistory.key)}: ${operationText(suspect, failed)}`
  const alike = written.find((other) => other !== undefined && String(other) === String(value))
  // With its outcome left open, a refused compare-and-set shows what it would have written.
  const isRefused = keyHistory.operations.some(
    ({ input }) => historyModel.effect(input, undefined).writes?.value === value,
  )
  const unwritten = isRefused ? `every compare-and-set to ${value} was refused` : `nothing ever wrote ${value}`
  // A write that began after the read had ended cannot be where the value came from.
  const firstFailed = keyHistory.failedValues.get(value)
  return firstFailed !== undefined && firstFailed <= (failed.operation.return ?? Number.POSITIVE_INFINITY)
    ? {
        name: 'aborted-read',
        sentence: `${opening}, but the operations that would have written ${value} all failed${suspect.describeFailure?.(firstFailed) ?? ''}`,
        operations: [failed.operation],
      }
    : {
        name: 'garbage-read',
        sentence:
          alike === undefined
            ? `${opening}, but ${unwritten}`
            : `${opening}, a ${typeof value}, but only the ${typeof alike} ${alike} was written`,
        operations: [failed.operation],
        ...(isRefused && { isOfRefusal: true }),
      }
}
