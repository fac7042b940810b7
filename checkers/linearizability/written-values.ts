/**
 * Checks what must hold even if reads may be stale, or may show a write that is later undone. Together with `durable-writes` it replaces
 * `linearizability` under `--weak-reads`, so that this option accepts stale reads, but no invented, duplicated or reordered values.
 */

import type { Scalar } from 'porcupine-ts'
import type { Checker, SampleOperation } from '../../harness/contracts/checker.ts'
import { because } from '../../harness/core/doubts/doubt.ts'
import type { History } from '../../harness/core/history/history.ts'
import { concluded, undecided } from '../../harness/core/verdict.ts'
import { failureText, whoWhen } from '../operation-text.ts'
import { duplicateElement } from './anomalies/duplicate-element.ts'
import { isBefore, type NamedAnomaly } from './anomalies/finding.ts'
import { subject } from './anomalies/sentences.ts'
import { LINEARIZABILITY_ANOMALIES } from './declared.ts'
import { PLAIN_MODELS, plainModelNamed } from './durable-writes.ts'
import { anomalyOf } from './explain.ts'
import type { HistoryModel, KeyHistory, KeyOperation, RegisterEffect } from './history-model.ts'
import { recheckWrittenValues } from './recheck-written-values.ts'
import { splitHistory } from './split-history.ts'

const NAME = 'written-values'
const MODELS = [...PLAIN_MODELS, 'register', 'versioned-register']
const SHARED = ['garbage-read', 'aborted-read', 'lost-update', 'duplicate-element']

const append = (value: number): SampleOperation => ({ f: 'append', value })

export const writtenValues: Checker = {
  name: NAME,
  summary: 'reads may be stale, but show only what was written, and each write takes effect once and in order',
  anomalies: {
    ...Object.fromEntries(Object.entries(LINEARIZABILITY_ANOMALIES).filter(([name]) => SHARED.includes(name))),
    nonlinearizable: {
      meaning: 'a list shows an element before one whose append had been acknowledged earlier',
      samples: [
        {
          facts: { model: 'list-append' },
          invalid: [append(1), append(2), { f: 'read', returns: [2, 1] }],
          valid: [append(1), append(2), { f: 'read', returns: [1] }],
        },
      ],
    },
  },
  applies: ({ model = '' }) => MODELS.includes(model) || 'the workload has no registers, sets or lists',
  twin: recheckWrittenValues,
  check(history, { model = '', schema }) {
    const plain = plainModelNamed(model)
    const effect = plain.effect ?? effectOnCollection
    const outside = Object.keys(schema).filter((f) => schema[f]?.outsideModel)
    const split = splitHistory(history, { ...plain, effect }, new Set(outside))
    if (split.type === 'problem')
      return undecided(NAME, because('unreadable-history', `the model ${model} cannot read ${split.problem}`))
    const found = split.keys.flatMap((keyHistory) => {
      const key = keyOf(history, keyHistory, effect)
      const isList = model === 'list-append'
      const named = [...unwrittenReads(key), lostUpdate(key), isList ? misplacedElement(key) : undefined]
      const duplicate = isList ? duplicateElement(history, keyHistory) : undefined
      return [...named.flatMap((each) => (each ? anomalyOf(history, keyHistory, each) : [])), duplicate ?? []].flat()
    })
    const anomalies = found.filter((anomaly) => anomaly === found.find(({ name }) => name === anomaly.name))
    const isEmpty = split.keys.every(({ operations }) => operations.every((each) => each.return === undefined))
    const doubt = isEmpty ? because('no-success', 'no operation was answered') : undefined
    return { checker: NAME, ...concluded(anomalies, doubt), anomalies, stats: { keys: split.keys.length } }
  },
}

type Effect = NonNullable<HistoryModel['effect']>

function effectOnCollection({ f, value }: KeyOperation['input']): RegisterEffect {
  return f === 'add' || f === 'append' ? { writes: { value: value as Scalar } } : {}
}

type Key = KeyHistory & {
  readonly history: History
  readonly effectOf: (operation: KeyOperation) => RegisterEffect
  /** The operations that wrote each value, or may have written it, in the order of their calls. */
  readonly writers: ReadonlyMap<unknown, readonly KeyOperation[]>
}

function keyOf(history: History, keyHistory: KeyHistory, effect: Effect): Key {
  const effectOf = ({ input, output }: KeyOperation) => effect(input, output)
  const writers = Map.groupBy(keyHistory.operations, (operation) => effectOf(operation).writes?.value)
  return { ...keyHistory, history, effectOf, writers }
}

/** Returns the first garbage read and the first aborted read. A write cannot explain a read that ended before the write began. */
function unwrittenReads({ key, operations, failedValues, history, effectOf, writers }: Key): readonly NamedAnomaly[] {
  const found = new Map<string, NamedAnomaly>()
  for (const read of operations) {
    const { input, output, return: end } = read
    if (end === undefined) continue
    const { observes } = effectOf(read)
    const shown = observes ? [observes.value] : input.f === 'read' && Array.isArray(output) ? output : []
    for (const value of shown) {
      if (value === null || (writers.get(value)?.[0]?.call ?? Infinity) < end) continue
      const failed = failedValues.get(value) ?? Infinity
      const name = failed < end ? 'aborted-read' : 'garbage-read'
      if (found.has(name)) continue
      const why = failed < end ? `every write of it failed${failureText(history, failed)}` : 'nothing had written it'
      const saw = `the ${input.f} by ${whoWhen(history, read.call)} saw ${JSON.stringify(value)}`
      found.set(name, { name, sentence: `${subject(key, 'object')}: ${saw}, but ${why}`, operations: [read] })
    }
  }
  return [...found.values()]
}

/** Finds a value that compare-and-sets replaced more often than it was written. One of those must have overwritten another's update. */
function lostUpdate({ key, operations, history, effectOf, writers }: Key): NamedAnomaly | undefined {
  const swaps = operations.filter((operation) => {
    const { writes, observes } = effectOf(operation)
    return operation.return !== undefined && writes && observes && writes.value !== observes.value
  })
  for (const [value, replacing] of Map.groupBy(swaps, (swap) => effectOf(swap).observes?.value)) {
    const written = writers.get(value) ?? []
    if (written.length === 0 || replacing.length <= written.length) continue
    const times = written.length === 1 ? 'once' : `${written.length} times`
    const callers = replacing.map(({ call }) => whoWhen(history, call)).join(' and ')
    return {
      name: 'lost-update',
      sentence: `${subject(key)}: ${JSON.stringify(value)} was written at most ${times}, but ${callers} each replaced it by compare-and-set`,
      operations: [...written, ...replacing],
    }
  }
  return undefined
}

/** Finds two elements whose order in a list contradicts the order of their appends. It skips elements that were appended more than once. */
function misplacedElement({ key, operations, history, writers }: Key): NamedAnomaly | undefined {
  for (const read of operations) {
    if (read.input.f !== 'read' || !Array.isArray(read.output)) continue
    let latest: KeyOperation | undefined
    for (const element of new Set(read.output)) {
      const [append, another] = writers.get(element) ?? []
      if (append === undefined || another !== undefined) continue
      if (latest !== undefined && isBefore(append, latest)) {
        const [first, second] = [append, latest].map(({ input }) => JSON.stringify(input.value))
        const sentence =
          `${subject(key, 'list')}: the append of ${first} was acknowledged before that of ${second} began, ` +
          `but a read by ${whoWhen(history, read.call)} shows ${second} first`
        return { name: 'nonlinearizable', sentence, operations: [append, latest, read] }
      }
      if (append.call > (latest?.call ?? -1)) latest = append
    }
  }
  return undefined
}
