/** The recheck of `written-values`. It uses no model, and compares each answer with all calls on its key. */
import type { RecheckFinding, RunFacts } from '../../harness/contracts/checker.ts'
import type { History } from '../../harness/core/history/history.ts'
import type { ClientOp } from '../../harness/core/history/op.ts'
import type { Json } from '../../harness/core/json.ts'

type Call = {
  readonly key: string | undefined
  readonly begin: number
  /** The index of the completion, or Infinity unless the call succeeded. */
  readonly end: number
  readonly hasFailed: boolean
  readonly written?: Json
  /** The value that a compare-and-set has replaced with another. */
  readonly replaced?: Json
  readonly shown: readonly Json[]
}

export function recheckWrittenValues(history: History, { model, schema }: RunFacts): readonly RecheckFinding[] {
  const calls = [...history.operations()].flatMap(({ invocation, completion, outcome }): readonly Call[] => {
    const op = history.op(invocation) as ClientOp
    if (schema[op.f]?.outsideModel) return []
    const ok = outcome === 'ok' ? (history.op(completion as number) as ClientOp) : undefined
    const parts = partsOf(op, ok?.value, model === 'versioned-register')
    return [{ key: op.key, begin: op.index, end: ok?.index ?? Infinity, hasFailed: outcome === 'fail', ...parts }]
  })
  return [...Map.groupBy(calls, ({ key }) => key)].flatMap(([key, same]) =>
    [...namesIn(same, model === 'list-append')].map((name) => ({ name, ...(key !== undefined && { key }) })),
  )
}

function partsOf(
  { f, value }: ClientOp,
  answer: Json | undefined,
  isVersioned: boolean,
): Pick<Call, 'written' | 'replaced' | 'shown'> {
  const valuesIn = (read: Json = null) => [read].flat().slice(isVersioned ? 1 : 0) as readonly Json[]
  if (f === 'read') return { shown: valuesIn(answer) }
  if (f !== 'cas') return { shown: [], ...(f !== 'remove' && { written: value }) }
  const [from, to] = value as readonly [Json, Json]
  if (answer === undefined) return { shown: [], written: to }
  const { applied = answer, seen } = Object(answer) as { readonly applied?: Json; readonly seen?: Json }
  if (applied === false) return { shown: valuesIn(seen) }
  return { shown: [from], written: to, ...(from !== to && { replaced: from }) }
}

function namesIn(calls: readonly Call[], isList: boolean): ReadonlySet<string> {
  const byValue = Map.groupBy(calls, ({ written }) => written)
  const byReplaced = Map.groupBy(calls, ({ replaced }) => replaced)
  const writesOf = (value: Json) => (byValue.get(value) ?? []).filter(({ hasFailed }) => !hasFailed)
  const names = new Set<string>()
  for (const { shown, end, replaced } of calls) {
    for (const value of shown) {
      const earlier = (byValue.get(value) ?? []).filter(({ begin }) => begin < end)
      if (value !== null && earlier.every(({ hasFailed }) => hasFailed))
        names.add(earlier.length === 0 ? 'garbage-read' : 'aborted-read')
    }
    const writes = replaced === undefined ? 0 : writesOf(replaced).length
    if (writes > 0 && (byReplaced.get(replaced)?.length ?? 0) > writes) names.add('lost-update')
    if (!isList) continue
    const once = shown.filter((element) => writesOf(element).length === 1)
    const appends = [...new Set(once)].flatMap(writesOf)
    if (appends.length < once.length) names.add('duplicate-element')
    let earliestEnd = Infinity
    for (const append of appends.reverse()) {
      if (earliestEnd < append.begin) names.add('nonlinearizable')
      earliestEnd = Math.min(earliestEnd, append.end)
    }
  }
  return names
}
