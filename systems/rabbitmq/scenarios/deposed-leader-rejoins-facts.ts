/**
 * Judges the scenario deposed-leader-rejoins (rabbitmq/ra#508) from Ra's files, the clients' history and the reported
 * leaders. The deposed leader must apply none of its own last entries and catch up, and every confirmed message must be
 * delivered.
 */
import { named, operationOf } from '../../../checkers/raft/facts/client-facts.ts'
import { commitNotStored, notInCopy } from '../../../checkers/raft/facts/copy-facts.ts'
import { finalLogsAgree } from '../../../checkers/raft/facts/fate-facts.ts'
import { receivedBy } from '../../../checkers/raft/facts/holding-facts.ts'
import { all, fact, proved, type Ruling, refuted, unknown } from '../../../checkers/raft/facts/sentences.ts'
import type { ScriptEvidence } from '../../../harness/contracts/script.ts'
import { SCRIPT_KEY } from '../../../harness/contracts/script-steps.ts'
import type { Fact } from '../../../harness/core/fact.ts'
import type { History } from '../../../harness/core/history/history.ts'
import { idText } from '../../../harness/core/raft/message.ts'
import type { ScriptNotes } from '../../../harness/core/script-notes.ts'
import { logIn, ofFiles, subjectOf } from '../../../nemesis/scenarios/evidence-of.ts'
import { allDelivered, notApplied } from './queue-facts.ts'

/** RabbitMQ replicates at most this many entries in one message. The bug needs a whole message of entries that match. */
const BATCH = 16

export function facts(notes: ScriptNotes, evidence: ScriptEvidence, form: string): readonly Fact[] {
  const { history, raft } = evidence
  const { id, nodes, role } = subjectOf(notes, evidence)
  const atKill = { ...logIn(evidence, SCRIPT_KEY, 'killed L'), atRest: true } // The leader was dead, so its copy is at rest.
  const alone = [receivedBy(atKill, [role('L')], id), notInCopy(atKill, [role('F1'), role('F2')], id)]
  return [
    fact('reached', 'left-alone-with-publishers', leftAlone(notes, history)),
    ...(form === 'idle'
      ? [
          fact(
            'reached',
            'applied-index-was-behind',
            commitNotStored(atKill, [role('L')], { ...id, index: id.index - BATCH - 1 }),
          ),
        ]
      : []),
    fact('reached', 'another-leads-a-later-term', anotherLeads(notes)),
    ...ofFiles(
      notes,
      raft,
      fact('reached', 'only-the-leader-had-the-entry', all(`only ${role('L')} had the entry ${idText(id)}`, alone)),
      fact('held', 'own-entry-not-applied', notApplied(raft, [role('L')], id, 'at the end')),
      fact('held', 'logs-agree-at-the-end', finalLogsAgree(raft, nodes, id.index)),
    ),
    fact('held', 'deposed-leader-catches-up', catchesUp(notes)),
    fact('held', 'every-confirmed-message-delivered', allDelivered(history)),
  ]
}

/**
 * Checks that some publishes reached the leader while it had no majority, and that none was confirmed. Their log
 * entries were then on no majority.
 */
function leftAlone(notes: ScriptNotes, history: History): Ruling {
  const completions = named(notes, 'alone-').flatMap((name) => operationOf(notes, history, name)?.completion ?? [])
  if (completions.length === 0) return unknown('no publisher is recorded')
  const proofs = completions.map(({ index, type }) => ({ op: index, shows: `ends ${type}` }))
  if (completions.some(({ type }) => type === 'ok')) return refuted('one of them was confirmed', proofs)
  const waited = completions.filter(({ type }) => type === 'info').length
  return waited > 0
    ? proved(
        `${waited} of ${completions.length} publishes waited at ${notes.roles['L']}, which had no majority, until it was killed`,
        proofs,
      )
    : refuted(`nobody had sent to ${notes.roles['L']} when it was killed`, proofs)
}

/** Checks that the nodes reported a different leader, in a higher term, after the crash. */
function anotherLeads({ roles: { L, W }, numbers: { T, T2 } }: ScriptNotes): Ruling {
  if (L === undefined || W === undefined || T === undefined || T2 === undefined)
    return unknown('who led before and after is not recorded')
  const sentence = `${L} led in term ${T}, ${W} in term ${T2}`
  return T2 > T && W !== L ? proved(sentence) : refuted(`the leader was not deposed: ${sentence}`)
}

/** Checks that the deposed leader caught up with the new one, according to the status that the nodes reported. */
function catchesUp({ roles, numbers }: ScriptNotes): Ruling {
  const caughtUp = numbers['caught up']
  if (caughtUp === undefined) return unknown('whether it caught up is not recorded')
  return caughtUp === 1
    ? proved(`${roles['L']} applied all that ${roles['W']} had applied`)
    : refuted(`${roles['L']} did not apply what ${roles['W']} had applied`)
}
