/** Describes operations of a history for the sentences of anomalies, and lists their ops for a witness. */
import { type History, NO_NAME, NO_PAIR } from '../harness/core/history/history.ts'
import { isClientOp } from '../harness/core/history/op.ts'

/** Describes the operation invoked at this index, for example as `process 4 (calling n2 from 1.203 s to 1.215 s)`. */
export function whoWhen({ columns }: History, invocation: number, namesNode = true): string {
  const { process, node, nodes, time, pair, origin, caller } = columns
  if (origin !== undefined) return origin(invocation)
  const seconds = (index: number) => ((time[index] as number) / 1e9).toFixed(3)
  const place = !namesNode || node[invocation] === NO_NAME ? '' : `calling ${nodes[node[invocation] as number]} from `
  const completion = pair[invocation] as number
  const end = completion === NO_PAIR ? ', never answered' : ` to ${seconds(completion)} s`
  if (caller !== undefined) return `${caller(invocation).subject} (${seconds(invocation)} s${end})`
  return `process ${process[invocation]} (${place}${seconds(invocation)} s${end})`
}

/** A client's error is cut to this many characters, since it may be a whole page or a stack trace. */
const ERROR_MAX = 200

/**
 * Returns a clause that quotes the error of a failed operation, or '' if it has none. If such an operation took effect, the client
 * should often have reported an unknown outcome.
 */
export function failureText(history: History, invocation: number): string {
  const completion = history.op(history.columns.pair[invocation] as number)
  if (!isClientOp(completion) || completion.error === undefined) return ''
  const { code, message } = completion.error
  const text = [...new Set([code, message.trim()])].filter(Boolean).join(': ')
  const quoted = JSON.stringify(text.length > ERROR_MAX ? `${text.slice(0, ERROR_MAX)}...` : text)
  return `; ${whoWhen(history, invocation)} took the error ${quoted} for a definite failure`
}

/** Returns the indexes of the invocations and completions of these operations, sorted and without duplicates. */
export function opsOf({ columns }: History, invocations: readonly number[]): readonly number[] {
  const ops = invocations.flatMap((invocation) => {
    const completion = columns.pair[invocation] as number
    return completion === NO_PAIR ? [invocation] : [invocation, completion]
  })
  return [...new Set(ops)].sort((a, b) => a - b)
}
