/**
 * Chooses the anomaly that a report explains first. Recorders focus on the same anomaly, so that all parts of the
 * report agree.
 */

import type { Anomaly } from '../verdict.ts'
import { severityOf } from './anomaly-kinds.ts'

/**
 * Returns the worst anomaly that has client operations, since it needs no knowledge of the nodes' internals. If none
 * has any, returns the worst anomaly.
 */
export function leadAnomaly(anomalies: readonly Anomaly[]): Anomaly | undefined {
  const worstFirst = anomalies.toSorted((a, b) => severityOf(a.name) - severityOf(b.name))
  return worstFirst.find(({ ops }) => ops.length > 0) ?? worstFirst[0]
}
