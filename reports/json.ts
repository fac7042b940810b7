/**
 * Serializes a run's record for record.json and `--json`. The same record always gives the same bytes, because the main
 * fields come in a fixed order and the other fields are sorted by name, except where their order has a meaning.
 */
import type { RunRecord } from '../harness/core/results/record.ts'

const ORDER: readonly (keyof RunRecord)[] = [
  'format',
  'verdict',
  'reasons',
  'doubts',
  'expectationMet',
  'replay',
  'startedAt',
  'durationNs',
  'scenario',
  'versions',
  'counts',
  'leaderChanges',
  'leaders',
  'zeroAt',
  'faults',
  'leftOut',
  'results',
]

/** The keys of these fields are not sorted, because reports list them in stored order and show only a checker's first statistics. */
const KEEP_THEIR_ORDER = ['settings', 'stats', 'versions']

export function jsonReport(record: RunRecord): string {
  return `${JSON.stringify(inStoredOrder(record), null, 2)}\n`
}

/** Orders a record's fields as record.json does, so that a report made now equals one made later from that file. */
export function inStoredOrder(record: RunRecord): RunRecord {
  const names = [...ORDER, ...Object.keys(record).sort()].filter((name) => name in record)
  return Object.fromEntries(names.map((name) => sortedField([name, record[name as keyof RunRecord]]))) as RunRecord
}

function sorted(json: unknown): unknown {
  if (Array.isArray(json)) return json.map(sorted)
  if (json === null || typeof json !== 'object') return json
  const entries = Object.entries(json).sort(([a], [b]) => (a < b ? -1 : 1))
  return Object.fromEntries(entries.map(sortedField))
}

function sortedField([name, value]: [string, unknown]): [string, unknown] {
  return [name, KEEP_THEIR_ORDER.includes(name) ? value : sorted(value)]
}
