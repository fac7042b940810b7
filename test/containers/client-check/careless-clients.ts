/**
 * Wraps two well-known clients as a user who trusts them would. A reply is `ok`, and an error saying that nothing was
 * sent is `fail`. Any other error, or a timeout, is `info`.
 */
import { setTimeout as later } from 'node:timers/promises'
import { Etcd3, type IOptions } from 'etcd3'
import { Redis } from 'ioredis'
import type { AsyncClient, ClientRequest, Completion } from '../../../harness/contracts/client.ts'
import type { Json } from '../../../harness/core/json.ts'

/** The options of ioredis that control resending. */
export type Repeating = {
  readonly maxRetriesPerRequest?: number
  readonly autoResendUnfulfilledCommands?: boolean
  readonly enableOfflineQueue?: boolean
  readonly retryStrategy?: () => number
}

/**
 * Wraps ioredis as a client whose write is an RPUSH, so that the list's length shows how often the write was applied.
 */
export function ioredisClient(target: string, options: Repeating): AsyncClient {
  const [host = '', port] = target.split(':')
  const redis = new Redis(Number(port), host, options)
  redis.on('error', () => {})
  return {
    invoke: (request, deadlineMs) => {
      const { f, key = '', value } = request
      const answer =
        f === 'read'
          ? redis.lindex(key, -1).then((seen): Json => seen)
          : redis.rpush(key, String(value)).then((): Json => value)
      return completion(request, answer, deadlineMs, NEVER_SENT_BY_IOREDIS)
    },
    close: async () => redis.disconnect(),
  }
}

export function etcd3Client(target: string, options: Partial<IOptions>): AsyncClient {
  const client = new Etcd3({ hosts: target, ...options })
  return {
    invoke: (request, deadlineMs) => {
      const { f, key = '', value } = request
      const answer = f === 'read' ? client.get(key).string() : putIn(client, key, value)
      return completion(request, answer, deadlineMs, NEVER_SENT_BY_GRPC)
    },
    close: async () => client.close(),
  }
}

async function putIn(client: Etcd3, key: string, value: Json): Promise<Json> {
  await client.put(key).value(String(value))
  return value
}

const NEVER_SENT_BY_IOREDIS = "Stream isn't writeable and enableOfflineQueue options is false"
const NEVER_SENT_BY_GRPC = 'No connection established'

async function completion(
  { f, value }: ClientRequest,
  answer: Promise<Json>,
  deadlineMs: number,
  neverSent: string,
): Promise<Completion> {
  const late = later(deadlineMs, undefined, { ref: false }).then(() => {
    throw new Error('no answer in time')
  })
  try {
    return { type: 'ok', value: await Promise.race([answer, late]) }
  } catch (error) {
    const message = error instanceof Error ? error.message : String(error)
    const definitely = f === 'read' || message.includes(neverSent)
    return { type: definitely ? 'fail' : 'info', value, error: { code: 'ERROR', message } }
  } finally {
    late.catch(() => {})
  }
}
