/**
 * What Kafka's settings mean for a compacted topic. Each broker cleans its own copy, and removes a tombstone or the marker of a transaction
 * after delete.retention.ms, whether or not the other replicas have fetched it (LogCleaner).
 */
import type { ConfigContext, ConfigRule, SafetySetting } from '../../harness/contracts/configurable.ts'
import type { Settings } from '../../harness/contracts/options.ts'
import type { Combination, PromiseRow, Refusal } from '../../harness/contracts/system-facts.ts'
import { formatDurationMs } from '../../harness/core/duration.ts'
import { READ_TABLE } from '../../harness/core/tables.ts'
import { inProject } from '../config-rules.ts'
import { ABSENCES, faultsOf } from '../fault-groups.ts'
import { absentReplica, COMPACTION_DAMAGE } from './exposures.ts'
import { keysOf } from './topic-settings.ts'

export const COMPACTED_LOG = 'compacted-log'
const POLICY = 'cleanup.policy'
export const RETENTION = 'delete.retention.ms'
const USUAL_RETENTION_MS = 86_400_000
/** An ordinary restart may take this long, and `--nemesis risks` can wait that long too. */
const SHORT_RETENTION_MS = 600_000
const NO_MENTION = /(?!)/

function valueIn(settings: Settings, key: string): string | undefined {
  return keysOf(key)
    .map((name) => settings[name])
    .find((value) => value !== undefined)
}

export function isCompacted(settings: Settings): boolean {
  return valueIn(settings, POLICY)?.trim() === 'compact'
}

export function workloadFor({ given, project }: Pick<ConfigContext, 'given' | 'project'>): string | undefined {
  const ofBrokers = inProject(project, `log.${POLICY}`)
  return isCompacted({ ...(ofBrokers && { [ofBrokers.name]: ofBrokers.value }), ...given }) ? COMPACTED_LOG : undefined
}

function testsCompaction({ functions }: Pick<ConfigContext, 'functions'>): boolean {
  return functions.includes(READ_TABLE)
}

export function compactionRules(context: ConfigContext): readonly ConfigRule[] {
  const refused = (matches: RegExp, reason: string): ConfigRule => ({ kind: 'refused', matches, reason })
  const mixed = refused(
    /cleanup\.policy=(?!compact$).*compact/,
    'no workload allows both for cleaned keys and for deleted segments',
  )
  if (testsCompaction(context))
    return [mixed, refused(/^server\.log\.cleaner\.enable=false/i, 'this workload needs the cleaner')]
  const reason = `this test expects a log to keep every record; use the workload ${COMPACTED_LOG}, or add --set topic.${POLICY}=delete`
  return [mixed, refused(/cleanup\.policy=compact/, reason)]
}

export function refusalOfCompaction(combination: Combination): Refusal | undefined {
  const { settings } = combination
  if (!testsCompaction(combination)) return undefined
  if (settings['acks'] === '0')
    return {
      message: 'this workload orders the writes of a key by their offsets, and with acks=0 the producer learns none',
      hint: 'Add --set acks=1 or --set acks=all.',
    }
  if (isCompacted(settings)) return undefined
  return {
    message: `this workload needs a compacted topic, but ${POLICY} is ${valueIn(settings, POLICY)}`,
    hint: `Add --set topic.${POLICY}=compact, or choose another workload.`,
  }
}

/** With Kafka's defaults, no run would be long enough for a cleaning. So ordeal shortens those that the user has not set. */
export function compactionSettings(context: ConfigContext): readonly SafetySetting[] {
  if (!testsCompaction(context)) return []
  const row = (keys: readonly string[], value: string, origin: string): SafetySetting => ({
    keys,
    mention: NO_MENTION,
    omitted: { name: keys[0] as string, value, origin, isDefault: true },
  })
  const shortened = (keys: readonly string[], value: string, usual: string) =>
    row(keys, value, `shortened to let the cleaner run; Kafka's default is ${usual}`)
  return [
    // A broker's policy is only the default for its topics.
    ...(isCompacted(context.given) ? [] : [row([`topic.${POLICY}`], 'compact', 'the workload needs it')]),
    shortened([...keysOf('segment.ms'), 'server.log.roll.hours'], '500', '7 days'),
    shortened(keysOf('min.cleanable.dirty.ratio'), '0.01', '0.5'),
    ...(context.isAttached ? [] : [shortened(['server.log.cleaner.backoff.ms'], '500', '15 s')]),
    { keys: keysOf(RETENTION), mention: NO_MENTION },
  ]
}

function retentionMs(inForce: Settings): number {
  return Number(valueIn(inForce, RETENTION) ?? USUAL_RETENTION_MS)
}

export function shortDeleteRetention(inForce: Settings): readonly PromiseRow[] {
  const ms = retentionMs(inForce)
  if (!isCompacted(inForce) || ms >= SHORT_RETENTION_MS) return []
  const row: PromiseRow = {
    guarantee: `a replica that was away for longer than ${RETENTION} has the same table as the others`,
    settings: [`topic.${RETENTION}=${ms}`],
    instead: `topic.${RETENTION}=${USUAL_RETENTION_MS}`,
    exposedBy: absentReplica(ms),
    workload: COMPACTED_LOG,
    faults: [],
    promised: 'unspecified',
    // A bad link can stall TCP for as long as a cut does.
    explains: { anomalies: COMPACTION_DAMAGE, after: { faults: [...ABSENCES, ...faultsOf('bad-links')], ms } },
    citation: `kafka.apache.org/documentation, "Topic Configs", ${RETENTION}: it bounds the time of a consumer's read, and names no replica`,
  }
  return [row]
}

export function untestedAbsence(
  inForce: Settings,
  longestFaultMs: (families: readonly string[]) => number,
): readonly string[] {
  const ms = retentionMs(inForce)
  if (!isCompacted(inForce) || longestFaultMs(ABSENCES) > ms) return []
  return [
    `No kill, pause or partition lasted longer than ${RETENTION}, which is ${formatDurationMs(ms)}. A replica that is away for longer can miss a tombstone.`,
  ]
}
