/** Merges a queue's arguments and its policy into one set of queue arguments. */

import type { ConfigContext } from '../../harness/contracts/configurable.ts'
import type { Settings } from '../../harness/contracts/options.ts'
import type { SafetyValue } from '../../harness/core/configuration.ts'
import { inProject } from '../config-rules.ts'

type Values = { readonly [key: string]: unknown }

const OF_STREAMS = 'x-max-age x-stream-max-segment-size-bytes x-initial-cluster-size'
const OF_QUORUM = `x-delivery-limit x-dead-letter-strategy x-max-in-memory-length x-max-in-memory-bytes x-target-group-size
  x-quorum-initial-group-size x-quorum-target-group-size`
const OF_CLASSIC = 'x-max-priority x-queue-mode x-queue-master-locator x-ha-mode'

/** The queue arguments that each queue type does not support (see `capabilities` in RabbitMQ's module for that type). */
export const LACKING_KEYS: Settings = {
  classic: `${OF_QUORUM} ${OF_STREAMS}`,
  quorum: `${OF_CLASSIC} ${OF_STREAMS}`,
  stream: `${OF_CLASSIC} ${OF_QUORUM} x-expires x-message-ttl x-max-length x-overflow x-dead-letter-exchange x-dead-letter-routing-key`,
}

/** Converts a policy key to the name of the queue argument, which has the prefix `x-`. */
export function argumentName(key: string): string {
  return /^(x-.*|name|durable|auto_delete)$/.test(key) ? key : `x-${key}`
}

/**
 * Of two limits the lower one counts, and -1 is no limit. Otherwise the argument wins, except for the overflow of a quorum
 * queue (rabbit_quorum_queue, `gather_policy_config`).
 */
export function underPolicy(queue: Values, policy: Values): Settings {
  const values = Object.fromEntries(Object.entries(queue).map(([key, value]) => [key, String(value)]))
  for (const [key, value] of Object.entries(policy)) {
    const own = values[argumentName(key)]
    const isLower = Number(value) >= 0 && (Number(own) < 0 || Number(value) < Number(own))
    const wins =
      own === undefined || isLower || (argumentName(key) === 'x-overflow' && values['x-queue-type'] === 'quorum')
    if (wins) values[argumentName(key)] = String(value)
  }
  return values
}

export function queueType(context: ConfigContext): string {
  const { given, files } = context
  const stated = given['queue-type'] ?? given['queue.x-queue-type'] ?? given['server.default_queue_type']
  return stated?.toLowerCase() ?? typeInProject(context)?.value ?? (files.queue === undefined ? 'quorum' : 'classic')
}

type Definitions = {
  readonly vhosts?: readonly { name: string; default_queue_type?: string; metadata?: Settings }[]
  readonly queues?: readonly { vhost?: string; type?: string; durable?: boolean; arguments?: Settings }[]
}

/** Returns the types of the durable queues in exported definitions, or else the default types of their vhosts. */
function typesIn(text: string, usual: string | undefined): readonly string[] {
  try {
    const { vhosts = [], queues = [] }: Definitions = JSON.parse(text)
    const defaults = new Map<string, string | undefined>()
    for (const { name, metadata, default_queue_type: type = metadata?.['default_queue_type'] } of vhosts)
      defaults.set(name, type && type in LACKING_KEYS ? type : usual)
    const types = queues
      .filter(({ durable }) => durable)
      .map((each) => each.arguments?.['x-queue-type'] ?? each.type ?? defaults.get(each.vhost ?? '/') ?? usual)
    return types.length > 0
      ? types.map((type) => type ?? 'classic')
      : [...defaults.values()].flatMap((type) => type ?? [])
  } catch {
    return [] // The file holds no definitions.
  }
}

/** Returns the least safe type in a compose project's definitions, or else the default type of its servers. */
export function typeInProject({ project = [], files }: ConfigContext): SafetyValue | undefined {
  const name = 'queue.x-queue-type'
  const ofServers = project.filter(([, text]) => !text.startsWith('{'))
  const found = inProject(ofServers, 'default_queue_type', name)
  const usual = found?.value === 'unknown' ? undefined : found
  const declared = project.flatMap(([origin, text]) =>
    typesIn(text, usual?.value).map((value) => ({ name, value, origin })),
  )
  const all = files.queue ? [] : declared.length > 0 ? declared : [usual]
  return all.find((each) => each?.value === 'classic') ?? all.find((each) => each?.value === 'quorum')
}
