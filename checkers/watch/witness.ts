/** Turns a violation into an anomaly, with a table of the messages that the watch received just before and after it. */
import type { KnownAnomaly } from '../../harness/core/results/anomaly-kinds.ts'
import type { WatchEvent, WatchMessage, WatchWitness } from '../../harness/core/watch.ts'
import type { Revisions } from './revisions.ts'
import { versionText, watchText, writeText } from './sentences.ts'
import type { WatchViolation } from './violations.ts'
import { opsOf, type WatchCall } from './watch-history.ts'

const LINES_BEFORE = 3
const LINES_AFTER = 2

type Line = WatchEvent | Extract<WatchMessage, { progress: number } | { compacted: number }>

export function anomalyOf(watch: WatchCall, violation: WatchViolation, revisions: Revisions): KnownAnomaly {
  const { name, text, about, absent, moreAbsent = 0, at } = violation
  const lines = watch.messages.flatMap(linesOf)
  const from = Math.max(0, at - LINES_BEFORE)
  const rows = lines.slice(from, at + 1 + LINES_AFTER).map((line, offset) => ({
    ...rowOf(line, revisions, name === 'wrong-previous-value'),
    isWrong: absent === undefined && from + offset === at,
  }))
  if (absent !== undefined) {
    const row = { revision: absent.revision, history: writeText(absent.key, absent.value), received: '', isWrong: true }
    rows.splice(at - from, 0, { ...row, ...(moreAbsent > 0 && { moreAbsent }) })
  }
  return {
    name,
    sentence: `The ${watchText(watch)} ${text}.`,
    ops: opsOf([watch, ...about.flatMap((event) => [event?.change, event?.seenBy])]),
    watch: { watch: watchText(watch), rows },
  }
}

function linesOf(message: WatchMessage): readonly Line[] {
  if ('events' in message) return message.events
  return 'progress' in message || 'compacted' in message ? [message] : []
}

function rowOf(
  line: Line,
  revisions: Revisions,
  showsPrevious: boolean,
): Omit<WatchWitness['rows'][number], 'isWrong'> {
  if ('progress' in line) return { revision: line.progress, history: '', received: 'progress notification' }
  if ('compacted' in line) return { revision: line.compacted, history: '', received: 'canceled: compacted' }
  const [revision, key, value, previous] = line
  const known = revisions.at(revision, key)
  const was = (version: typeof previous | undefined) =>
    showsPrevious && version !== undefined ? `, was ${versionText(version)}` : ''
  return {
    revision,
    history: known === undefined ? '' : writeText(key, known.value) + was(known.replaced),
    received: writeText(key, value) + was(previous),
  }
}
