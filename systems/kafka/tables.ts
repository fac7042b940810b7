/** Reads a compacted topic as a table, and makes a replica its leader. */
import type { KafkaRecord } from '@platformatic/kafka'
import { until } from '../../harness/contracts/until.ts'
import type { Table, TableRow } from '../../harness/core/tables.ts'
import { UNREADABLE, writtenNumber } from '../../harness/core/unreadable.ts'
import { idAt, nameOf } from './access.ts'
import { electLeaderOf } from './admin/requests.ts'
import { EARLIEST, offsetAt } from './offsets.ts'
import { recordsFrom } from './records.ts'
import { fetchFrom, PARTITION, type ProducerSession } from './session.ts'

/** A broker learns of an election from the metadata log, a little after the controller has answered. */
const ELECTION = { tries: 10, everyMs: 100 }

/** Reads all from one broker, which is the leader when the read begins. Its own last stable offset says when the table is complete. */
export async function readTable(session: ProducerSession, target: string, log: string): Promise<Table> {
  const { leader } = await session.placement(log)
  const partition = { topic: log, partitionIndex: PARTITION, leaderEpoch: -1 }
  const connection = await session.connection(await session.leader(log))
  const rows = new Map<number, TableRow>()
  let records = 0
  for (let offset = await offsetAt(connection, partition, EARLIEST); ; ) {
    const answer = await fetchFrom(connection, { log, partition: PARTITION, offset, readCommitted: true })
    const { next, records: found } = recordsFrom(offset, answer, (record) => record)
    for (const [at, record] of found) applyRecord(rows, at, record)
    records += found.length
    if (next === offset || next >= answer.lastStableOffset) {
      const sorted = [...rows.values()].sort(([a], [b]) => a - b)
      return { replica: nameOf(target, leader), next, end: Number(answer.highWatermark), records, rows: sorted }
    }
    offset = next
  }
}

/** Applies one record to the table. A corrupt record is never replaced, because a later record of its key would then hide it from the checker. */
export function applyRecord(
  rows: Map<number, TableRow>,
  offset: number,
  record: Pick<KafkaRecord, 'key' | 'value'>,
): void {
  const key = writtenNumber(record.key, 0)
  if (rows.get(key)?.[1] === UNREADABLE) return
  if (key === UNREADABLE) rows.set(key, [key, UNREADABLE, offset])
  else if (record.value === null) rows.delete(key)
  else rows.set(key, [key, writtenNumber(record.value, 0), offset])
}

/** Makes the node at `target` the preferred leader of this topic alone, and has it elected. It resolves with false if it has no replica. */
export async function takeLead(session: ProducerSession, target: string, log: string): Promise<boolean> {
  const id = idAt(target, await session.brokers())
  const { leader, replicas } = await session.placement(log)
  // A broker that has missed its heartbeats is not listed, and may well have a replica.
  if (id === undefined) throw new Error('the cluster does not list this broker as alive')
  if (!replicas.includes(id)) return false
  if (leader === id) return true
  const connection = await session.connection(await session.leader(log))
  await electLeaderOf(connection, {
    topic: log,
    index: PARTITION,
    replicas: [id, ...replicas.filter((each) => each !== id)],
  })
  if (await until(ELECTION, async () => (await session.placement(log)).leader === id)) return true
  throw new Error(`${nameOf(target, id)} did not become the leader of ${log}`)
}
