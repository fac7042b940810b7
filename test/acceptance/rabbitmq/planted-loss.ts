/**
 * A lost event, planted in the history of a run that was valid: the last event that reached the queue `everything` is taken out of all
 * that its consumers received. `ordeal check` must find it.
 */

import { cpSync, realpathSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { ordeal } from '../support/ordeal.ts'
import { readJsonLines } from '../support/records.ts'

const QUEUE = 'everything'

/** Of the newest run below `out`; the event, and whether it was found to be missed. */
export function plantedLoss(out) {
  const planted = join(out, 'planted')
  cpSync(realpathSync(join(out, 'runs', 'latest')), planted, { recursive: true })
  const file = join(planted, 'history.jsonl')
  const ops = readJsonLines(file)
  const received = ops.filter(({ type, key, value }) => type === 'ok' && key === QUEUE && value?.deliveries)
  const reached = new Set(received.flatMap(({ value }) => value.deliveries.map(([event]) => event)))
  const { event } = ops.findLast(
    ({ type, f, value }) => type === 'ok' && f === 'emit' && reached.has(value.event),
  ).value
  for (const { value } of received) value.deliveries = value.deliveries.filter(([each]) => each !== event)
  writeFileSync(file, ops.map((op) => `${JSON.stringify(op)}\n`).join(''))
  const { record } = ordeal('check planted --json', out)
  const anomalies = record?.results.flatMap((result) => result.anomalies) ?? []
  const found = anomalies.some(({ name, sentence }) => name === 'missed' && sentence.startsWith(`event ${event} `))
  return { event, found }
}
