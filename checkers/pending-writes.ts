/**
 * A simulated cluster may count as recovered at the very moment of the heal. A write that was acknowledged too early can then still be
 * on its way to a quorum while every node answers the final reads, so that they are all stale.
 */
import { type History, valueAt } from '../harness/core/history/history.ts'
import { isPhaseOp } from '../harness/core/history/op.ts'
import { partsOf } from '../harness/core/history/parts.ts'
import type { Json } from '../harness/core/json.ts'
import { acknowledgedBy } from './register-values.ts'

/** A read or a write of a register. `end` is Infinity if it got no answer. */
type Access = {
  readonly key: string | undefined
  readonly call: number
  readonly end: number
  readonly value: Json | undefined
  readonly revision: number | undefined
}

/**
 * Returns true if the final reads, which begin at the index `final`, miss only writes of registers that may still be committed.
 * A write is no longer pending once a read has shown it, or has shown a write that began after it.
 */
export function missesOnlyPendingWrites(history: History, final: number): boolean {
  if (!history.columns.functions.includes('write') || !isRecoveryInstant(history, final)) return false
  const parts = partsOf(history).map((part) => missedIn(part, final))
  const missed = parts.flatMap((part) => part.missed)
  const newestShown = parts.reduce((newest, part) => Math.max(newest, part.newestShown), -1)
  return missed.length > 0 && missed.every(({ wasShown, end }) => !wasShown && end > newestShown)
}

/** Finds the writes that all final reads of their key miss, and the start of the newest write that an earlier read showed. */
function missedIn(history: History, final: number) {
  const { reads, writes } = accessesIn(history)
  const writers = new Map(writes.map((write) => [`${write.key} ${write.value}`, write]))
  const writerOf = ({ key, value }: Access) => writers.get(`${key} ${value}`)
  const misses = (read: Access, { revision, call }: Access) =>
    revision === undefined ? (writerOf(read)?.end ?? -1) < call : Number(read.revision) < revision
  const finalReads = Map.groupBy(
    reads.filter(({ call }) => call > final),
    ({ key }) => key,
  )
  const missed = writes.filter(
    (write) => write.end < final && finalReads.get(write.key)?.every((read) => misses(read, write)),
  )
  const shown = new Set(reads.flatMap((read) => (read.end < final && writerOf(read)) || []))
  const newestShown = [...shown].reduce((newest, { call }) => Math.max(newest, call), -1)
  return { missed: missed.map((write) => ({ end: write.end, wasShown: shown.has(write) })), newestShown }
}

function isRecoveryInstant(history: History, final: number): boolean {
  const { time } = history.op(final)
  for (let index = final - 1; index >= 0 && history.op(index).time === time; index--) {
    const op = history.op(index)
    if (isPhaseOp(op)) return op.value.phase === 'recovery'
  }
  return false
}

function accessesIn(history: History): { readonly reads: readonly Access[]; readonly writes: readonly Access[] } {
  const [reads, writes]: [Access[], Access[]] = [[], []]
  const { f, functions, key, keys, value } = history.columns
  for (const { invocation: call, completion, outcome } of history.operations()) {
    if (outcome === 'fail') continue
    const name = functions[f[call] as number] as string
    const end = outcome === 'ok' ? (completion as number) : Infinity
    const [asked, answer = null] = [valueAt(value, call), valueAt(value, end)]
    const access = { key: keys[key[call] as number], call, end, revision: acknowledgedBy(name, answer) }
    const mayBeApplied = outcome === 'info' || answer === true || access.revision !== undefined
    if (name === 'write') writes.push({ ...access, value: asked })
    if (name === 'cas' && mayBeApplied && Array.isArray(asked)) writes.push({ ...access, value: asked[1] })
    if (name !== 'read' || outcome !== 'ok') continue
    const [revision, seen] = Array.isArray(answer) ? answer : [undefined, answer]
    reads.push({ ...access, revision, value: seen })
  }
  return { reads, writes }
}
