/** Counts over time how many acknowledged adds of the workload `eventually` are not yet visible to reads. */
import type { History } from '../harness/core/history/history.ts'

export type BacklogStep = {
  readonly timeNs: number
  /** The number of acknowledged adds so far, and the added value if this operation is one. */
  readonly accepted: number
  readonly input: unknown
  /** The number of acknowledged adds that at least one consumer has not yet returned in a read, on any node. */
  readonly waiting: number
  /** The number of added values so far that appeared more than once in a single read. */
  readonly twice: number
}

/** Returns a data point for each operation that changed the backlog or the number of duplicates, in order of time. */
export function backlogOf(history: History, consumers: number): readonly BacklogStep[] {
  const { f, functions, value, time } = history.columns
  const done = [...history.operations()].filter(({ outcome }) => outcome === 'ok')
  const [waiting, twice] = [new Set<unknown>(), new Set<unknown>()]
  /** For each added value, the consumers whose reads returned it. A read may return a value before its add is acknowledged. */
  const shownBy = new Map<unknown, Set<unknown>>()
  const isShown = (input: unknown) => (shownBy.get(input)?.size ?? 0) >= consumers
  const steps: BacklogStep[] = []
  let accepted = 0
  for (const { invocation, completion = 0 } of done.sort((a, b) => (a.completion ?? 0) - (b.completion ?? 0))) {
    const [name, asked, shown] = [functions[f[invocation] as number], value[invocation], value[completion]]
    if (name === 'add' && !isShown(asked)) waiting.add(asked)
    if (name === 'add') accepted += 1
    const seen = new Set<unknown>()
    for (const input of name === 'read' && Array.isArray(shown) ? shown : []) {
      if (seen.has(input)) twice.add(input)
      seen.add(input)
      if (!isShown(input)) shownBy.set(input, (shownBy.get(input) ?? new Set()).add(asked ?? 1))
      if (isShown(input)) waiting.delete(input)
    }
    const last = steps.at(-1) ?? { waiting: 0, twice: 0 }
    if (waiting.size !== last.waiting || twice.size !== last.twice)
      steps.push({
        timeNs: time[completion] as number,
        accepted,
        input: name === 'add' ? asked : undefined,
        waiting: waiting.size,
        twice: twice.size,
      })
    else if (name === 'add') steps.push(...steps.splice(-1).map((step) => ({ ...step, accepted })))
  }
  return steps
}
