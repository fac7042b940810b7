/**
 * Judges the scenario deposed-leader-rejoins (rabbitmq/ra#508) from the clients' history and the reported leaders. The
 * deposed leader must catch up, and every confirmed message must be delivered.
 */
import { named, operationOf } from '../../../checkers/raft/facts/client-facts.ts'
import { type Finding, fact, proved, refuted, unknown } from '../../../checkers/raft/facts/sentences.ts'
import type { ScriptEvidence } from '../../contracts/script.ts'
import type { Fact } from '../../core/fact.ts'
import type { History } from '../../core/history/history.ts'
import { isClientOp } from '../../core/history/op.ts'
import type { ScriptNotes } from '../../core/script-notes.ts'
import { messagesIn } from '../queue-steps.ts'

const PROOFS_MAX = 20

export function facts(notes: ScriptNotes, { history }: ScriptEvidence): readonly Fact[] {
  return [
    fact('reached', 'left-alone-with-publishers', leftAlone(notes, history)),
    fact('reached', 'another-leads-a-later-term', anotherLeads(notes)),
    fact('held', 'deposed-leader-catches-up', catchesUp(notes)),
    fact('held', 'every-confirmed-message-delivered', allDelivered(history)),
  ]
}

/**
 * Checks that some publishes reached the leader while its followers were dead, and that none was confirmed. Their log
 * entries were then on no majority.
 */
function leftAlone(notes: ScriptNotes, history: History): Finding {
  const completions = named(notes, 'alone-').flatMap((name) => operationOf(notes, history, name)?.completion ?? [])
  if (completions.length === 0) return unknown('no publisher is recorded')
  const proofs = completions.map(({ index, type }) => ({ op: index, shows: `ends ${type}` }))
  if (completions.some(({ type }) => type === 'ok')) return refuted('one of them was confirmed', proofs)
  const waited = completions.filter(({ type }) => type === 'info').length
  return waited > 0
    ? proved(`${waited} publishers waited at ${notes.roles['L']} until it was killed, the others being dead`, proofs)
    : refuted(`nobody had sent to ${notes.roles['L']} when it was killed`, proofs)
}

/** Checks that the nodes reported a different leader, in a higher term, after the crash. */
function anotherLeads({ roles: { L, W }, numbers: { T, T2 } }: ScriptNotes): Finding {
  if (L === undefined || W === undefined || T === undefined || T2 === undefined)
    return unknown('who led before and after is not recorded')
  const sentence = `${L} led in term ${T}, ${W} in term ${T2}`
  return T2 > T && W !== L ? proved(sentence) : refuted(`the leader was not deposed: ${sentence}`)
}

/** Checks that the deposed leader caught up with the new one, according to the status that the nodes reported. */
function catchesUp({ roles, numbers }: ScriptNotes): Finding {
  const caughtUp = numbers['caught up']
  if (caughtUp === undefined) return unknown('whether it caught up is not recorded')
  return caughtUp === 1
    ? proved(`${roles['L']} applied all that ${roles['W']} had applied`)
    : refuted(`${roles['L']} did not apply what ${roles['W']} had applied`)
}

/** Checks that every confirmed message in the history was delivered to some consumer. */
function allDelivered(history: History): Finding {
  const delivered = new Set<unknown>()
  const confirmed = new Map<unknown, number>()
  for (const op of history.ops()) {
    if (!isClientOp(op) || op.type !== 'ok') continue
    if (op.f === 'publish') confirmed.set(op.value, op.index)
    if (op.f === 'consume' || op.f === 'drain') for (const message of messagesIn(op.value)) delivered.add(message)
  }
  const lost = [...confirmed].filter(([message]) => !delivered.has(message))
  if (confirmed.size === 0) return unknown('no message was confirmed')
  const proofs = lost.slice(0, PROOFS_MAX).map(([message, op]) => ({ op, shows: `message ${message} was confirmed` }))
  return lost.length === 0
    ? proved(`all ${confirmed.size} confirmed messages were delivered`)
    : refuted(`${lost.length} of ${confirmed.size} confirmed messages were delivered to nobody`, proofs)
}
