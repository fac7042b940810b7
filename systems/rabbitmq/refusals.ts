/**
 * Rejects combinations of RabbitMQ settings that are each valid but cannot be used together: features that a version,
 * metadata store or queue type lacks, and queue types that do not suit the workload. The sources are the release notes
 * of 4.3.0, "Mnesia and Partition Handling Strategies are Removed", and rabbitmq.com/docs/4.0/streams, "What is a
 * Stream", which says that reading removes nothing.
 */
import type { Settings } from '../../harness/contracts/options.ts'
import type { Combination, Refusal } from '../../harness/contracts/system-facts.ts'
import { MAKE_OBJECT } from '../../harness/core/topology.ts'
import { refusalOfTopology } from '../topology.ts'
import { isBefore } from '../version-order.ts'
import { hasKhepriAlone, prefersKhepri } from './metadata.ts'
import { upgradeRefusal } from './upgrade-path.ts'

const PARTITION_HANDLING = { 'partition-handling': ['pause_minority', 'autoheal', 'ignore'] }
/** Only clusters that use Mnesia support these setting values. */
const MNESIA_ONLY = { metadata: ['mnesia'], ...PARTITION_HANDLING }

/**
 * Only quorum queues support these setting values. Other queues have no delivery limit, so they drop nothing that could
 * be dead-lettered.
 */
const QUORUM_ONLY = { 'delivery-limit': ['1', '2', '5', '20'], 'dead-letter': ['on'] }
/**
 * Streams do not support these setting values, because acknowledgements remove no message from a stream and everything
 * is stored on disk.
 */
const NOT_FOR_STREAMS = { ack: ['auto'], messages: ['transient'], ...QUORUM_ONLY }

/** A workload that uses this client function tests logs rather than queues. */
const LOG_FUNCTION = 'send'

export function refuses(combination: Combination): Refusal | undefined {
  const { upgradeTo, settings } = combination
  return (
    ageRefusal(combination) ??
    versionRefusal(combination) ??
    queueTypeRefusal(combination) ??
    upgradeRefusal(combination) ??
    refusalOfTopology(combination) ??
    droppingRefusal(combination) ??
    // An upgraded cluster keeps its metadata store, so the new version's default does not matter.
    mnesiaRefusal(upgradeTo, settings)
  )
}

function queueTypeRefusal({ settings, functions }: Combination): Refusal | undefined {
  const type = settings['queue-type']
  const isLogWorkload = functions.includes(LOG_FUNCTION)
  if (isLogWorkload && type !== 'stream')
    return {
      message: `RabbitMQ keeps a log in a stream; from a ${type} queue what was read is gone`,
      hint: 'Add --set queue-type=stream.',
    }
  if (!isLogWorkload && type === 'stream')
    return {
      message: 'a stream is a log: to consume takes nothing from it, so it is no queue',
      hint: 'Take --workload log, or give --set queue-type=quorum.',
    }
  const name = type === 'quorum' ? undefined : named(isLogWorkload ? NOT_FOR_STREAMS : QUORUM_ONLY, settings)
  if (name === undefined) return undefined
  return {
    message: `a ${isLogWorkload ? 'stream' : `${type} queue`} has no ${name}=${settings[name]}`,
    hint: `Remove the setting ${name}.`,
  }
}

function droppingRefusal({ settings, functions }: Combination): Refusal | undefined {
  const name = functions.includes(MAKE_OBJECT) ? named(QUORUM_ONLY, settings) : undefined
  if (name === undefined) return undefined
  return {
    message: `the queues of this workload drop no messages, so it cannot test ${name}=${settings[name]}`,
    hint: `Give --set ${name}=${name === 'dead-letter' ? 'off' : 'none'}.`,
  }
}

function ageRefusal({ version, settings }: Combination): Refusal | undefined {
  if (isBefore(version, '3.13'))
    return {
      message: `ordeal cannot start RabbitMQ ${version}: it forms its clusters by the peer discovery that came with 3.13`,
      hint: 'Take 3.13 or a later version, or start the cluster yourself and give --compose.',
    }
  if (!isBefore(version, '4.0') || settings['metadata'] !== 'khepri') return undefined
  return {
    message: `RabbitMQ ${version} has no metadata=khepri: Khepri is supported from 4.0 on`,
    hint: 'Leave out --set metadata, or take --version 4.0.5.',
  }
}

function versionRefusal({ version, settings }: Combination): Refusal | undefined {
  return hasKhepriAlone(version) ? mnesiaRefusal(version, settings) : storeRefusal(version, settings)
}

function mnesiaRefusal(version: string | undefined, settings: Settings): Refusal | undefined {
  const name = named(MNESIA_ONLY, settings)
  if (name === undefined || !hasKhepriAlone(version)) return undefined
  return {
    message: `RabbitMQ ${version} has no ${name}=${settings[name]}: Mnesia and its partition handling ended with 4.2`,
    hint: `Remove the setting ${name}, or take a version before 4.3, such as 4.0.5.`,
  }
}

/**
 * Rejects partition handling with Khepri: "The strategy used with Khepri is not configurable"
 * (rabbitmq.com/docs/metadata-store/failure-recovery).
 */
function storeRefusal(version: string | undefined, settings: Settings): Refusal | undefined {
  const name = named(PARTITION_HANDLING, settings)
  if (name === undefined || settings['metadata'] === 'mnesia') return undefined
  const start = `${name}=${settings[name]} is a setting of Mnesia`
  if (settings['metadata'] === 'khepri')
    return {
      message: `${start}: with metadata=khepri it has no effect`,
      hint: `Remove the setting ${name}, or give --set metadata=mnesia.`,
    }
  if (!prefersKhepri(version)) return undefined
  return {
    message: `${start}: RabbitMQ ${version} uses Khepri by default, where it has no effect`,
    hint: `Remove the setting ${name}, or add --set metadata=mnesia.`,
  }
}

/** Returns the name of the first setting that has one of the listed values. */
function named(values: { readonly [setting: string]: readonly string[] }, settings: Settings): string | undefined {
  return Object.keys(values).find((name) => values[name]?.includes(settings[name] ?? ''))
}
