/**
 * Implements the functions of the workload `topology` for one node. A refusal may come after a part of the work, as when a queue is stored
 * and then does not start, so every error after the first request leaves the outcome unknown.
 */
import type { ConfirmChannel } from 'amqplib'
import type { AsyncClient, ClientRequest, Completion } from '../../../harness/contracts/client.ts'
import type { LiveCluster } from '../../../harness/contracts/container-system.ts'
import type { Settings } from '../../../harness/contracts/options.ts'
import { within } from '../../../harness/contracts/within.ts'
import { messageOf } from '../../../harness/core/errors.ts'
import type { Json } from '../../../harness/core/json.ts'
import {
  MAKE_OBJECT,
  type ObjectRequest,
  READ_OBJECT,
  RELEASE_OBJECT,
  REMOVE_OBJECT,
  USE_OBJECT,
} from '../../../harness/core/topology.ts'
import { ACCESS } from '../access.ts'
import { ended } from '../answers.ts'
import { AmqpConnection, NotConnected } from '../connection.ts'
import { DURABLE_KINDS, type DurableKind, exists, Unroutable } from './durable-objects.ts'
import { Owners } from './owner.ts'

/** The client completes an operation at least this long before its deadline. */
const LEAD_MS = 10

export class TopologyClient implements AsyncClient {
  readonly #target: string
  readonly #settings: Settings
  readonly #connection: AmqpConnection
  readonly #owners: Owners

  constructor(target: string, settings: Settings, cluster: Pick<LiveCluster, 'stopped'>) {
    this.#target = target
    this.#settings = settings
    this.#connection = new AmqpConnection(target)
    this.#owners = Owners.of(cluster)
  }

  async invoke(request: ClientRequest, deadlineMs: number): Promise<Completion> {
    ACCESS.at(this.#target)?.keys.add(request.key as string)
    const leftMs = deadlineMs - LEAD_MS
    try {
      const value = await within(leftMs, this.#carryOut(request, leftMs - LEAD_MS), undefined)
      if (value !== undefined) return { type: 'ok', value }
      this.#connection.drop()
      return ended(request, 'NO_ANSWER', `no answer to ${request.f} in time`)
    } catch (error) {
      if (error instanceof NotConnected) return ended(request, 'NOT_CONNECTED', error.message)
      const isUnsent = error instanceof Unroutable && request.f === USE_OBJECT
      return ended(request, isUnsent ? 'UNROUTABLE' : 'CHANNEL_LOST', messageOf(error))
    }
  }

  close(): Promise<void> {
    return this.#connection.close()
  }

  async #carryOut(request: ClientRequest, connectMs: number): Promise<Json> {
    const { f, key: name = '', value } = request
    const { kind, isOwned, content = 0, former = [], kept = [] } = value as ObjectRequest
    if (isOwned) return this.#asOwner(request, connectMs)
    const object = { channel: await this.#channel(connectMs), name, settings: this.#settings }
    const durable = DURABLE_KINDS[kind] as DurableKind
    try {
      if (f === READ_OBJECT) return await durable.read(object, [...former, ...kept])
      if (f === MAKE_OBJECT) {
        const id = await durable.make(object)
        return { ...(value as ObjectRequest), ...(id !== undefined && { id }) }
      }
      await (f === REMOVE_OBJECT ? durable.remove(object) : durable.use(object, content))
      return value
    } finally {
      await object.channel.close().catch(() => {})
    }
  }

  async #asOwner({ f, key: name = '', value }: ClientRequest, connectMs: number): Promise<Json> {
    const { kind, content = 0 } = value as ObjectRequest
    const owner = f === MAKE_OBJECT ? this.#owners.add(this.#target, name, kind) : this.#owners.get(name)
    if (f === MAKE_OBJECT && owner !== undefined) {
      await owner.connect(connectMs)
      await owner.make()
    } else if (owner?.isAliveAt(this.#target) !== true) {
      if (f !== READ_OBJECT) throw new NotConnected("the queue's owner has lost its connection or its consumer")
      const wasAbandoned = owner?.hasAbandoned === true
      const channel = await this.#channel(connectMs)
      const isThere = await exists(channel.checkQueue(name).then(() => channel.close()))
      return { exists: isThere, ...(isThere && { isAbandoned: wasAbandoned }) }
    } else if (f === READ_OBJECT) return owner.read()
    else if (f === USE_OBJECT) await owner.use(content)
    else await (f === RELEASE_OBJECT ? owner.release() : owner.remove())
    return value
  }

  /** Each request has a channel of its own, because the server closes a channel when it refuses. */
  async #channel(deadlineMs: number): Promise<ConfirmChannel> {
    return (await this.#connection.confirming(deadlineMs)).channel
  }
}
