/** Extracts from a history the life of each name, and the nodes' final reads of it. */
import type { History } from '../../harness/core/history/history.ts'
import { type ClientOp, isClientOp } from '../../harness/core/history/op.ts'
import { lifeAfter, type ObjectLife, type ObjectState, READ_OBJECT, USE_OBJECT } from '../../harness/core/topology.ts'

/** `sinceNs` is the time from the first of all final reads to this one. */
export type ObjectRead = { readonly node: string; readonly invocation: number; readonly sinceNs: number }
export type ObjectAnswer = ObjectRead & ObjectState
export type FailedRead = ObjectRead & { readonly error: string; readonly firstNs: number }

export type ObjectHistory = {
  readonly key: string
  life: ObjectLife
  /** The invocation of the last request that may have made or removed the object. */
  lastChange?: number
  /** If the last change has an unknown outcome, this is its function, such as 'remove-object'. */
  unknownChange?: string
  /** The invocations of the uses, by their contents. */
  readonly uses: Map<number, number>
  /** The last successful read of each node, and the last failed one if no success has followed it. */
  readonly answers: Map<string, ObjectAnswer>
  readonly failures: Map<string, FailedRead>
}

export function objectHistoriesOf(history: History): readonly ObjectHistory[] {
  const objects = new Map<string, ObjectHistory>()
  let reads: { readonly asked: ClientOp; readonly answer: ClientOp }[] = []
  for (const { invocation, completion = invocation, outcome } of history.operations()) {
    const [asked, answer] = [history.op(invocation), history.op(completion)]
    if (!isClientOp(asked) || !isClientOp(answer) || asked.key === undefined) continue
    if (asked.f === READ_OBJECT) {
      reads.push({ asked, answer })
      continue
    }
    // In a simulation, the workload resumes after the first final reads.
    reads = []
    const { key, f, value } = asked
    const life = lifeAfter(objects.get(key)?.life, { type: outcome, f, value: outcome === 'ok' ? answer.value : value })
    const object = objects.get(key) ?? { key, life, uses: new Map(), answers: new Map(), failures: new Map() }
    objects.set(key, Object.assign(object, { life }))
    if (f === USE_OBJECT) object.uses.set(Object(value).content, invocation)
    else if (outcome !== 'fail')
      Object.assign(object, { lastChange: invocation, ...(outcome === 'info' && { unknownChange: f }) })
  }
  for (const { asked, answer } of reads) {
    const object = objects.get(asked.key as string)
    if (object !== undefined) noteRead(object, asked, answer, reads[0]?.asked.time ?? 0)
  }
  return [...objects.values()]
}

function noteRead({ answers, failures }: ObjectHistory, asked: ClientOp, answer: ClientOp, beganNs: number): void {
  const { node = `process ${asked.process}`, index: invocation, time } = asked
  const read = { node, invocation, sinceNs: time - beganNs }
  if (answer.type === 'ok') {
    answers.set(node, { ...read, ...(answer.value as ObjectState) })
    failures.delete(node)
  } else {
    const firstNs = failures.get(node)?.firstNs ?? read.sinceNs
    failures.set(node, { ...read, firstNs, error: answer.error?.message ?? 'no answer' })
  }
}
