/**
 * Follows every acknowledgement separately through all later steps of its node. This is the brute-force counterpart of
 * the durability monitor, which keeps only the acknowledgements that imply the rest.
 */
import { type Execution, has, type Step } from './brute-force.ts'

/**
 * A successful append reply that a node sent in the term `inTerm`. The node must keep its log up to `index`, where the
 * entry has the term `term`.
 */
type Promise = { readonly node: string; readonly inTerm: number; index: number; term: number }

export function acknowledgementsBroken({ steps, sent }: Execution): readonly number[] {
  const broken: number[] = []
  const promises: Promise[] = []
  const all = [...steps, ...sent].sort((a, b) => a.timeUs - b.timeUs)
  for (const one of all) {
    if ('view' in one) {
      for (const promise of promises) if (promise.node === one.node && !isKept(promise, one)) broken.push(one.timeUs)
      continue
    }
    const { type, from, term: inTerm, index, reject } = one.message
    if (type !== 'append-reply' || reject || one.sender === undefined || one.sender.term !== inTerm) continue
    const { log } = one.sender
    const term = log.termAt(index)
    if (index > log.lastIndex) broken.push(one.timeUs)
    else if (term !== undefined && index > log.snapshot.index) promises.push({ node: from, inTerm, index, term })
  }
  return broken
}

/**
 * Returns true if the node still holds the entries that it acknowledged. If the leader of a higher term replaced some
 * of them, only those before the replaced ones must stay from now on.
 */
function isKept(promise: Promise, { view: { log, term }, before }: Step): boolean {
  if (has(log, promise.index, promise.term)) return true
  if (before === undefined || term <= promise.inTerm) return false
  let common = Math.max(log.snapshot.index, before.log.snapshot.index)
  while (common < log.lastIndex && common < before.log.lastIndex && isSame(log, before.log, common + 1)) common++
  if (common === log.lastIndex && log.termAt(common) === before.log.termAt(common)) return false
  promise.index = common
  promise.term = log.termAt(common) ?? 0
  return true
}

function isSame(a: Step['view']['log'], b: Step['view']['log'], index: number): boolean {
  return a.termAt(index) === b.termAt(index) && a.commandAt(index) === b.commandAt(index)
}
