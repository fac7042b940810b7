/** Judges the scenarios on quorum queues from forged files of Ra, which the real reader decodes. */
import { join } from 'node:path'
import type { DirectedScenario } from '../../../../harness/contracts/script.ts'
import { concludeFacts } from '../../../../harness/core/fact.ts'
import type { Json } from '../../../../harness/core/json.ts'
import type { RaftLogEvent } from '../../../../harness/core/raft/log.ts'
import { raLog } from '../../../../systems/rabbitmq/ra/read-log.ts'
import type { Change } from '../../../nemesis/scenarios/obligations.ts'
import { citedFacts } from '../../../nemesis/scenarios/obligations.ts'
import { temporaryFolder } from '../../../support/ordeal-command.ts'
import { type ForgedOp, type Forgery, forged } from '../../../support/raft-evidence.ts'
import { raFiles, writeFiles } from '../ra-files.ts'

/** Changes logs. A key is a node for its final files, or `COPY/NODE`. A value is in the notation of ra-files.ts. */
export const files =
  (changed: Forgery['logs']): Change =>
  (forgery) => ({ ...forgery, logs: { ...forgery.logs, ...changed } })

export const withoutFiles =
  (key: string): Change =>
  ({ logs: { [key]: _, ...logs }, ...rest }) => ({ ...rest, logs })

export const onAll = (notation: string, copy = ''): Forgery['logs'] =>
  Object.fromEntries(['n1', 'n2', 'n3'].map((node) => [join(copy, node), notation]))

export const delivering = (...messages: readonly number[]): Json => ({
  deliveries: messages.map((message) => [message, 0, 1, 1]),
  ended: 'idle',
  ready: 0,
  held: 0,
})

/** The result of a drain that received these messages, and left one in the queue. */
export const leavingOne = (...messages: readonly number[]): Json => ({ ...delivering(...messages), ready: 1 })

export const publish = (name: string, value: number, node = 'n1'): ForgedOp => ({
  name,
  node,
  f: 'publish',
  value,
  seen: value,
})

export const consume = (name: string, node: string, ...messages: readonly number[]): ForgedOp => ({
  name,
  node,
  f: name.startsWith('final') ? 'drain' : 'consume',
  value: null,
  seen: delivering(...messages),
})

/** Most cases share most of their logs, so each is written and read only once. */
const decoded = new Map<string, readonly RaftLogEvent[]>()

function eventsOf(notation: string): readonly RaftLogEvent[] {
  if (!decoded.has(notation))
    decoded.set(notation, [...raLog.read(writeFiles(temporaryFolder(), raFiles(notation)), 'k')])
  return decoded.get(notation)
}

/** Does the same as `judging` of obligations.ts, and also returns the facts. */
export function judgingFiles(scenario: DirectedScenario, form: string, valid: Forgery) {
  return (change: Change = (forgery) => forgery) => {
    const forgery = change(valid)
    const logOf = (_log: string, copy = '') => ({
      members: ['n1', 'n2', 'n3'].map((node) => {
        const notation = forgery.logs[join(copy, node)]
        if (notation === undefined) return { node, events: [], problem: 'it was not copied' }
        return { node, events: eventsOf(notation) }
      }),
      atRest: copy === '',
    })
    const { story, evidence } = forged({ ...forgery, logs: {} })
    const raft = Object.keys(forgery.logs).length === 0 ? evidence.raft : logOf('k')
    const facts = citedFacts(scenario, story, { history: evidence.history, raft, logOf, logged: raLog.logged }, form)
    const status = Object.fromEntries(facts.map(({ name, status }) => [name, status]))
    return { outcome: concludeFacts(facts), status, facts }
  }
}
