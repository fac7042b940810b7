/**
 * Confirms lost commits from the raw ops, and shares no code with their checker. It does not know which lost updates are allowed, so it
 * confirms that a commit is gone, and not that this is forbidden.
 */
import type { RecheckFinding, RunFacts } from '../../harness/contracts/checker.ts'
import type { History } from '../../harness/core/history/history.ts'
import { isClientOp, isPhaseOp, TRANSACTION } from '../../harness/core/history/op.ts'
import type { Statement } from '../../harness/core/isolation.ts'

/** `committed` is Infinity for an unknown outcome. */
type Change = { readonly f: string; readonly value: number; readonly began: number; readonly committed: number }
type Account = { readonly changes: Change[]; readonly reads: Statement[2][] }

export function recheckCommits(
  history: History,
  _: RunFacts,
  keys?: readonly (string | undefined)[],
): readonly RecheckFinding[] {
  let final = Infinity
  for (const op of history.ops()) if (isPhaseOp(op) && op.value.phase === 'final') final = op.index
  const accounts = new Map<string, Account>()
  for (const { invocation: began, completion = began, outcome } of history.operations()) {
    const op = history.op(completion)
    if (!isClientOp(op) || op.f !== TRANSACTION || outcome === 'fail') continue
    for (const [f, key, value] of op.value as readonly Statement[]) {
      if (keys?.includes(String(key)) === false) continue
      const account = accounts.get(String(key)) ?? { changes: [], reads: [] }
      accounts.set(String(key), account)
      if (f !== 'r') account.changes.push({ f, value, began, committed: outcome === 'ok' ? completion : Infinity })
      else if (outcome === 'ok' && began > final) account.reads.push(value)
    }
  }
  return [...accounts].flatMap(([key, account]) =>
    account.reads.length > 0 && hasLoss(account) ? [{ name: 'lost-write', key }] : [],
  )
}

function hasLoss({ changes, reads }: Account): boolean {
  if (changes[0]?.f === 'inc') {
    let sums = [0]
    for (const { value, committed } of changes)
      sums = [...new Set([...sums.map((sum) => sum + value), ...(committed === Infinity ? sums : [])])]
    return reads.every((read) => !sums.includes(Number(read)))
  }
  const lacks = (read: Statement[2], { value, began }: Change) =>
    typeof read === 'number'
      ? changes.every((old) => old.value !== read || old.committed < began)
      : !read?.includes(value)
  return changes.some((change) => change.committed < Infinity && reads.every((read) => lacks(read, change)))
}
