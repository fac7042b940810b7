/**
 * Judges Jepsen's set histories and Maelstrom's g-set and broadcast with the checker set-full. As in those tools, a read
 * may lag behind. A final read may not, since the nodes have had their time to agree.
 */
import type { Value } from 'porcupine-ts'
import { because } from '../../harness/core/doubts/doubt.ts'
import { setFull } from '../set-full/set-full.ts'
import { ADD, READ } from '../set-full/set-history.ts'
import { checkedBy, type Reworded } from './as-history.ts'
import {
  type FileAnomaly,
  type FileOperation,
  type FileWorkload,
  failureNote,
  isFinalRead,
  Numbering,
  notUnderstood,
  originOf,
  verdictOf,
  witnessOf,
} from './workload.ts'

const REPORTED_MAX = 3
const ONLY_LAST_READ =
  'Jepsen and Maelstrom may accept this file: to them an element is lost only if the very last read lacks it.'

export const SET_FILES: FileWorkload = {
  name: setFull.name,
  promise: 'every acknowledged element is read in the end, and no other element is',
  functions: ['add', 'broadcast', 'read', 'final-read'],
  judge(operations, budget) {
    const values = new Numbering()
    const reworded = withoutLateFailures(operations, values).map((of): Reworded => {
      if (isAdd(of)) return { of, f: ADD, asked: values.of(of.asked) }
      return { of, f: READ, asked: null, answered: [0, elementsOf(of).map((element) => values.of(element))] }
    })
    const checked = checkedBy(setFull, reworded, values, budget)
    const stale = checked.anomalies.find(({ name }) => name === 'stale-read')
    const anomalies = checked.anomalies.filter(({ name }) => name !== 'stale-read')
    const sets = [...Map.groupBy(operations, ({ key }) => key).values()]
    const lagging = anomalies.length > 0 ? [] : sets.flatMap((set) => incompleteFinalReads(set, values))
    const has = (wanted: string) => anomalies.some(({ name }) => name === wanted)
    const judged = verdictOf(
      [...anomalies, ...lagging.slice(0, REPORTED_MAX)],
      // After a stale read, the checker set-full no longer reports elements that were never read, so look for those here.
      checked.doubt ??
        (sets.some(hasUnreadElements)
          ? because('no-final-read', 'some acknowledged elements were never read after they were added')
          : undefined),
      [
        ...(has('duplicate-element') ? ['Some releases of Jepsen and Maelstrom overlook duplicates.'] : []),
        ...(has('aborted-read') ? [failureNote('add')] : []),
        ...(lagging.length > 0 ? [ONLY_LAST_READ] : []),
        ...(stale === undefined || lagging.length > 0 ? [] : lagNotes(stale, operations.some(isFinalRead))),
      ],
    )
    return checked.withTotals(judged)
  },
}

/** A failed add that began after its element was read is not where that element came from, and must not be blamed. */
function withoutLateFailures(operations: readonly FileOperation[], values: Numbering): readonly FileOperation[] {
  const hasFailed = (each: FileOperation) => isAdd(each) && each.outcome === 'fail'
  const firstRead = new Map(
    operations.filter(hasFailed).map(({ asked }) => [values.of(asked), Number.POSITIVE_INFINITY]),
  )
  for (const read of firstRead.size === 0 ? [] : operations.filter((each) => !isAdd(each)))
    for (const element of elementsOf(read).map((each) => values.of(each)))
      if (read.end < Number(firstRead.get(element))) firstRead.set(element, read.end)
  return operations.filter((each) => !hasFailed(each) || each.call <= Number(firstRead.get(values.of(each.asked))))
}

function lagNotes({ sentence }: FileAnomaly, hasFinalReads: boolean): readonly string[] {
  return [
    'Some reads lagged behind, which is allowed here; --model set forbids it.',
    `For example, ${sentence}.`,
    ...(hasFinalReads ? [] : ['The file marks no answered read as final, so only the last read had to be complete.']),
  ]
}

function isAdd({ f }: FileOperation): boolean {
  return f === 'add' || f === 'broadcast'
}

function elementsOf(read: FileOperation): readonly Value[] {
  const elements = read.answered ?? []
  if (!Array.isArray(elements)) throw notUnderstood(read, 'a list or set of elements')
  return elements
}

function hasUnreadElements(set: readonly FileOperation[]): boolean {
  const answered = set.filter(({ outcome }) => outcome === 'ok')
  const lastRead = answered.findLast((each) => !isAdd(each))
  const shown = new Set(lastRead === undefined ? [] : elementsOf(lastRead).map((each) => JSON.stringify(each)))
  return answered.some((each) => isAdd(each) && !shown.has(JSON.stringify(each.asked)))
}

/** Finds acknowledged elements that any node's final read lacks. Checking only the very last read would not show that the nodes agree. */
function incompleteFinalReads(set: readonly FileOperation[], values: Numbering): readonly FileAnomaly[] {
  const lastOfEach = new Map(set.filter(isFinalRead).map((read) => [read.recorded.invocation.process, read]))
  return [...lastOfEach.values()].flatMap((read) => {
    const shown = new Set(elementsOf(read).map((element) => values.of(element)))
    const add = set.find((each) => isAdd(each) && each.end < read.call && !shown.has(values.of(each.asked)))
    if (add === undefined) return []
    const sentence = `${JSON.stringify(add.asked)} was added by ${originOf(add)}, but the final read of ${originOf(read)} lacks it`
    return [{ name: 'lost-element', sentence, ...witnessOf([add, read]) }]
  })
}
