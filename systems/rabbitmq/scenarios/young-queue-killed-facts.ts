/**
 * Judges the scenario young-queue-killed. When the nodes were dead, every confirmed message must have been in a majority
 * of their WALs, so that no disk is to blame. The messages must then survive the start.
 */
import { acknowledgedBefore } from '../../../checkers/raft/facts/client-facts.ts'
import { entryWith } from '../../../checkers/raft/facts/copy-facts.ts'
import { all, fact, fromCopy, inLog, proved, type Ruling, refuted } from '../../../checkers/raft/facts/sentences.ts'
import type { ScriptEvidence } from '../../../harness/contracts/script.ts'
import { SCRIPT_KEY } from '../../../harness/contracts/script-steps.ts'
import type { Fact } from '../../../harness/core/fact.ts'
import { isClientOp } from '../../../harness/core/history/op.ts'
import type { MemberLog } from '../../../harness/core/raft/evidence.ts'
import { idText } from '../../../harness/core/raft/message.ts'
import type { ScriptNotes } from '../../../harness/core/script-notes.ts'
import { logIn, momentOf, subjectOf } from '../../../nemesis/scenarios/evidence-of.ts'
import { allDelivered, entryKept } from './queue-facts.ts'
import { registrationOf, writeOf } from './queue-steps.ts'

export function facts(notes: ScriptNotes, evidence: ScriptEvidence, form: string): readonly Fact[] {
  const { history, raft } = evidence
  const { id, write, nodes } = subjectOf(notes, evidence)
  const killedNs = momentOf(notes, 'killed all') ?? 0
  const ageMs = Math.round((killedNs - (momentOf(notes, 'declared') ?? 0)) / 1e6)
  const messages = [...history.ops()].flatMap((op) =>
    isClientOp(op) && op.f === 'publish' && op.type === 'ok' && op.time <= killedNs ? [op.value as number] : [],
  )
  const atKill = (judge: (logs: readonly MemberLog[]) => Ruling) =>
    fromCopy(logIn(evidence, SCRIPT_KEY, 'killed all'), nodes, judge)
  const isControl = form === 'control'
  return [
    fact('reached', 'acknowledged-before-the-kill', acknowledgedBefore(notes, history, 'killed all')),
    fact(
      'reached',
      'messages-were-on-disk',
      atKill((logs) => onMajority(logs, messages)),
    ),
    fact(
      'reached',
      isControl ? 'members-were-registered' : 'members-were-not-registered',
      atKill((logs) => registrations(logs, isControl, ageMs)),
    ),
    fact('held', 'entry-survives', entryKept(raft, nodes, id, write)),
    fact('held', 'every-confirmed-message-delivered', allDelivered(history)),
  ]
}

function onMajority(logs: readonly MemberLog[], messages: readonly number[]): Ruling {
  return all(
    `each of the ${messages.length} confirmed messages was in the files of a majority`,
    messages.map((message) => {
      const proofs = logs.flatMap((log) => {
        const entry = entryWith(log, writeOf(message))
        return entry === undefined ? [] : [inLog(log.node, entry.place, `message ${message} is ${idText(entry)}`)]
      })
      return proofs.length > logs.length / 2
        ? proved('', proofs)
        : refuted(`message ${message} was in ${proofs.length} of ${logs.length} logs`, proofs)
    }),
  )
}

/** Checks that the queue was registered in the file names.dets on every node (if `wanted`), or else on none. */
function registrations(logs: readonly MemberLog[], wanted: boolean, ageMs: number): Ruling {
  const proofs = logs.flatMap((log) => {
    const identity = registrationOf(log)
    return identity === undefined ? [] : [inLog(log.node, identity.place, `the member is ${identity.member}`)]
  })
  const sentence = `${proofs.length} of ${logs.length} nodes had the queue in names.dets; all were dead ${ageMs} ms after its declaration`
  return (proofs.length === (wanted ? logs.length : 0) ? proved : refuted)(sentence, proofs)
}
