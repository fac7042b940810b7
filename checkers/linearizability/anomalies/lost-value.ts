/**
 * Finds an acknowledged register write that is permanently lost, which is more specific than a stale read. It covers only stores
 * that return no revision numbers. For stores that do, the checker `acknowledged-writes` reports lost writes.
 */
import type { History } from '../../../harness/core/history/history.ts'
import { finalPhaseStart } from '../../stats.ts'
import { type Deed, isBefore, type NamedAnomaly, type Suspect, shown } from './finding.ts'
import { operationText, subject } from './sentences.ts'

/**
 * A write is lost if every final read returns a value that the write had certainly replaced. If only some do, their nodes may lag. If a
 * newer write has replaced it, clients cannot tell a loss from a stale read.
 */
export function lostValue(history: History, suspect: Omit<Suspect, 'failed' | 'deeds'>): NamedAnomaly | undefined {
  const { historyModel, keyHistory } = suspect
  const final = finalPhaseStart(history) ?? Infinity
  const deeds = keyHistory.operations.map(
    (operation): Deed => ({ operation, effect: historyModel.effect(operation.input, operation.output) }),
  )
  const answered = deeds.filter((deed) => deed.operation.return !== undefined && shown(deed) !== undefined)
  const write = answered.findLast(({ effect }) => effect.writes !== undefined)
  if (write === undefined || shown(write)?.revision !== undefined) return undefined
  const writers = Map.groupBy(deeds, ({ effect }) => effect.writes?.value)
  const isOlder = (deed: Deed): boolean => {
    const value = shown(deed)?.value
    return writers.get(value)?.every(({ operation }) => isBefore(operation, write.operation)) ?? value === null
  }
  const knownAt = answered.reduce((at, deed) => (isOlder(deed) ? at : Math.max(at, deed.operation.return ?? 0)), 0)
  const missing = answered.filter(({ operation }) => operation.call > knownAt)
  const [read] = missing
  if (read === undefined || knownAt > final || missing.every(({ operation }) => operation.call < final))
    return undefined
  return {
    name: 'lost-write',
    sentence:
      `${subject(keyHistory.key)}: ${operationText(suspect, write)}, but after that ${operationText(suspect, read)}; ` +
      'no later read shows that write or a newer one, and no final read does',
    operations: [...(writers.get(shown(read)?.value)?.slice(-1) ?? []), write, read].map(({ operation }) => operation),
  }
}
