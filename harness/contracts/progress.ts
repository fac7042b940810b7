/**
 * A system can answer every request and still stand still: its consumers get nothing, or its leases never end. So a workload says what the
 * system must do by itself, and the closing phase waits for that.
 */
import type { Json } from '../core/json.ts'
import type { ClientRequest } from './client.ts'

/** While messages wait, consumers must get some through as many nodes as at first. */
export type DeliveryProgress = {
  /** For each function that asks for messages, this tells whether an answer has any. It returns undefined if that call asked for none. */
  readonly receives: { readonly [f: string]: (answer: Json) => boolean | undefined }
  /** For each function that sends, this tells whether a call with this value leaves a message for the consumers. */
  readonly sends: { readonly [f: string]: (value: Json) => boolean }
  /**
   * The request with which an idle node is asked alone, while `generator` only sends. Its key is that of the latest message, if that has one.
   * Without this field, the whole workload continues until enough nodes have delivered.
   */
  readonly alone?: ClientRequest
  /**
   * If there are several queues, this tells for each key whether a successful send has left a message there. A queue that has delivered
   * before must then deliver again, through any node.
   */
  readonly queues?: { readonly [key: string]: (send: ClientRequest) => boolean }
  /** If true, the system chooses which consumers get messages, as in a consumer group, so one node is enough. */
  readonly isGroup?: boolean
}

/** A key with a lease must go away once nobody renews it. */
export type ExpiryProgress = {
  /** The function that creates such a key, and answers with its TTL in ms. */
  readonly grants: string
  /** The function that is called with null, and answers false once the key is gone. */
  readonly exists: string
}

export type WorkloadProgress = DeliveryProgress | ExpiryProgress
