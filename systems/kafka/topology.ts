/**
 * Creates, uses, deletes and reads topics. A broker forwards a change to the controller, and may repeat it after a failover, so even the
 * errors "already exists" and "unknown topic" leave the outcome unknown.
 */
import { type Connection, deleteTopicsV6, metadataV12 } from '@platformatic/kafka'
import type { ClientRequest, Completion } from '../../harness/contracts/client.ts'
import type { Settings } from '../../harness/contracts/options.ts'
import { within } from '../../harness/contracts/within.ts'
import type { Json } from '../../harness/core/json.ts'
import { MAKE_OBJECT, type ObjectRequest, REMOVE_OBJECT, USE_OBJECT } from '../../harness/core/topology.ts'
import { writtenNumber } from '../../harness/core/unreadable.ts'
import { TRIAL_CONTENT } from '../topology.ts'
import { codesIn, errorOf } from './error-codes.ts'
import { recordsFrom } from './records.ts'
import { brokerAt, ProducerSession } from './session.ts'
import { withConnection } from './status.ts'
import { createTopic } from './topics.ts'

const UNKNOWN_TOPIC = 3
const SESSION = { acks: -1, idempotent: false, retries: false, readCommitted: false, mayCreate: false }

/** `maySend` throws if the deadline has passed. After it, the request may have had an effect. */
type Call = {
  readonly target: string
  readonly topic: string
  readonly deadlineMs: number
  readonly session: ProducerSession
  maySend(): void
}

/** Each request has a session of its own, because a cached leader may belong to a former life of the topic. */
export async function invokeOnTopic(
  target: string,
  settings: Settings,
  request: ClientRequest,
  deadlineMs: number,
): Promise<Completion> {
  const session = new ProducerSession(target, SESSION)
  let stage: 'unsent' | 'sent' | 'over' = 'unsent'
  const maySend = (): void => {
    if (stage === 'over') throw new Error('the deadline has passed')
    stage = 'sent'
  }
  try {
    const call = { target, topic: request.key as string, deadlineMs, session, maySend }
    const value = await within(deadlineMs, carryOut(call, request, settings), undefined)
    if (value === undefined) throw new Error(`no answer within ${deadlineMs} ms`)
    return { type: 'ok', value }
  } catch (error) {
    return { type: stage === 'unsent' ? 'fail' : 'info', value: request.value, error: errorOf(error, 'TOPIC') }
  } finally {
    stage = 'over'
    void session.close()
  }
}

async function carryOut(call: Call, { f, value }: ClientRequest, settings: Settings): Promise<Json> {
  const { target, topic, deadlineMs, maySend } = call
  const change = <Answer>(ask: (connection: Connection) => Promise<Answer>): Promise<Answer> =>
    withConnection(brokerAt(target).host, deadlineMs, (connection) => {
      maySend()
      return ask(connection)
    })
  if (f === USE_OBJECT) await send(call, (value as ObjectRequest).content as number)
  else if (f === REMOVE_OBJECT)
    await change((connection) => deleteTopicsV6.api.async(connection, [{ name: topic }], deadlineMs))
  else if (f === MAKE_OBJECT) {
    const { topics } = await change((connection) => createTopic(connection, topic, settings, { deadlineMs }))
    return { ...(value as ObjectRequest), ...(topics[0] && { id: topics[0].topicId }) }
  } else return read(call)
  return value
}

async function send({ session, topic, maySend }: Call, content: number): Promise<number | undefined> {
  await session.leader(topic)
  maySend()
  return session.send(topic, content)
}

async function read(call: Call): Promise<Json> {
  const { target, topic, deadlineMs, session } = call
  const id = await withConnection(brokerAt(target).host, deadlineMs, (connection) =>
    metadataV12.api.async(connection, [topic], false, false),
  ).then(
    ({ topics }) => topics[0]?.topicId,
    (error: unknown) => (codesIn(error).includes(UNKNOWN_TOPIC) ? undefined : Promise.reject(error)),
  )
  if (id === undefined) return { exists: false }
  const end = (await send(call, TRIAL_CONTENT)) ?? 0
  const contents: number[] = []
  for (let offset = 0; offset <= end; ) {
    const { next, records } = recordsFrom(offset, await session.fetch(topic, offset), ({ value }) =>
      writtenNumber(value, 0),
    )
    if (next === offset) throw new Error(`a fetch at offset ${offset} lacks the record that was just sent`)
    contents.push(...records.flatMap(([, content]) => (content === TRIAL_CONTENT ? [] : content)))
    offset = next
  }
  return { exists: true, id, contents }
}
