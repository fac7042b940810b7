/** Asks a broker where its copy of a partition begins or ends. */
import { type Connection, listOffsetsV7 } from '@platformatic/kafka'

export const LATEST = -1n
export const EARLIEST = -2n
/** With this replica id, ListOffsets returns the end of the log instead of the high watermark, which lags at a new leader. */
const DEBUGGING_REPLICA = -2

type Place = { readonly topic: string; readonly partitionIndex: number; readonly leaderEpoch: number }

export async function offsetAt(at: Connection, of: Place, timestamp: bigint): Promise<number> {
  const partitions = [{ partitionIndex: of.partitionIndex, currentLeaderEpoch: of.leaderEpoch, timestamp }]
  const { topics } = await listOffsetsV7.api.async(at, DEBUGGING_REPLICA, 0, [{ name: of.topic, partitions }])
  return Number(topics[0]?.partitions[0]?.offset)
}
