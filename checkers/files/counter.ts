/**
 * Judges Maelstrom's g-counter and pn-counter, which are only eventually consistent. As in Maelstrom, each final read
 * must be the sum of the acknowledged adds and of any subset of those with unknown outcome.
 */

import { because, type Doubt } from '../../harness/core/doubts/doubt.ts'
import {
  type FileAnomaly,
  type FileOperation,
  type FileWorkload,
  isFinalRead,
  notUnderstood,
  originOf,
  verdictOf,
  witnessOf,
} from './workload.ts'

const REPORTED_MAX = 3
/** The set of possible sums is a bitset in one big integer. Shifting this many of its bits counts as one step of the budget. */
const SUMS_PER_STEP = 64
const SUMS_MAX = 2 ** 26

export const COUNTER_FILES: FileWorkload = {
  name: 'final-counter',
  promise: 'every final read is the sum of the adds that happened',
  functions: ['add', 'read', 'final-read'],
  judge(operations, budget) {
    const anomalies: FileAnomaly[] = []
    let doubt: Doubt | undefined
    for (const counter of Map.groupBy(operations, ({ key }) => key).values()) {
      const adds = counter.filter(({ f, outcome }) => f === 'add' && outcome !== 'fail')
      const reads = counter.filter(isFinalRead)
      if (reads.length === 0) doubt = because('no-final-read', 'no final read was answered')
      else if (!adds.some(({ outcome }) => outcome === 'ok')) doubt = because('no-success', 'no add was acknowledged')
      for (const read of reads) {
        const found = wrongSum(adds, read, budget.steps / reads.length)
        if (typeof found === 'string') doubt = because('search-limit', found)
        else anomalies.push(...found)
      }
    }
    const note = 'Only the final reads are judged; --model counter asks that every read is current.'
    return verdictOf(anomalies.slice(0, REPORTED_MAX), doubt, [note])
  },
}

/** Returns an anomaly if the adds cannot sum to the value that was read, or a reason if the check cannot decide. */
function wrongSum(adds: readonly FileOperation[], read: FileOperation, steps: number): readonly FileAnomaly[] | string {
  const sum = (numbers: readonly number[]) => numbers.reduce((total, each) => total + each, 0)
  const amount = (add: FileOperation) => integerOf(add, add.asked)
  const certain = sum(adds.filter(({ end }) => end < read.call).map(amount))
  const open = adds.filter(({ call, end }) => end >= read.call && call <= read.end).map(amount)
  const least = certain + sum(open.filter((each) => each < 0))
  const width = sum(open.map(Math.abs))
  const seen = integerOf(read, read.answered)
  if (seen >= least && seen <= least + width) {
    if (width > SUMS_MAX || (width * open.length) / SUMS_PER_STEP > steps)
      return 'the adds of unknown outcome have more possible sums than the search may try; --steps gives it more'
    const sums = open.reduce((bits, each) => bits | (bits << BigInt(Math.abs(each))), 1n)
    if (((sums >> BigInt(seen - least)) & 1n) === 1n) return []
  }
  const others =
    open.length === 0 ? '' : `, and no choice of the ${open.length} adds that may have happened makes up the difference`
  const sentence = `the final read of ${originOf(read)} is ${seen}, but the adds that were acknowledged before it began sum to ${certain}${others}`
  return [{ name: 'wrong-sum', sentence, ...witnessOf([read]) }]
}

function integerOf(operation: FileOperation, value: unknown): number {
  if (!Number.isSafeInteger(value)) throw notUnderstood(operation, 'an integer')
  return value as number
}
