import type { Leftover, Message, ServiceBroker } from './service-support.ts'

/** What a system adds to `cluster()` and `ordeal up`, where the user's own code is the client. A topic may also be a queue. */
export type ApplicationSupport = {
  /** Returns what client libraries take for the node at this `host:port`. The default is that address itself. */
  connectionString?(address: string): string
  /** Adds the scheme, the user and the database to a connection string that lacks them. */
  connectionUrl?(endpoint: string): string
  /** Returns the node that leads the topic, or undefined if none does. */
  leaderOf?(topic: string, partition: number): Promise<string | undefined>
  /** Returns the node that the word `leader` means in a test of this topic, or in a test that has named none. */
  leader?(topic: string | undefined): Promise<string | undefined>
  /** Returns a view of the topic. It connects when it is first used. */
  view?(topic: string): TopicView
  /** Returns how many partitions the topic has. With `wanted`, a missing topic is first created with that many. */
  partitions?(topic: string, wanted?: number): Promise<number>
  /** Returns how many messages each partition has ever got, and the partition to which a producer usually sends a key. */
  partitioning?(topic: string): Promise<{ readonly sizes: readonly number[]; partitionOf(key: Buffer): number }>
  /** Begins to follow the requests of the instances of `app()`. It declares and creates nothing for them. */
  followApp?(): Pick<ServiceBroker, 'follow' | 'habits' | 'deliveryLimit' | 'close'>
  /** A system without `view` may return the bodies of all messages, and leave them in the topic. It rejects unless it has seen them all. */
  readAll?(topic: string): Promise<readonly string[]>
  /** Makes a write that changes none of the user's data. Rejects if the node does not take it, and returns false if ordeal may not write. */
  tryWrite?(host: string, deadlineMs: number): Promise<boolean>
  /** Waits until what the user has declared so far would survive a fault. */
  awaitStored?(): Promise<void>
}

/** Each method ends within seconds, rejects if it cannot be sure, and may be called again. */
export type TopicView = {
  /** Takes no message away from a consumer. The list is empty if the broker keeps no consumer's position, or has no such topic. */
  backlogs(): Promise<readonly Backlog[]>
  /** A queue's messages are held until `close`, so a second call delivers none of them again. */
  read(): Promise<TopicContents>
  close(): Promise<void>
}

/** What the broker has left for one consumer group, or for the consumers of a queue. */
export type Backlog = {
  /** A queue has no groups. */
  readonly group?: string
  readonly consumers: number
  /** This counts the messages that wait, also for a retry, or that are neither acknowledged nor committed. A zero is never stale. */
  readonly left: number
}

export type TopicContents = {
  /** `passedBy` lists the groups that have committed an offset beyond the message. */
  readonly messages: readonly (Message & { readonly passedBy?: readonly string[] })[]
  /** The topic's dead letters, and the messages that wait for a retry. */
  readonly elsewhere: readonly Leftover[]
  /** Why the absence of a message proves no loss, as in 'the topic is compacted' or 'consumers still hold 3 messages'. */
  readonly unsettled?: string
}
