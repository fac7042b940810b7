/**
 * Assertions (facts) about the clients' history of a scripted fault scenario, such as "the write was acknowledged" or
 * "no read saw its value".
 */

import type { History } from '../../../harness/core/history/history.ts'
import { type ClientOp, isClientOp } from '../../../harness/core/history/op.ts'
import { plainValue } from '../../../harness/core/history/plain-value.ts'
import type { ScriptNotes } from '../../../harness/core/script-notes.ts'
import { all, proved, type Ruling, refuted, unknown, witnessed } from './sentences.ts'

export type NotedOperation = { readonly invocation: ClientOp; readonly completion: ClientOp | undefined }

/** These error codes mean that the client stopped waiting, whatever the system would have answered. */
export const CLIENT_GAVE_UP: readonly string[] = ['deadline', 'NO_ANSWER', 'DEADLINE_EXCEEDED', 'CANCELLED']

/** gRPC tells the server the client's deadline, so the server's error for it may arrive just before the client's own timer ends. */
const NEAR_DEADLINE_MS = 50

/**
 * Returns the invocation and completion of the operation that the scenario's script labelled `name`, or undefined if
 * there is none.
 */
export function operationOf(notes: ScriptNotes, history: History, name: string): NotedOperation | undefined {
  const index = notes.operations[name]
  if (index === undefined || index >= history.length) return undefined
  const invocation = history.op(index)
  if (!isClientOp(invocation) || invocation.type !== 'invoke') return undefined
  const pair = history.columns.pair[index] ?? -1
  const completion = pair < 0 ? undefined : history.op(pair)
  return { invocation, completion: completion !== undefined && isClientOp(completion) ? completion : undefined }
}

/**
 * Returns the value that an ok read saw. A versioned client answers [revision, value], and an ordinary client answers
 * the value alone.
 */
export function seenBy(completion: ClientOp | undefined): unknown {
  return completion?.type === 'ok' ? plainValue(completion.value) : undefined
}

/** Returns the value written by the operation that the scenario's script labelled `name`. */
export function writtenValue(notes: ScriptNotes, history: History, name = 'write'): unknown {
  return operationOf(notes, history, name)?.invocation.value
}

/**
 * Checks that the named operation was acknowledged. `what` is the operation's description in the resulting sentence.
 */
export function acknowledged(notes: ScriptNotes, history: History, name: string, what = name): Ruling {
  const completion = operationOf(notes, history, name)?.completion
  return completion?.type === 'ok'
    ? proved(`the ${what} was acknowledged`, [{ op: completion.index, shows: `${completion.f} is ok` }])
    : unknown(`the ${what} was not acknowledged`)
}

/** Checks that the operation labelled 'write' was answered ok no later than the time that the script labelled `moment`. */
export function acknowledgedBefore(notes: ScriptNotes, history: History, moment: string): Ruling {
  const operation = operationOf(notes, history, 'write')
  const at = notes.moments.find(({ name }) => name === moment)
  if (operation?.completion === undefined) return unknown("the end of the operation 'write' is not recorded")
  if (at === undefined) return unknown(`the moment '${moment}' is not recorded`)
  const { index, type, time } = operation.completion
  const proofs = [{ op: index, shows: `the write ends ${type}` }]
  if (type !== 'ok') return refuted(`the write was not acknowledged: it ended ${type}`, proofs)
  if (time > at.timeNs) return refuted(`the write was acknowledged after the moment '${moment}'`, proofs)
  return proved(`the write was acknowledged before the moment '${moment}'`, proofs)
}

/**
 * Returns a phrase such as ' of the entry (2, 7)' for the log entry that the scenario is about, or '' if it is about
 * none.
 */
function ofEntry({ numbers: { T, i } }: ScriptNotes): string {
  return T === undefined || i === undefined ? '' : ` of the entry (${T}, ${i})`
}

/**
 * Checks that the write was not acknowledged, and that its client recorded the outcome as unknown. Raft cannot give a
 * definite failure here, since a later leader may still commit the entry. So a client that records `fail` is wrong, and
 * nothing can be concluded from its history.
 */
export function unacknowledged(notes: ScriptNotes, history: History): Ruling {
  const operation = operationOf(notes, history, 'write')
  if (operation === undefined) return unknown('the write is not recorded')
  const { completion } = operation
  const proofs = [
    { op: completion?.index ?? operation.invocation.index, shows: `the write ends ${completion?.type ?? 'open'}` },
  ]
  if (completion === undefined || completion.type === 'info')
    return proved(`the client got no acknowledgement and recorded the outcome as unknown`, proofs)
  if (completion.type === 'fail')
    return unknown(
      'the client recorded a definite failure, which Raft cannot give for a write that was proposed',
      proofs,
    )
  return witnessed(`the write${ofEntry(notes)} was acknowledged, though it was not committed`, proofs)
}

/**
 * Checks who ended the scenario's write with an error. With `who` set to 'client', the client must have timed out or
 * cancelled, or the error must have come at the write's `deadlineMs`. With 'system', the server must have returned the error.
 */
export function endedBy(notes: ScriptNotes, history: History, who: 'system' | 'client', deadlineMs = Infinity): Ruling {
  const { invocation, completion } = operationOf(notes, history, 'write') ?? {}
  if (invocation === undefined || completion === undefined) return unknown('the end of the write is not recorded')
  const code = completion.error?.code ?? 'none'
  const proofs = [{ op: completion.index, shows: `${code}: ${completion.error?.message ?? ''}` }]
  const isAtDeadline = Math.abs((completion.time - invocation.time) / 1e6 - deadlineMs) <= NEAR_DEADLINE_MS
  const byClient = CLIENT_GAVE_UP.includes(code) || (completion.type === 'info' && isAtDeadline)
  if (completion.error === undefined || byClient !== (who === 'client'))
    return refuted(`the write ended with ${code}, not by the ${who}`, proofs)
  return proved(
    who === 'client'
      ? "the client's own deadline ended the write"
      : `the system itself answered: ${completion.error.message}`,
    proofs,
  )
}

/** Checks that each of the named reads saw this value. */
export function readsSaw(
  notes: ScriptNotes,
  history: History,
  names: readonly string[],
  value: unknown,
  what: string,
): Ruling {
  if (names.length === 0) return unknown('no such read is recorded')
  const described = (each: unknown) =>
    each === writtenValue(notes, history) ? `the value ${JSON.stringify(each)}${ofEntry(notes)}` : JSON.stringify(each)
  const nodes = new Set(names.flatMap((name) => operationOf(notes, history, name)?.invocation.node ?? []))
  return all(
    `${what} (read at ${[...nodes].join(', ') || '?'})`,
    names.map((name) => {
      const operation = operationOf(notes, history, name)
      if (operation === undefined) return unknown(`the read '${name}' is not recorded`)
      const { invocation, completion } = operation
      const proofs = [
        {
          op: completion?.index ?? invocation.index,
          shows: `${readText(invocation)}: ${JSON.stringify(completion?.value ?? null)}`,
        },
      ]
      if (completion?.type !== 'ok') return unknown(`${readText(invocation)} was not answered`, proofs)
      const seen = seenBy(completion)
      return seen === value
        ? proved('', proofs)
        : witnessed(`${readText(invocation)} saw ${described(seen)} and not ${described(value)}`, proofs)
    }),
  )
}

/** Checks that no read of any kind, on any node, ever saw the value of the scenario's write. */
export function neverSeen(notes: ScriptNotes, history: History): Ruling {
  const operation = operationOf(notes, history, 'write')
  if (operation === undefined) return unknown('the write is not recorded')
  const { key, value } = operation.invocation
  let reads = 0
  for (const op of history.ops()) {
    if (!isClientOp(op) || op.type !== 'ok' || op.key !== key || !isRead(op.f)) continue
    reads++
    if (seenBy(op) === value)
      return witnessed(`${readText(op)} saw the value ${JSON.stringify(value)}${ofEntry(notes)}`, [
        { op: op.index, shows: JSON.stringify(op.value) },
      ])
  }
  return reads === 0
    ? unknown('nobody read')
    : proved(`${reads} reads, none of which saw the value ${JSON.stringify(value)}`)
}

function readText({ f, node = '?' }: Pick<ClientOp, 'f' | 'node'>): string {
  return `${f === 'read-local' ? 'a read of the local state' : 'a read'} at ${node}`
}

function isRead(f: string): boolean {
  return f === 'read' || f === 'read-local'
}

/**
 * Returns the labels that the script gave to its operations and that start with one of these prefixes, in the order in
 * which it gave them.
 */
export function named({ operations }: ScriptNotes, ...beginnings: readonly string[]): readonly string[] {
  return Object.keys(operations).filter((name) => beginnings.some((beginning) => name.startsWith(beginning)))
}
