/**
 * Searches for an execution of a store that loses nothing, and yet gives a history. That store applies each write and compare-and-set
 * atomically, to one log. Its reads return any earlier version, except that one final read of each key is current.
 * If the execution exists, no client can prove a loss. This file shares no code with the checkers.
 */

/** Each call has `f`, `key`, `asked`, `invocation` and `completion`. Only an answered one has a finite completion, and an `answer`. */
export function staleStoreExplains(calls, final, hasRevisions) {
  const changes = calls.filter(({ f }) => f !== 'read').map((call) => changeOf(call, hasRevisions))
  const reads = calls.filter(({ f, answer }) => f === 'read' && answer)
  const refusals = hasRevisions ? calls.filter(({ answer }) => answer?.seen) : []
  // A value that somebody saw was written before that, at the revision that they saw.
  for (const { key, answer, completion } of [...reads, ...refusals]) {
    const [revision, value] = answer.seen ?? answer
    if (value === null) continue
    const writer = changes.find((each) => each.key === key && each.to === value)
    if (writer === undefined) return false
    writer.deadline = Math.min(writer.deadline, completion)
    if (!hasRevisions) continue
    writer.revision ??= revision
    if (writer.revision !== revision) return false
  }
  const finalReads = reads.filter(({ invocation }) => invocation > final)
  const mayEndWith = ([key, value]) => {
    const last = finalReads.filter((each) => each.key === key)
    return last.length === 0 || last.some(({ answer }) => answer[1] === value)
  }
  // Only revisions tie different keys together.
  const logs = Map.groupBy(changes, ({ key }) => hasRevisions || key)
  return [...logs.values()].every((log) => hasOrder(log, mayEndWith))
}

function changeOf({ f, key, asked, answer, invocation, completion }, hasRevisions) {
  const change = { key, invocation, deadline: completion }
  if (answer?.seen) return hasRevisions ? { ...change, from: answer.seen[1] } : { ...change, not: asked[0] }
  const [from, to] = f === 'cas' ? asked : [undefined, asked]
  return { ...change, from, to, revision: hasRevisions ? (answer?.revision ?? answer?.[0]) : undefined }
}

function hasOrder(changes, mayEndWith) {
  const tried = new Set()
  function search(rest, values, newest) {
    const deadline = Math.min(...rest.map((each) => each.deadline))
    if (deadline === Infinity) return Object.entries(values).every(mayEndWith)
    const ready = rest.filter(({ invocation }) => invocation < deadline)
    const state = JSON.stringify([ready.map(({ invocation }) => invocation), deadline, values, newest])
    if (tried.has(state) || rest.some(({ revision }) => revision <= newest)) return false
    tried.add(state)
    return ready.some((change) => {
      const { key, from, not, to, revision = newest + 1 } = change
      const held = values[key] ?? null
      if (held === not || (from !== undefined && held !== from)) return false
      // An unanswered change matters only if a compare-and-set depends on it.
      const isNeeded = rest.some((each) => each.from === to) || ready.some((each) => each.not === held)
      if (change.deadline === Infinity && !isNeeded) return false
      const others = rest.filter((each) => each !== change)
      return to === undefined ? search(others, values, newest) : search(others, { ...values, [key]: to }, revision)
    })
  }
  return search(changes, {}, 0)
}
