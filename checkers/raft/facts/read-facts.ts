/** Judges the reads of a script that changes each register one write at a time, so that a read has only one right answer. */
import type { Proof } from '../../../harness/core/fact.ts'
import type { History } from '../../../harness/core/history/history.ts'
import { type ClientOp, isClientOp } from '../../../harness/core/history/op.ts'
import type { Json } from '../../../harness/core/json.ts'
import { type NotedOperation, seenBy } from './client-facts.ts'
import { proved, type Ruling, unknown, witnessed } from './sentences.ts'

export function shown({ invocation, completion }: NotedOperation): Proof {
  return {
    op: invocation.index,
    shows: `a ${invocation.f} at ${invocation.node} that ended ${completion?.type ?? 'never'}`,
  }
}

/** Checks that each read that succeeded returned the last write to its key that was acknowledged before the read began. */
export function areFresh(history: History, reads: readonly NotedOperation[]): Ruling {
  if (reads.length === 0) return unknown('no read was noted')
  const answered = reads.filter(({ completion }) => completion?.type === 'ok')
  for (const read of answered) {
    const last = acknowledgedBy(history, read.invocation, 'write').at(-1)
    if (last === undefined) return unknown('no write was acknowledged before the read')
    const seen = seenBy(read.completion)
    if (seen === last.value) continue
    return witnessed(
      `a read at ${read.invocation.node} returned ${JSON.stringify(seen)}, but the last acknowledged write was ${last.value}`,
      [{ op: last.index, shows: 'the acknowledged write' }, shown(read)],
    )
  }
  const sentence = answered.length === 0 ? 'no read succeeded' : 'each read returned the last acknowledged write'
  return proved(sentence, reads.map(shown))
}

/** Returns the elements in the answer to a read of a list or set, which may come with a revision. */
export function collectionOf(answer: Json): readonly Json[] {
  if (!Array.isArray(answer)) return []
  return Array.isArray(answer[1]) ? answer[1] : answer
}

/** Checks that each read of a list or set has every acknowledged element, no element twice, and none whose removal was acknowledged. */
export function areWhole(history: History, reads: readonly NotedOperation[]): Ruling {
  if (reads.length === 0) return unknown('no read was noted')
  for (const read of reads) {
    const { invocation, completion } = read
    if (completion?.type !== 'ok') return unknown('a read did not succeed')
    const against = (symptom: NonNullable<Ruling['symptom']>, what: string) => ({
      ...witnessed(`the ${invocation.key} at ${invocation.node} ${what}`, [shown(read)]),
      symptom,
    })
    const elements = new Set<Json>()
    for (const element of collectionOf(completion.value)) {
      if (elements.has(element)) return against('doubled', `has ${element} twice, although it was sent once`)
      elements.add(element)
    }
    const removed = [...history.ops()].flatMap((op) =>
      isClientOp(op) && op.f === 'remove' && op.key === invocation.key ? [op.value] : [],
    )
    const lost = ['append', 'add']
      .flatMap((f) => acknowledgedBy(history, invocation, f))
      .find(({ value }) => !elements.has(value) && !removed.includes(value))
    if (lost !== undefined) return against('missing', `lacks ${lost.value}, although its ${lost.f} was acknowledged`)
    const back = acknowledgedBy(history, invocation, 'remove').find(({ value }) => elements.has(value))
    if (back !== undefined) return against('removed', `has ${back.value}, although its removal was acknowledged`)
  }
  return proved(`each read of the ${reads[0]?.invocation.key} shows every acknowledged change once`, reads.map(shown))
}

/** Returns the invocations of `f` on the read's key that were acknowledged before the read began. */
function acknowledgedBy(history: History, read: ClientOp, f: string): readonly ClientOp[] {
  const found: ClientOp[] = []
  for (const op of history.ops()) {
    if (op.index >= read.index) break
    if (isClientOp(op) && op.type === 'ok' && op.f === f && op.key === read.key)
      found.push(history.op(history.columns.pair[op.index] ?? op.index) as ClientOp)
  }
  return found
}
