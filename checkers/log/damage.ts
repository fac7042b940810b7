/** Counts the damaged records of a log. Its anomalies cannot say that, because one record may have several of them. */
import { reachedSince } from './contents.ts'
import { OK } from './log-columns.ts'
import type { LogTable } from './log-table.ts'
import type { JudgedLog, LogDamage, Oddity } from './oddity.ts'

/** A record that consumers once saw is lost too, if the final polls find another one in its place. */
export function damageOf(table: LogTable, oddities: readonly Oddity[], finalPhase: number): LogDamage {
  const { log, values, conflicts, copies } = table
  const { sends, polls, records } = log
  const contested = new Set(conflicts.flat().map(({ id }) => id))
  const [kept, taken] = [new Set<number>(), new Set<number>()]
  for (let poll = polls.by.length - 1; poll >= 0 && polls.by.get(poll) >= finalPhase; poll--)
    for (let record = log.firstRecord(poll); record < polls.end.get(poll); record++) {
      const id = values.ofRecord[record] as number
      if (!contested.has(id)) continue
      kept.add(id)
      taken.add(records.offset.get(record))
    }
  const neverShown = new Set(oddities.map(({ lostSend }) => lostSend))
  const end = reachedSince(table, finalPhase)
  const lost: number[] = []
  let undecided = 0
  for (let send = 0; send < sends.by.length; send++) {
    if (sends.state.get(send) !== OK || kept.has(send)) continue
    if (neverShown.has(send) || taken.has(table.placeOf(send))) lost.push(sends.by.get(send))
    else if (!values.isShown(send) || table.placeOf(send) >= end) undecided++
  }
  // A record that nobody sent has no send, so the poll that showed it stands for it.
  const copied = new Map(copies.map(([{ id, by }]) => [id, values.senders(id)[0] ?? by]))
  return { lost, undecided, duplicated: [...copied.values()] }
}

export function totalDamage(logs: readonly JudgedLog[]): LogDamage {
  return {
    lost: logs.flatMap(({ damage }) => damage?.lost ?? []),
    undecided: logs.reduce((total, { damage }) => total + (damage?.undecided ?? 0), 0),
    duplicated: logs.flatMap(({ damage }) => damage?.duplicated ?? []),
  }
}
