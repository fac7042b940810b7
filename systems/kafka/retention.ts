/** Finds the settings with which Kafka or its producer rightly makes an acknowledged record disappear. */
import type { Settings } from '../../harness/contracts/options.ts'
import type { RecordRemovals } from '../../harness/core/results/declared.ts'
import { keysOf } from './topic-settings.ts'

/** A run may write up to this many bytes to a topic, so a smaller `retention.bytes` may delete records. */
export const REACHABLE_BYTES = 2 ** 27

/** The first of these settings that has a value counts (KafkaConfig.logRetentionTimeMillis). */
const UNITS_MS = [
  ...keysOf('retention.ms').map((name) => [name, 1] as const),
  ['server.log.retention.minutes', 60_000],
  ['server.log.retention.hours', 3_600_000],
] as const

export function removals(settings: Settings): RecordRemovals | undefined {
  const retention = retentionOf(settings)
  const resends = settings['retries'] === 'on' && settings['idempotent'] !== 'on'
  return retention || resends ? { ...(retention && { retention }), ...(resends && { resends }) } : undefined
}

/** A negative value sets no limit. */
function retentionOf(settings: Settings): RecordRemovals['retention'] {
  const bySize = keysOf('retention.bytes').find((name) => name in settings) ?? ''
  const bytes = Number(settings[bySize])
  if (bytes >= 0 && bytes < REACHABLE_BYTES) return { setting: `${bySize}=${bytes}`, afterMs: 0 }
  const [byAge = '', unitMs = 1] = UNITS_MS.find(([name]) => name in settings) ?? []
  const afterMs = Number(settings[byAge]) * unitMs
  return afterMs >= 0 ? { setting: `${byAge}=${settings[byAge]}`, afterMs } : undefined
}
