/**
 * Plants a lost event in the history of a valid run, to show that `ordeal check` would notice one. The last event that
 * reached the queue `everything` is removed from the deliveries of that queue.
 */

import { cpSync, realpathSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { ordeal } from '../support/ordeal.ts'
import { readJsonLines } from '../support/records.ts'

const QUEUE = 'everything'

/**
 * Copies the newest run under `out`, removes one event's deliveries from the copy's history, and checks the copy.
 * Returns that event, and whether the checker reported it as missed.
 */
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
