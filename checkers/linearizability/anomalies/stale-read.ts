/**
 * Finds a stale read: a read or a refused compare-and-set saw a version older than one that had been written or seen
 * before it was invoked.
 * With revisions the proof needs two operations, since the order of versions is known (Gibbons & Korach, "Testing
 * shared memories", SIAM J. Comput. 1997, section 4: with the write order given, one sweep decides). Without revisions,
 * real time gives part of that order for values that were written only once.
 */
import { type Deed, isBefore, type NamedAnomaly, onlyWriter, type Suspect, shown } from './finding.ts'
import { operationText, subject, version } from './sentences.ts'

export function staleRead(suspect: Suspect): NamedAnomaly | undefined {
  const { failed, deeds } = suspect
  if (failed.effect.observes === undefined || failed.effect.writes !== undefined) return undefined
  const newer = newerVersion(failed, deeds)
  if (newer === undefined) return undefined
  const { keyHistory } = suspect
  const seen = failed.effect.observes
  const due = shown(newer)
  const sentence =
    `${subject(keyHistory.key)}: ${operationText(suspect, failed)}, although ${operationText(suspect, newer)} before that began; ` +
    `it should have seen ${due === undefined ? 'that' : version(due)} or later`
  const writers = [seen.value, due?.value ?? null].map((value) => onlyWriter(deeds, value))
  const proof = [...writers, newer, failed].flatMap((deed) => (deed === undefined ? [] : [deed.operation]))
  return { name: 'stale-read', sentence, operations: [...new Set(proof)] }
}

/**
 * Finds a lost update: a compare-and-set took effect although its expected value had been replaced, so one of two
 * changes made from the same value is lost (Berenson et al., "A critique of ANSI SQL isolation levels", SIGMOD 1995,
 * P4).
 */
export function lostUpdate(suspect: Suspect): NamedAnomaly | undefined {
  const { keyHistory, failed, deeds } = suspect
  const { observes, writes } = failed.effect
  if (observes === undefined || writes === undefined) return undefined
  const writer = onlyWriter(deeds, observes.value)
  if (writer === undefined) return undefined
  const rival = deeds.find(
    ({ operation, effect }) =>
      operation !== failed.operation &&
      operation.output !== undefined &&
      effect.writes !== undefined &&
      effect.observes?.value === observes.value,
  )
  const replacement = rival ?? newerVersion(failed, deeds)
  if (replacement === undefined) return undefined
  const begun = rival === undefined ? 'before that began' : 'as well'
  const sentence =
    `${subject(keyHistory.key)}: ${operationText(suspect, failed)}, although ${operationText(suspect, replacement)} ${begun} and ` +
    `${observes.value} was written only once, by ${suspect.describe(writer.operation, '')}`
  return { name: 'lost-update', sentence, operations: [writer.operation, replacement.operation, failed.operation] }
}

/**
 * Returns an operation that ended before `late` was invoked and shows a newer version than `late` saw. If several do,
 * it picks the newest.
 */
function newerVersion(late: Deed, deeds: readonly Deed[]): Deed | undefined {
  const seen = late.effect.observes
  if (seen === undefined) return undefined
  const earlier = deeds.filter(({ operation }) => isBefore(operation, late.operation))
  if (seen.revision !== undefined) {
    const revisionOf = (deed: Deed) => shown(deed)?.revision ?? -1
    const newer = earlier.filter((deed) => revisionOf(deed) > (seen.revision ?? 0))
    return newer.reduce<Deed | undefined>(
      (best, deed) => (best === undefined || revisionOf(deed) > revisionOf(best) ? deed : best),
      undefined,
    )
  }
  return earlier.findLast((deed) => isOverwrittenBy(seen.value, deed, deeds))
}

/**
 * Returns true if the operation `deed` wrote or saw a value that is provably newer than `value`: `value` was written
 * only once, and that write ended before the write of the other value began.
 */
function isOverwrittenBy(value: unknown, deed: Deed, deeds: readonly Deed[]): boolean {
  const held = shown(deed)?.value
  if (held === undefined || held === null || held === value) return false
  const newWriter = deed.effect.writes === undefined ? onlyWriter(deeds, held) : deed
  if (newWriter === undefined) return false
  // The initial value, null, is older than every write.
  if (value === null) return true
  const oldWriters = deeds.filter(({ effect }) => effect.writes?.value === value)
  const [oldWriter] = oldWriters
  return oldWriter !== undefined && oldWriters.length === 1 && isBefore(oldWriter.operation, newWriter.operation)
}
