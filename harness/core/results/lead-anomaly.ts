/** The anomaly that a report explains first. Recorders look at the same one, so that all parts of the report agree. */

import type { Anomaly } from '../verdict.ts'
import { severityOf } from './anomaly-kinds.ts'

/** The worst one that has operations of clients, since it needs no knowledge of the nodes; else the worst one. */
export function leadAnomaly(anomalies: readonly Anomaly[]): Anomaly | undefined {
  const worstFirst = anomalies.toSorted((a, b) => severityOf(a.name) - severityOf(b.name))
  return worstFirst.find(({ ops }) => ops.length > 0) ?? worstFirst[0]
}
