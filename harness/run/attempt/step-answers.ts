/** Describes in words the answers that the clients of a script got. */

import { CLIENT_GAVE_UP, named, operationOf } from '../../../checkers/raft/facts/client-facts.ts'
import { collectionOf } from '../../../checkers/raft/facts/read-facts.ts'
import type { History } from '../../core/history/history.ts'
import type { ClientOp } from '../../core/history/op.ts'
import type { Json } from '../../core/json.ts'
import { listed } from '../../core/listed.ts'
import type { ScriptNotes } from '../../core/script-notes.ts'
import type { ClientAnswer } from '../../core/sequence.ts'

const NOTHING = 'returned nothing'

/** Operations that differ only in their node share one sentence. */
export function answersOf(names: readonly string[], notes: ScriptNotes, history: History): readonly ClientAnswer[] {
  const answered = names
    .flatMap((name) => (name.endsWith('-') ? named(notes, name) : [name]))
    .flatMap((name) => operationOf(notes, history, name) ?? [])
    .map(({ invocation, completion }) => ({ invocation, request: requestOf(invocation), answer: answerOf(completion) }))
  // Draining repeats until the queue is empty, so drains that returned nothing are shown only if all of them did.
  const telling = answered.filter(({ invocation, answer }) => invocation.f !== 'drain' || answer !== NOTHING)
  const groups = Map.groupBy(telling.length > 0 ? telling : answered, ({ request, answer }) => `${request} ${answer}`)
  return [...groups.values()].flatMap((same) => {
    const nodes = [...new Set(same.flatMap(({ invocation }) => invocation.node ?? []))]
    const where = `at ${nodes.length > 1 ? 'each of ' : ''}${listed(nodes)}`
    return same
      .slice(0, 1)
      .map(({ invocation, request, answer }) => ({ sentence: `${request} ${where} ${answer}`, op: invocation.index }))
  })
}

function requestOf({ f, key, value }: ClientOp): string {
  if (f === 'read-local') return 'a read of the local state'
  if (f.startsWith('read-')) return `a read of the ${f.slice('read-'.length)}`
  if (f === 'create') return `create ${key}`
  return typeof value === 'number' ? `${f} ${value}` : `a ${f}`
}

function answerOf(completion: ClientOp | undefined): string {
  if (completion === undefined) return 'got no answer'
  const { type, f, value, error } = completion
  if (CLIENT_GAVE_UP.includes(error?.code ?? '')) return 'got no answer before its deadline'
  if (error?.code === 'connection-lost') return 'lost its connection before an answer came'
  if (type !== 'ok')
    return error === undefined ? 'ended with an error' : `ended with the error “${gist(error.message)}”`
  if (f === 'read' || f === 'read-local') return `returned ${JSON.stringify(Array.isArray(value) ? value[1] : value)}`
  if (f.startsWith('read-')) return `returned ${gist(JSON.stringify(collectionOf(value)))}`
  const { records, deliveries } = (value ?? {}) as { readonly [list: string]: readonly (readonly Json[])[] | undefined }
  const values = records?.map(([, sent]) => sent) ?? deliveries?.map(([message]) => message)
  if (values === undefined) return 'was acknowledged'
  return values.length === 0 ? NOTHING : `returned ${listed(values.map((each) => JSON.stringify(each)))}`
}

/** Shortens an error that a client has wrapped in several sentences. The report's table of operations shows more of the message. */
function gist(message: string): string {
  return message.length <= 80 ? message : `${message.slice(0, 80).replace(/\W+\w*$/, '')} …`
}
