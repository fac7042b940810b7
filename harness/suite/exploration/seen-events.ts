/** Finds out which of the events that an exploration looks for happened in one run. */
import { join } from 'node:path'
import { regExpOf } from '../../core/log-pattern.ts'
import { nodesOfScenario } from '../../core/node-names.ts'
import { unlessThrown } from '../../core/unless-thrown.ts'
import type { Variations } from '../../core/variations.ts'
import type { FinishedRun } from '../../execute/finished-run.ts'
import { linesOfLog } from '../../run/store/log-file.ts'
import { COMMON_EVENTS } from '../../scenario/exploration/scope.ts'

export function eventsIn({ record, directory }: FinishedRun, events?: Variations['events']): readonly string[] {
  const { failovers = 0, restarts = 0 } = record.effort ?? {}
  return [
    ...eventsInLogs(directory, nodesOfScenario(record.scenario), events),
    ...(failovers > 0 ? [COMMON_EVENTS.failover] : []),
    ...(restarts > 0 ? [COMMON_EVENTS.restart] : []),
  ]
}

export function eventsInLogs(
  directory: string,
  nodes: readonly string[],
  events: Variations['events'] = {},
): readonly string[] {
  const unseen = new Map(Object.entries(events).map(([clause, pattern]) => [clause, regExpOf(pattern)]))
  const readLog = (node: string): void => {
    for (const { text } of linesOfLog(join(directory, 'nodes'), node)) {
      if (unseen.size === 0) return
      for (const [clause, pattern] of unseen) if (pattern.test(text)) unseen.delete(clause)
    }
  }
  // A log that could not be saved shows no event.
  for (const node of nodes) unlessThrown(() => readLog(node), undefined)
  return Object.keys(events).filter((clause) => !unseen.has(clause))
}
