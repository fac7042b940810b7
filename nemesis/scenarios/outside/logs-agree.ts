/** Checks a black-box scenario's conclusions about where a write went against the system's logs, if ordeal can parse them. */
import { holdingInTerm } from '../../../checkers/raft/facts/holding.ts'
import { isWrite } from '../../../checkers/raft/facts/is-write.ts'
import { fact, fromLogs, inLog, proved, type Ruling, refuted, unknown } from '../../../checkers/raft/facts/sentences.ts'
import type { ScriptEvidence } from '../../../harness/contracts/script.ts'
import { type Fact, LOGS_FACT } from '../../../harness/core/fact.ts'
import { listed } from '../../../harness/core/listed.ts'
import type { MemberLog } from '../../../harness/core/raft/evidence.ts'
import type { LogEntry } from '../../../harness/core/raft/log.ts'
import type { ScriptNotes } from '../../../harness/core/script-notes.ts'
import { NEW, OLD } from './markers.ts'
import { write } from './store.ts'

/** Returns nothing if the logs are incomplete or no longer have the entries. The scenario's verdict then rests on its other evidence. */
export function logsAgree({ roles, moments }: ScriptNotes, { raft, logged }: ScriptEvidence): readonly Fact[] {
  const nodes = raft.members.map(({ node }) => node)
  // Did the script confine the write to a minority? Its last step is ignored: if a violation ended it there, healing spread the write.
  const minority = moments.slice(0, -1).some(({ scene }) => scene?.facts.includes('write-is-invisible'))
    ? Object.values(roles)
    : []
  const [leader, wanted] = [roles['L'], logged(write(minority.length === 0 ? OLD : NEW))]
  const own = raft.members.find(({ node }) => node === leader)
  const entry = own?.events.find((event): event is LogEntry => event.type === 'entry' && isWrite(event, wanted))
  if (own === undefined || entry === undefined) return []
  const finding = fromLogs(raft, nodes, (logs): Ruling => {
    const proofs = [inLog(own.node, entry.place, `the entry (${entry.term}, ${entry.index})`)]
    const winner = logs.find((log) => 2 * votesFor(log, entry.term, logs) > logs.length)?.node
    if (winner === undefined) return unknown('the logs lack the votes')
    if (winner !== leader) return refuted(`the logs show that ${winner} led term ${entry.term}, not ${leader}`, proofs)
    const led = `the votes in the logs show that ${leader} led term ${entry.term}`
    if (minority.length === 0) return proved(led, proofs)
    const wrong = logs.find(
      (log) => holdingInTerm(raft, log, entry).held === (minority.includes(log.node) ? 'no' : 'yes'),
    )
    return wrong === undefined
      ? proved(`${led}, and no log but that of ${listed(minority, 'or')} shows the entry within that term`, proofs)
      : refuted(`the log of ${wrong.node} contradicts that only ${listed(minority)} had the entry`, proofs)
  })
  return finding.status === 'unknown' ? [] : [fact('reached', LOGS_FACT, finding)]
}

function votesFor({ node, events }: MemberLog, term: number, logs: readonly MemberLog[]): number {
  const id = events.find((event) => event.type === 'identity')?.member ?? node
  const hasVoted = (log: MemberLog) =>
    log.events.some((event) => event.type === 'hard-state' && event.term === term && event.vote === id)
  return logs.filter(hasVoted).length
}
