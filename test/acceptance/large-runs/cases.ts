/**
 * Cases for the cost of large runs: checking the history of a night, long and heavy runs on real clusters, and showing the report of 100 000
 * operations in Chromium.
 */

import { kafka } from '../../../systems/kafka/system.ts'
import { rabbitmq } from '../../../systems/rabbitmq/system.ts'
import { scriptCase } from '../support/script-case.ts'
import { besideMinimalClient } from './minimal-clients.ts'
import { overnight, WORKLOADS } from './overnight.ts'
import { longRun, sideBySide, underFaults } from './real-runs.ts'

const BYTES = 4_000_000
const FIRST_PAINT_MS = 500
const REDRAW_MS = 16

/** The targets apply to medians, because other work may disturb a single page load or redraw. */
const isMet = ({ operations, bytes, firstPaintMs, redrawMs }) =>
  operations === 100_000 && bytes <= BYTES && firstPaintMs.median <= FIRST_PAINT_MS && redrawMs.median <= REDRAW_MS

export const CASES = {
  ...Object.fromEntries(
    WORKLOADS.map((workload) => [`overnight-${workload}`, (folder) => overnight(workload, folder)]),
  ),
  'long-run-kafka': (out) => longRun('kafka', 60, out),
  'long-run-etcd': (out) => longRun('etcd', 20, out),
  'long-run-rabbitmq': (out) => longRun('rabbitmq', 20, out),
  'in-flight-kafka': (out) => sideBySide('kafka', 20, out),
  'in-flight-kafka-safe': (out) => underFaults('--system kafka', 'valid', out),
  'in-flight-kafka-unsafe': (out) =>
    underFaults('--system kafka --set acks=1 --nemesis partition:leader', 'invalid', out),
  'in-flight-kafka-minimal': () => besideMinimalClient(kafka, 'send'),
  'in-flight-rabbitmq': (out) => sideBySide('rabbitmq', 5, out),
  'in-flight-rabbitmq-safe': (out) => underFaults('--system rabbitmq', 'valid', out),
  'in-flight-rabbitmq-minimal': () => besideMinimalClient(rabbitmq, 'publish'),
  'report-page': scriptCase('large-runs/measure-report.ts', [], isMet),
}
