/**
 * Lets the client check see what a Kafka server really did with a log, over separate connections. Each record advances
 * the end offset of a one-partition log by one, so that offset counts the records. This also works for a user's own
 * client, because a log is simply the topic named like the key.
 */
import type { PreparedOperation, ServerView } from '../../harness/contracts/checked-client.ts'
import { until } from '../../harness/contracts/until.ts'
import type { Json } from '../../harness/core/json.ts'
import { serverLost } from '../server-lost.ts'
import { ProducerSession } from './session.ts'

const RETRY_FOR_MS = 10_000
const POLL_MS = 50

export function serverView(target: string): ServerView {
  let session = open(target)
  const prepared = new Map<string, number>()
  let sent = 0

  /** Retries a request for a while, because a newly created log has no leader yet. */
  async function withRetries<Answer>(ask: () => Promise<Answer>): Promise<Answer> {
    let failure: unknown
    const answered = await until({ withinMs: RETRY_FOR_MS, everyMs: POLL_MS }, async () => {
      try {
        return { answer: await ask() }
      } catch (error) {
        failure = error
        await session.close()
        session = open(target)
        return undefined
      }
    })
    if (answered === undefined) throw serverLost(`Kafka at ${target} does not answer: ${String(failure)}`)
    return answered.answer
  }

  const recordsOf = async (log: string) => Number((await withRetries(() => session.fetch(log, 0))).highWatermark)

  return {
    async prepare(f, log): Promise<PreparedOperation> {
      const value = ++sent
      await withRetries(() => session.leader(log))
      if (f === 'leader') {
        const led = await withRetries(() => session.leadership(log))
        return { value: null, isRight: (answer) => JSON.stringify(answer) === JSON.stringify(led) }
      }
      if (f === 'poll') await withRetries(() => session.send(log, value as number))
      prepared.set(log, await recordsOf(log))
      if (f === 'poll') return { value: 'beginning', isRight: (seen) => isTheOnlyRecord(seen, value) }
      return { value, isRight: (answer) => Array.isArray(answer) && answer[1] === value }
    },
    effects: async (log) => (await recordsOf(log)) - (prepared.get(log) ?? 0),
    close: () => void session.close(),
  }
}

function open(target: string): ProducerSession {
  return new ProducerSession(target, { acks: -1, idempotent: false, retries: false, readCommitted: true })
}

function isTheOnlyRecord(seen: Json, value: number): boolean {
  const records = (seen as { readonly records?: Json } | null)?.records
  return JSON.stringify(records) === JSON.stringify([[0, value]])
}
