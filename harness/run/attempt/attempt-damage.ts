/** Says what became of the writes that reads have missed, from the answers that each member gave while it led. */
import type { History } from '../../core/history/history.ts'
import { listed } from '../../core/listed.ts'
import { damageOnReplicas, WRITE_DAMAGES, type WriteDamage } from '../../core/results/missed-write.ts'
import { type AttemptDamage, CLOSING_READS, type ScriptRecord } from '../../core/results/script-record.ts'
import type { ClosingReads } from './closing-reads.ts'
import { missedBy, type RegisterCall, registerCalls } from './register-calls.ts'

/** `isOnReplica` is set if the closing reads speak against a loss. */
export type DamagedKey = { readonly key: string; readonly damage: AttemptDamage; readonly isOnReplica: boolean }

/** A write that was missed and never seen again may be lost. One that came back says less than a read that is proved stale. */
export function bySeverity(a: AttemptDamage, b: AttemptDamage): number {
  const rank = ({ kind, wasSeenLater }: AttemptDamage) =>
    kind === 'missed' && wasSeenLater ? WRITE_DAMAGES.length : WRITE_DAMAGES.indexOf(kind)
  return rank(a) - rank(b)
}

/** Judges the write that `miss` lacks. Returns undefined if another write replaced it before any read showed it again. */
export function damageOfKey(
  miss: RegisterCall,
  calls: readonly RegisterCall[],
  closing: ClosingReads,
  replicas: readonly string[],
): DamagedKey | undefined {
  const { reads = [], readsAfterRestart = [], readsAtLeaders = [...reads, ...readsAfterRestart] } = closing
  const due = missedBy(miss, calls) as RegisterCall
  const has = ({ value }: RegisterCall) => value === due.value
  const lacks = (read: RegisterCall) => missedBy(read, calls) !== undefined
  const later = calls.filter(({ f, index }) => f === 'read' && index > miss.index)
  const isClosing = reads.includes(miss.index)
  const shown = later.find(has)
  if (!isClosing && shown === undefined && !later.every(lacks)) return undefined
  // A follower may pass a read on, so only a leader's answer is known to be its own. Its last one counts.
  const [before = [], after = []] = [reads, readsAfterRestart].map((round) => {
    const own = calls.filter(({ index }) => round.includes(index) && readsAtLeaders.includes(index))
    return replicas.flatMap((replica) => own.findLast(({ node }) => node === replica) ?? [])
  })
  const kindOf = (answers: readonly RegisterCall[]) =>
    damageOnReplicas({ replicas, having: nodesOf(answers.filter(has)), lacking: nodesOf(answers.filter(lacks)) })
  // A write is not proved lost if a restart brings it back, or a value that may have replaced it.
  const isBack = later.some((read) => readsAfterRestart.includes(read.index) && !lacks(read))
  const earlier = isBack && kindOf(before) === 'lost' ? 'missed' : kindOf(before)
  const kind = isLasting(kindOf(after)) ? kindOf(after) : earlier
  const promise = `${due.node} ${due.f === 'write' ? 'acknowledged the write of' : 'answered a read with'} ${due.value}`
  const unread = replicas.filter((replica) => !nodesOf(before).includes(replica))
  const sentences = [
    `${promise} for key '${miss.key}', but a later read at ${miss.node} returned ${JSON.stringify(miss.value)}`,
    kind === 'missed' && shown && `After that, a read at ${shown.node} returned ${due.value}`,
    before.some(({ index }) => index >= miss.index) && `As the leader after a later commit, ${answersText(before)}`,
    !isLasting(kind) && unread.length > 0 && `The key was not read from ${listed(unread, 'or')} as the leader`,
    after.length > 0 && `After a restart of all nodes, ${answersText(after)}`,
  ]
  const damage: AttemptDamage = {
    kind,
    sentence: sentences.filter(Boolean).join('. '),
    ...(due.f === 'read' && { wasOnlyRead: true }),
    ...(shown && !isClosing && { wasSeenLater: true }),
  }
  return { key: miss.key, damage, isOnReplica: kind !== 'lost' && (isBack || before.some(has)) }
}

function isLasting(kind: WriteDamage): boolean {
  return kind === 'lost' || kind === 'replicas-differ'
}

function nodesOf(calls: readonly RegisterCall[]): readonly string[] {
  return calls.flatMap(({ node }) => node ?? [])
}

function answersText(reads: readonly RegisterCall[]): string {
  const byValue = [...Map.groupBy(reads, ({ value }) => JSON.stringify(value))]
  return byValue.map(([value, same]) => `${listed(nodesOf(same))} returned ${value}`).join(', and ')
}

/** Returns the worst damage of an invalid attempt. A loss that a checker has found stands, unless a replica still has that write. */
export function damageOfAttempt(
  keys: readonly DamagedKey[],
  { results, facts, violations = [] }: Pick<ScriptRecord, 'results' | 'facts' | 'violations'>,
  history: History,
): AttemptDamage | undefined {
  const anomalies = results.flatMap(({ checker, anomalies }) => (checker === CLOSING_READS ? [] : anomalies))
  const isKept = (key?: string) => keys.some((each) => each.key === key && each.isOnReplica)
  const proved = anomalies.filter(({ name, key }) => name === 'lost-write' && !isKept(key))
  const all = keys.map(({ damage }) => damage).concat(proved.map(({ sentence }) => ({ kind: 'lost', sentence })))
  const [worst] = all.sort(bySeverity)
  if (worst && isLasting(worst.kind)) return worst
  if (!violations.includes('lost-write') && !violations.includes('stale-read')) return undefined
  // A fact that the closing reads could not clear is not explained by a write that came back.
  const open = facts.find(({ symptom }) => symptom === 'old-value')
  if (worst && !(open && worst.wasSeenLater)) return worst
  const witness =
    open ?? facts.find(({ symptom }) => symptom === 'stale') ?? anomalies.find(({ name }) => name === 'stale-read')
  if (witness === undefined) return undefined
  const ops = 'ops' in witness ? witness.ops : witness.proofs.flatMap((proof) => ('op' in proof ? proof.op : []))
  return {
    kind: 'missed',
    sentence: witness.sentence,
    ...(missesOnlyUnacknowledged(ops, history) && { wasOnlyRead: true }),
  }
}

/** Returns true if these ops miss what a client had read, but no acknowledged write. */
function missesOnlyUnacknowledged(ops: readonly number[], history: History): boolean {
  const missed = [...registerCalls(history.ops()).values()].flatMap((calls) =>
    calls
      .filter(({ index, end }) => ops.includes(index) || ops.includes(end))
      .flatMap((call) => missedBy(call, calls) ?? []),
  )
  return missed.length > 0 && missed.every(({ f }) => f === 'read')
}
