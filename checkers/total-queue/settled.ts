/**
 * Determines whether an undelivered message may be explained without a loss. It may still be ready in the queue, be
 * held by a consumer, or have been taken by an operation whose result is unknown.
 */
import { type History, NO_NAME } from '../../harness/core/history/history.ts'
import type { QueueHistory, Report } from './queue-history.ts'

type Drained = Omit<QueueHistory, 'publishes'> & { readonly publishes: readonly { readonly invocation: number }[] }

/**
 * Returns the reason why an undelivered message need not be lost. Returns undefined if every consume and drain
 * answered, and the last drain on each node, after the last publish, found the queue empty. The cost is O(operations).
 */
export function doubtOf(history: History, { publishes, reports, unaccounted }: Drained): string | undefined {
  const { columns } = history
  const lastPublish = publishes.at(-1)?.invocation ?? -1
  const lastReports = new Map<number, Report>()
  for (const report of reports)
    if (report.invocation > lastPublish) lastReports.set(columns.node[report.invocation] as number, report)
  const asked = new Set(publishes.map(({ invocation }) => columns.node[invocation] as number))
  const name = (node: number) => (node === NO_NAME ? 'the server' : columns.nodes[node])
  if (unaccounted.length > 0) return `of ${unaccounted.length} consumes nobody knows what they took`
  if (lastReports.size === 0) return 'nobody drained the queue at the end'
  for (const node of asked) if (!lastReports.has(node)) return `${name(node)} was not asked at the end what is left`
  for (const [node, { ready, held }] of lastReports) {
    if (ready === undefined || held === undefined) return `${name(node)} did not say what is left`
    if (ready > 0) return `${name(node)} still has ${ready} messages`
    if (held > 0) return `${held} messages are held by consumers of ${name(node)}`
  }
  return undefined
}
