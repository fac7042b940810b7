/** Facts about what clients saw. */
import type { History } from '../../../harness/core/history/history.ts'
import { type ClientOp, isClientOp } from '../../../harness/core/history/op.ts'
import type { ScriptNotes } from '../../../harness/core/script-notes.ts'
import { all, type Finding, proved, refuted, unknown } from './sentences.ts'

type Told = { readonly invocation: ClientOp; readonly completion: ClientOp | undefined }

/** Errors that come from the client's side: it stopped waiting, whatever the system would have said. */
const CLIENT_GAVE_UP: readonly string[] = ['deadline', 'NO_ANSWER', 'DEADLINE_EXCEEDED', 'CANCELLED']

/** The operation that the story calls so; undefined if it tells of none. */
export function operationOf(story: ScriptNotes, history: History, name: string): Told | undefined {
  const index = story.operations[name]
  if (index === undefined || index >= history.length) return undefined
  const invocation = history.op(index)
  if (!isClientOp(invocation) || invocation.type !== 'invoke') return undefined
  const pair = history.columns.pair[index] ?? -1
  const completion = pair < 0 ? undefined : history.op(pair)
  return { invocation, completion: completion !== undefined && isClientOp(completion) ? completion : undefined }
}

/** [revision, value] of a read: the value. An ordinary client answers with the value alone. */
function seenBy(completion: ClientOp | undefined): unknown {
  if (completion?.type !== 'ok') return undefined
  return Array.isArray(completion.value) ? completion.value[1] : completion.value
}

/** The value that the story's write carries. */
export function writtenValue(story: ScriptNotes, history: History, name = 'write'): unknown {
  return operationOf(story, history, name)?.invocation.value
}

/** `what` names the operation in the sentence. */
export function acknowledged(story: ScriptNotes, history: History, name: string, what = name): Finding {
  const completion = operationOf(story, history, name)?.completion
  return completion?.type === 'ok'
    ? proved(`the ${what} was acknowledged`, [{ op: completion.index, shows: `${completion.f} is ok` }])
    : unknown(`the ${what} was not acknowledged`)
}

/** The write was answered ok before this moment. */
export function acknowledgedBefore(story: ScriptNotes, history: History, moment: string): Finding {
  const told = operationOf(story, history, 'write')
  const at = story.moments.find(({ name }) => name === moment)
  if (told?.completion === undefined || at === undefined) return unknown('the write or the kill is not recorded')
  const { index, type, time } = told.completion
  const proofs = [{ op: index, shows: `the write ends ${type}` }]
  if (type !== 'ok') return refuted(`the write was not acknowledged: it ended ${type}`, proofs)
  if (time > at.timeNs) return refuted('the write was acknowledged after the kill', proofs)
  return proved('the write was acknowledged before its leader was killed', proofs)
}

/** ' of the entry (2, 7)', the one that the story is about; empty where it is about none. */
function ofEntry({ numbers: { T, i } }: ScriptNotes): string {
  return T === undefined || i === undefined ? '' : ` of the entry (${T}, ${i})`
}

/**
 * The write was not acknowledged, and its client recorded that as unknown. Raft has no definite failure
 * here: the entry may yet be committed by a later leader, so a client that records `fail` is wrong, and nothing can be
 * concluded from its history.
 */
export function unacknowledged(story: ScriptNotes, history: History): Finding {
  const told = operationOf(story, history, 'write')
  if (told === undefined) return unknown('the write is not recorded')
  const { completion } = told
  const proofs = [
    { op: completion?.index ?? told.invocation.index, shows: `the write ends ${completion?.type ?? 'open'}` },
  ]
  if (completion === undefined || completion.type === 'info')
    return proved(`the client got no acknowledgement and recorded the outcome as unknown`, proofs)
  if (completion.type === 'fail')
    return unknown(
      'the client recorded a definite failure, which Raft cannot give for a write that was proposed',
      proofs,
    )
  return refuted(`the write${ofEntry(story)} was acknowledged, though it was not committed`, proofs)
}

/** Who ended the write: the system with an error of its own, or the client by its deadline. */
export function endedBy(story: ScriptNotes, history: History, who: 'system' | 'client'): Finding {
  const completion = operationOf(story, history, 'write')?.completion
  if (completion === undefined) return unknown('the end of the write is not recorded')
  const code = completion.error?.code ?? 'none'
  const proofs = [{ op: completion.index, shows: `${code}: ${completion.error?.message ?? ''}` }]
  const byClient = CLIENT_GAVE_UP.includes(code)
  if (completion.error === undefined || byClient !== (who === 'client'))
    return refuted(`the write ended with ${code}, not by the ${who}`, proofs)
  return proved(
    who === 'client'
      ? "the client's own deadline ended the write"
      : `the system itself answered: ${completion.error.message}`,
    proofs,
  )
}

/** Each of these reads saw this value. */
export function readsSaw(
  story: ScriptNotes,
  history: History,
  names: readonly string[],
  value: unknown,
  what: string,
): Finding {
  if (names.length === 0) return unknown('no such read is recorded')
  return all(
    `${what}: ${names.join(', ')}`,
    names.map((name) => {
      const told = operationOf(story, history, name)
      if (told === undefined) return unknown(`the read '${name}' is not recorded`)
      const { invocation, completion } = told
      const proofs = [
        {
          op: completion?.index ?? invocation.index,
          shows: `${name} at ${invocation.node ?? '?'}: ${JSON.stringify(completion?.value ?? null)}`,
        },
      ]
      if (completion?.type !== 'ok') return unknown(`the read '${name}' was not answered`, proofs)
      const seen = seenBy(completion)
      return seen === value
        ? proved('', proofs)
        : refuted(
            `the read '${name}' at ${invocation.node ?? '?'} saw ${JSON.stringify(seen)} and not the value ${JSON.stringify(value)}${ofEntry(story)}`,
            proofs,
          )
    }),
  )
}

/** No read of any kind, of any node, ever saw the value of this write. */
export function neverSeen(story: ScriptNotes, history: History): Finding {
  const told = operationOf(story, history, 'write')
  if (told === undefined) return unknown('the write is not recorded')
  const { key, value } = told.invocation
  let reads = 0
  for (const op of history.ops()) {
    if (!isClientOp(op) || op.type !== 'ok' || op.key !== key || !isRead(op.f)) continue
    reads++
    if (seenBy(op) === value)
      return refuted(`${op.f} at ${op.node ?? '?'} saw the value ${JSON.stringify(value)}${ofEntry(story)}`, [
        { op: op.index, shows: JSON.stringify(op.value) },
      ])
  }
  return reads === 0
    ? unknown('nobody read')
    : proved(`${reads} reads, none of which saw the value ${JSON.stringify(value)}`)
}

function isRead(f: string): boolean {
  return f === 'read' || f === 'read-local'
}

/** Names of the story's operations that begin so, in the order in which they were told. */
export function named({ operations }: ScriptNotes, ...beginnings: readonly string[]): readonly string[] {
  return Object.keys(operations).filter((name) => beginnings.some((beginning) => name.startsWith(beginning)))
}
