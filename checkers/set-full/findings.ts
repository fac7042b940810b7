/**
 * Builds the anomalies of a set: lost and stale elements, and reads of elements that are duplicated or were never
 * added. Each has a name, one sentence, and the operations that prove it.
 */

import type { History } from '../../harness/core/history/history.ts'
import type { AnomalyName, KnownAnomaly } from '../../harness/core/results/anomaly-kinds.ts'
import { opsOf, whoWhen } from '../operation-text.ts'
import type { ElementTable, OddElement } from './element-table.ts'
import type { Fate } from './fates.ts'
import { ADD, type SetHistory, type SetRead } from './set-history.ts'

/** At most this many anomalies of each kind are reported for one set. All of them are counted. */
const REPORTED_MAX = 3

export function findings(
  history: History,
  set: SetHistory,
  { neverTried, definitelyFailed, duplicated }: ElementTable,
  fates: readonly Fate[],
): readonly KnownAnomaly[] {
  const { columns } = history
  // If another tool's file has a single set without a key, the message needs no prefix that names the set.
  const name = set.key !== undefined ? `set '${set.key}': ` : columns.origin === undefined ? 'the set: ' : ''
  const key = set.key === undefined ? {} : { key: set.key }
  const addsOf = (element: number) => set.adds.filter((add) => add.element === element).map((add) => add.invocation)

  function missed(
    { element, knownAt, missing }: Fate,
    anomaly: 'lost-element' | 'stale-read',
  ): readonly KnownAnomaly[] {
    if (missing === undefined) return []
    const known = columns.pair[knownAt] as number
    const isAdd = columns.functions[columns.f[known] as number] === ADD
    const last = (set.reads[missing.last] as SetRead).invocation
    const shownAgain = anomaly === 'stale-read' ? set.reads.slice(missing.last + 1).find(shows(element)) : undefined
    const sentence =
      `${name}${element} was ${isAdd ? 'added' : 'read'} by ${whoWhen(history, known)}, ` +
      `but ${readsText(missing.count)} that began after that did not show it, ` +
      `the last by ${whoWhen(history, last)}; ` +
      (shownAgain === undefined
        ? 'no read that began later did'
        : `it was shown again to ${whoWhen(history, shownAgain.invocation)}`)
    const proof = [known, last, ...(shownAgain === undefined ? [] : [shownAgain.invocation])]
    return [{ name: anomaly, sentence, ops: opsOf(history, proof), ...key }]
  }

  const lost = fates.filter((fate) => fate.name === 'lost')
  const stale = fates.filter((fate) => fate.name === 'stale')
  const ofFate = (fated: readonly Fate[], anomaly: 'lost-element' | 'stale-read') =>
    fated.slice(0, REPORTED_MAX).flatMap((fate) => missed(fate, anomaly))
  const odd = (oddities: readonly OddElement[], anomaly: AnomalyName, why: (oddity: OddElement) => string) =>
    oddities.slice(0, REPORTED_MAX).map((oddity): KnownAnomaly => {
      const { element, invocation } = oddity
      const sentence = `${name}${whoWhen(history, invocation)} read ${element}${why(oddity)}`
      const before = addsOf(element).filter((add) => add < (columns.pair[invocation] as number))
      return { name: anomaly, sentence, ops: opsOf(history, [...before, invocation]), ...key }
    })
  return [
    ...ofFate(lost, 'lost-element'),
    ...ofFate(stale, 'stale-read'),
    ...odd(duplicated, 'duplicate-element', ({ times }) => ` ${times} times, more often than it was added`),
    ...odd(definitelyFailed, 'aborted-read', () => ', but every add of it definitely failed'),
    ...odd(neverTried, 'garbage-read', () => ', but nobody had tried to add it by then'),
  ]
}

function shows(element: number): (read: SetRead) => boolean {
  return ({ elements }) => elements.includes(element)
}

function readsText(count: number): string {
  return count === 1 ? '1 read' : `${count} reads`
}
