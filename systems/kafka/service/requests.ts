/** Reads the first fields of a client's requests. The layouts are those of Kafka's clients/src/main/resources/common/message. */
import { Reader } from '@platformatic/kafka'
import type { ServiceRequest } from '../../../harness/contracts/service-support.ts'

export type KafkaRequest = Pick<ServiceRequest, 'kind'> & {
  readonly acks?: number
  /** The topics that get records. From version 13 on, Produce gives their ids instead of their names. */
  readonly written?: readonly string[]
  readonly group?: string
  /** This is empty if the broker admits a member that does not know its id yet. */
  readonly member?: string
  readonly protocol?: 'classic' | 'consumer'
  readonly subscribed?: readonly string[]
  readonly transactionalId?: string
  readonly isShared?: true
  readonly isFetch?: true
  /** From version 10 on, OffsetCommit gives the ids of the topics instead of their names. */
  readonly committed?: readonly { readonly topic: string; readonly partition: number; readonly offset: number }[]
}

type Fields = Omit<KafkaRequest, 'kind'>
type Parse = (body: Reader, isCompact: boolean, version: number) => Fields

const produce: Parse = (body, isCompact, version) => {
  if (version >= 3) body.readString(isCompact)
  const acks = body.readInt16()
  const topic = () => {
    const name = version >= 13 ? body.readUUID() : body.readString(isCompact)
    body.readArray(() => body.skip(4).readBytes(isCompact), isCompact, isCompact)
    return name
  }
  return { acks, written: body.skip(4).readArray(topic, isCompact, isCompact) }
}

const groupOnly: Parse = (body, isCompact) => ({ group: body.readString(isCompact) })

const offsetCommit: Parse = (body, isCompact, version) => {
  const group = body.readString(isCompact)
  if (version >= 1) body.skip(4).readString(isCompact) // The generation precedes the member's id.
  if (version >= 7) body.readString(isCompact)
  if (version >= 2 && version <= 4) body.skip(8)
  const ofTopic = () => {
    const topic = version >= 10 ? body.readUUID() : body.readString(isCompact)
    const ofPartition = () => {
      const commit = { topic, partition: body.readInt32(), offset: Number(body.readInt64()) }
      body.skip(version >= 6 ? 4 : version === 1 ? 8 : 0).readString(isCompact) // An epoch or a timestamp precedes the metadata.
      return commit
    }
    return body.readArray(ofPartition, isCompact, isCompact)
  }
  return { group, committed: body.readArray(ofTopic, isCompact, isCompact).flat() }
}

const joinGroup: Parse = (body, isCompact, version) => {
  const [group, member] = [body.readString(isCompact), body.skip(version >= 1 ? 8 : 4).readString(isCompact)]
  if (version >= 5) body.readString(isCompact)
  // From version 4 on, a request without an id only asks for one.
  const joining: Fields = { group, protocol: 'classic', ...((member !== '' || version < 4) && { member }) }
  if (body.readString(isCompact) !== 'consumer') return joining
  body.skip(isCompact ? 1 : 4).readString(isCompact) // The first assignor's name precedes its subscription.
  return { ...joining, subscribed: subscriptionIn(body.readBytes(isCompact)) }
}

const ofMember: Parse = (body, isCompact) => ({
  group: body.readString(isCompact),
  member: body.skip(4).readString(isCompact),
})

const consumerHeartbeat: Parse = (body) => {
  const [group, member] = [body.readString(), body.readString()]
  body.skip(4).readString() // The instance's id and its rack follow the epoch.
  body.readString()
  return { group, member, protocol: 'consumer', subscribed: names(body.skip(4), true) }
}

const names = (body: Reader, isCompact: boolean) => body.readArray(() => body.readString(isCompact), isCompact, false)

export const subscriptionIn = (metadata: Buffer): string[] => names(Reader.from(metadata).skip(2), false)

const APIS: {
  readonly [key: number]: readonly [kind: KafkaRequest['kind'], firstCompactVersion: number, parse?: Parse]
} = {
  0: ['outputs', 9, produce],
  1: ['consume', 12, () => ({ isFetch: true })],
  8: ['commits', 8, offsetCommit],
  11: ['consume', 6, joinGroup],
  12: ['consume', 4, ofMember], // Heartbeat
  14: ['consume', 4, ofMember], // SyncGroup
  22: ['other', 2, (body, isCompact) => ({ transactionalId: body.readString(isCompact) })], // InitProducerId
  26: ['commits', 3], // EndTxn
  28: ['other', 3, (body, isCompact) => ({ group: body.readString(isCompact) && body.readString(isCompact) })], // TxnOffsetCommit
  68: ['consume', 0, consumerHeartbeat],
  76: ['other', 0, () => ({ isShared: true })], // ShareGroupHeartbeat
  88: ['consume', 0, groupOnly], // StreamsGroupHeartbeat
}

export function requestIn(frame: Buffer): KafkaRequest {
  const [kind, firstCompactVersion, parse] = APIS[frame.length < 8 ? -1 : frame.readInt16BE(4)] ?? ['other', 0]
  try {
    const [version, body] = [frame.readInt16BE(6), Reader.from(frame).skip(12)]
    body.readString(false) // The client's id is never compact.
    if (version >= firstCompactVersion) body.readTaggedFields()
    return { kind, ...parse?.(body, version >= firstCompactVersion, version) }
  } catch {
    return { kind } // It is the broker's job to refuse a malformed request.
  }
}
