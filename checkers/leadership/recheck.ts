/**
 * The recheck of the leadership checker, an independent second implementation. It keeps the first and last answers of
 * each leader and compares all pairs of leaders, in O(ops × leaders). It ignores what the system promises, and counts a
 * paused leader as a leader.
 */
import type { RecheckFinding, RunFacts } from '../../harness/contracts/checker.ts'
import { type Claim, type Commit, type Proposal, USUAL_ELECTION } from '../../harness/core/election.ts'
import type { History } from '../../harness/core/history/history.ts'
import { type ClientOp, isClientOp, isPhaseOp } from '../../harness/core/history/op.ts'

/**
 * A summary of all ok answers to one kind of operation (`leads`, `act` or `commit`) that one node gave with one token.
 */
type Group = {
  readonly f: string
  readonly node: string
  readonly token: number
  readonly firstEnd: ClientOp
  lastStart: number
  lastEnd: number
  validUntilNs: number
}

export function recheck(history: History, run: RunFacts): readonly RecheckFinding[] {
  const names = new Set<string>()
  const groups = new Map<string, Group>()
  const late = new Map<string, boolean>()
  let boundNs = Number.POSITIVE_INFINITY
  for (const op of history.ops()) {
    if (isPhaseOp(op) && op.value.phase === 'final')
      boundNs = op.time + (run.election ?? USUAL_ELECTION).electsWithinMs * 1e6
    if (!isClientOp(op) || op.type !== 'ok' || op.value === null) continue
    const { f, node = String(op.process) } = op
    const start = history.op(history.columns.pair[op.index] as number)
    const { token, validMs } = (f === 'act' ? { token: op.value } : op.value) as Claim
    if (f === 'leads' && start.time > boundNs && !late.has(node)) late.set(node, token !== null)
    if (token === null) continue
    const key = `${f} ${token} ${node}`
    const group = groups.get(key) ?? { f, node, token, firstEnd: op, lastStart: 0, lastEnd: 0, validUntilNs: 0 }
    group.lastStart = Math.max(group.lastStart, start.index)
    group.lastEnd = op.index
    if (validMs !== undefined) group.validUntilNs = Math.max(group.validUntilNs, start.time + validMs * 1e6)
    groups.set(key, group)
  }
  if (logsDiffer(history)) names.add('two-values-chosen')
  if (
    returnsToOldToken(
      history,
      [...groups.values()].filter(({ f }) => f === 'leads'),
    )
  )
    names.add('token-went-back')
  const leaders = [...late.values()].filter(Boolean).length
  if (late.size > 0 && leaders !== 1) names.add(leaders === 0 ? 'no-leader' : 'leaders-remain')
  for (const older of groups.values())
    for (const newer of groups.values())
      if (older.f === newer.f && older.token <= newer.token)
        for (const name of conflicts(older, newer, run)) names.add(name)
  return [...names].map((name) => ({ name }))
}

function* answers(history: History, f: string) {
  for (const end of history.ops())
    if (isClientOp(end) && end.f === f && end.type === 'ok' && end.value !== null)
      yield { start: history.op(history.columns.pair[end.index] as number), end }
}

function logsDiffer(history: History): boolean {
  const [positions, entries] = [new Set<number>(), new Set<string>()]
  for (const { start, end } of answers(history, 'commit')) {
    const { position, preceding = [] } = end.value as Commit
    if (position === undefined) continue
    for (const [back, value] of [(start.value as Proposal).value, ...preceding.toReversed()].entries()) {
      positions.add(position - back)
      entries.add(`${position - back} ${value}`)
    }
  }
  return entries.size > positions.size
}

/** Looks for a node that denied leading after a higher token had appeared, and later led with its old token again. */
function returnsToOldToken(history: History, leaders: readonly Group[]): boolean {
  return [...answers(history, 'leads')].some(({ start, end }) => {
    if ((end.value as Claim).token !== null) return false
    const earlier = leaders.filter(({ firstEnd }) => firstEnd.index < start.index)
    const own = earlier.filter(
      ({ node, lastStart }) => node === (end.node ?? String(end.process)) && lastStart > end.index,
    )
    return own.some(({ token }) => earlier.some((other) => other.token > token))
  })
}

function* conflicts(older: Group, newer: Group, { isUnfenced }: RunFacts): Generator<string> {
  const isSameToken = older.token === newer.token
  const continues = older.lastStart > newer.firstEnd.index
  if (older.f === 'commit') {
    if (continues && !isSameToken) yield 'deposed-leader-commits'
  } else if (older.node === newer.node) {
    if (older.f === 'leads' && continues && !isSameToken) yield 'token-went-back'
  } else if (older.f === 'act') {
    const isAccepted = isSameToken ? older.firstEnd.index < newer.firstEnd.index : isUnfenced
    if (isAccepted && older.lastEnd > newer.firstEnd.index) yield 'stale-effect'
  } else {
    if (isSameToken) yield 'two-leaders'
    else if (older.validUntilNs > newer.firstEnd.time) yield 'lease-ended-early'
    if (continues && newer.lastStart > older.firstEnd.index) yield 'overlap'
  }
}
