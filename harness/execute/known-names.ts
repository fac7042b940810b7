/** Warns of names in `known` that can excuse nothing. They are no error, since a plugin need not declare its anomalies. */
import { CHECKERS } from '../../checkers/index.ts'
import { FINDING_CODES, isFindingName, REASONS } from '../core/doubts/doubt.ts'
import { nearestName } from '../core/nearest.ts'
import { ANOMALY_GROUPS } from '../core/results/anomaly-groups.ts'
import { ANOMALY_NAMES } from '../core/results/anomaly-kinds.ts'
import type { KnownAnomalies } from '../core/results/suite-result.ts'
import type { Observer } from './observer.ts'

/** Many cells and seeds share one `known`, so each name is reported once. */
const warned = new Set<string>()
const NARROWER =
  "warning: known lists 'not-recovered', which also accepts a system that serves nothing. To accept only one that serves less than at first, list 'degraded'."

/** `ofRun` has the names that only a finished run shows, such as those of a scenario's facts. */
export function warnOfUnknownNames(
  known: KnownAnomalies | undefined,
  ofRun: readonly string[],
  { onMessage }: Observer,
): void {
  if (known === undefined) return
  if ('not-recovered' in known && ofRun.includes('degraded') && !warned.has(NARROWER)) {
    warned.add(NARROWER)
    onMessage?.(NARROWER)
  }
  const names = [
    ...ANOMALY_NAMES,
    ...ANOMALY_GROUPS.keys(),
    ...CHECKERS.flatMap(({ anomalies = {} }) => Object.keys(anomalies)),
    ...ofRun.filter((name) => !(name in REASONS)),
    ...FINDING_CODES,
  ]
  for (const name of Object.keys(known)) {
    if (names.includes(name) || isFindingName(name) || warned.has(name)) continue
    warned.add(name)
    const nearest = nearestName(name, names) ?? names.find((each) => each.startsWith(name))
    const advice = nearest === undefined ? '`ordeal list checkers` shows the anomalies.' : `Did you mean '${nearest}'?`
    const problem =
      name in REASONS
        ? `that reason for an unknown verdict cannot be accepted. Only these can: ${FINDING_CODES.join(', ')}.`
        : `no checker declares that anomaly, and this run has no such fact. ${advice}`
    onMessage?.(`warning: known lists '${name}', but ${problem}`)
  }
}
