/** What a broker adds to `--app`, which tests the user's unmodified service. See docs/guide/test-a-service.md. */

import type { HeldRequests } from '../core/faults/requests.ts'
import type { Habit, ServiceMistake } from '../core/results/service.ts'
import type { Scenario } from '../core/scenario.ts'
import type { ServerAddress } from '../core/server-address.ts'

export type ServiceSupport = {
  /** The settings that such a test needs, unless the user chooses others. */
  readonly settings: { readonly [name: string]: string }
  /** The settings with such names must fit together, so if the user chooses one, ordeal sets none of them. */
  readonly related?: RegExp
  /** For each of those settings that shortens a time, the words with which reports name it. */
  readonly shortened?: { readonly [name: string]: string }
  /** How to fix each mistake, with the settings of this broker's clients. Reports have general advice for the others. */
  readonly fixes?: { readonly [mistake in ServiceMistake]?: string }
  /** Outputs are held for this long, which outlasts the interval at which libraries commit by themselves. */
  readonly holdMs: number
  /** By default a service may stand still for this long, which outlasts the timeouts of the usual libraries. */
  readonly patienceMs: number
  /** If set, an input can be acknowledged only on the connection over which it came. */
  readonly acksNeedConnection?: true
  /** The last step kills these brokers. */
  readonly victims: 'leader' | 'all'
  /** Returns what an instance's command can use, such as `brokers`. The first address is the one that it should prefer. */
  placeholders(addresses: readonly ServerAddress[]): { readonly [name: string]: string }
  /** Returns the settings of this run that reach only ordeal's own clients. */
  ignored?(scenario: Pick<Scenario, 'settings' | 'configuration'>): readonly IgnoredSetting[]
  /** Throws UsageError unless `--from` or `--to` can have this value. */
  checkPlace(option: string, place: string): void
  /** Prepares the brokers at these hosts. Without `from` the inputs do not pass through them, and without `to` the results do not. */
  connect(hosts: readonly string[], from: string | undefined, to: readonly string[]): Promise<ServiceBroker>
}

/** `text` is NAME=VALUE, or an option. With the setting, the broker may keep inputs that the service rejects, or drop messages that it otherwise keeps. */
export type IgnoredSetting = { readonly text: string; readonly effect: 'keeps' | 'drops' | 'none' }

export type Message = {
  readonly body: Buffer
  /** A tombstone has no value at all, and its `body` is empty. */
  readonly isTombstone?: true
  readonly key?: Buffer | undefined
  readonly headers: { readonly [name: string]: string }
}

/** Ordeal's own access to the brokers. Every method ends within seconds, rejects if it cannot be sure, and works again after a fault. */
export type ServiceBroker = {
  /** The addresses to which the service's connections are relayed, in the order of the hosts. */
  readonly addresses: readonly ServerAddress[]
  /** The number of the input's partitions. A queue has one. */
  readonly partitions: number
  /** Returns the partition to which a producer sends this key. */
  partitionOf(key: Buffer): number
  /** Resolves with true once the input is stored, or with false if it certainly is not. It never sends an input twice. */
  send(input: Message, partition: number): Promise<boolean>
  /**
   * Returns all results so far in the place of `to` with this index, each as often as the service wrote it, and as the same object where possible.
   * `isAtEnd` says that nothing which was written before this call can still appear.
   */
  results(index: number): Promise<{ readonly messages: readonly Message[]; readonly isAtEnd: boolean }>
  /** Counts the messages that are still to come to the service, from the input or from elsewhere. It reads no message. */
  backlog(): Promise<number>
  /** Returns what the brokers still have, apart from the results. It may be called only after all instances have ended. */
  leftovers(): Promise<readonly Leftover[]>
  /** Returns the position among the hosts of the broker that leads this partition of the input or, without one, of the first results. */
  leaderOf(partition: number): Promise<number | undefined>
  /** Resolves once the newest queue is old enough to survive a kill of the brokers. */
  awaitStored?(): Promise<void>
  /** Begins to follow the requests of one instance. */
  follow(): FollowedInstance
  /** Returns what the requests of all instances have shown so far of how the service works. */
  habits(): readonly Habit[]
  /** The input's queue drops a message that it has delivered more often than this. */
  deliveryLimit?(): number
  /** Names a way to consume that the service has tried, and that ordeal cannot follow, such as 'a share group'. */
  unsupported?(): string | undefined
  /** Returns a sentence for each thing that went untested because ordeal did it in the service's place. */
  notChecked?(): readonly string[]
  close(): Promise<void>
}

/** The messages in one topic or queue that the service has neither committed nor acknowledged. */
export type Leftover = {
  /** A text such as 'the queue orders.retry'. */
  readonly place: string
  /** 'due' messages will come to the service, 'dead' ones are dead letters, and of an 'other' place nothing is known. */
  readonly kind: 'due' | 'dead' | 'other'
  readonly messages: readonly Message[]
}

export type FollowedInstance = {
  /** Returns a reader for one new connection. */
  reader(): RequestReader
  /** Does at once what the brokers' timeouts would do after the instance's death, and returns the names of those timeouts. */
  expire(): Promise<readonly string[]>
}

export type RequestReader = {
  /** Returns the length of the first frame, or undefined if more bytes are needed to tell. It needs at most 8. */
  lengthOf(bytes: Buffer): number | undefined
  /** Gets every whole frame in the order in which it was sent. It neither changes the frame nor throws. */
  read(frame: Buffer): ServiceRequest
  /** Gets all bytes that the broker sends, and returns the messages that they deliver. A body may also be raw bytes with several ids. */
  deliveredIn?(bytes: Buffer): readonly Message[]
}

export type ServiceRequest = {
  /** 'consume' asks for inputs. */
  readonly kind: HeldRequests | 'consume' | 'other'
  /** The topics, exchanges or queues to which an output goes. */
  readonly destinations?: readonly string[]
  /** This is set if the broker could make the request durable before the outputs that precede it on its connection. */
  readonly mayOvertakeOutputs?: boolean
  /** The frame is a later part of a request. It never begins a hold, and waits only if the frames before it do. */
  readonly continues?: true
  /** More frames of this request follow. */
  readonly isUnfinished?: true
  /** The request gives up these inputs, or returns them to the broker. */
  readonly settles?: { readonly how: 'acknowledged' | 'rejected' | 'requeued'; readonly messages: readonly Message[] }
  /** The frame waits for this promise, which never rejects. Meanwhile ordeal declares a queue that the service takes for granted. */
  readonly after?: Promise<void>
}
