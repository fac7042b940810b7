/**
 * The algorithm that rechecks linearizability, independent of porcupine-ts. It goes through the history once and keeps
 * every state that the object may be in, with the open operations that have already taken effect. An operation is
 * linearized only when a return demands it. The only code shared with the main search is the model's `step`.
 * This is just-in-time linearization from Lowe, "Testing for linearizability" (2017), which Knossos calls `linear`. The
 * worst case is exponential in the number of operations open at once, and operations of unknown outcome stay open
 * forever.
 */
import { ILLEGAL, type Model, type Operation } from 'porcupine-ts'

/**
 * The result of the search. `failed` is the index of the operation whose return no order reaches, and `steps` counts
 * the calls of the model's `step`.
 */
export type JustInTimeAnswer =
  | { readonly type: 'order'; readonly steps: number }
  | { readonly type: 'no-order'; readonly failed: number; readonly steps: number }
  | { readonly type: 'undecided'; readonly steps: number }

/**
 * One possible situation of the search: the object's state, and the indexes of the pending operations that have already
 * been linearized, in ascending order. `applied` holds those that return later, and `appliedForEver` those that never
 * return.
 */
type Configuration<State> = {
  readonly state: State
  readonly applied: readonly number[]
  readonly appliedForEver: readonly number[]
}

/**
 * Decides linearizability. States must be plain data, because they are compared by their JSON text. The cost of a step grows with the
 * state and with the operations of unknown outcome, so `workMax` limits the characters and operations that the search handles in all.
 */
export function justInTime<State, Input, Output>(
  model: Pick<Model<State, Input, Output>, 'init' | 'step'>,
  operations: readonly Operation<Input, Output>[],
  stepsMax: number,
  workMax: number = Infinity,
): JustInTimeAnswer {
  const open = new Set<number>()
  let steps = 0
  let work = 0
  let configurations: readonly Configuration<State>[] = [{ state: model.init, applied: [], appliedForEver: [] }]

  /**
   * Advances the search to the return of the operation `wanted`. From each possible state it linearizes pending
   * operations in every order, until `wanted` is among them, and returns the results. Returns undefined when the steps
   * run out.
   */
  function reach(wanted: number): readonly Configuration<State>[] | undefined {
    const reached = new Leading<State>()
    const seen = new Leading<State>()
    // The search is breadth-first, so a state is first reached with the fewest crashed operations linearized. Reaching
    // it again with additional ones offers nothing new, and is skipped.
    const waiting = configurations.filter((configuration) => seen.add(configuration))
    for (const from of waiting) {
      if (from.applied.includes(wanted)) {
        reached.add({ ...from, applied: from.applied.filter((each) => each !== wanted) })
        continue
      }
      for (const next of open) {
        if (from.applied.includes(next) || from.appliedForEver.includes(next)) continue
        if (++steps > stepsMax || work + seen.work > workMax) return undefined
        const to = apply(from, next)
        if (to !== undefined && seen.add(to)) waiting.push(to)
      }
    }
    work += seen.work + reached.work
    return reached.all
  }

  function apply(from: Configuration<State>, next: number): Configuration<State> | undefined {
    const { input, output, return: end } = operations[next] as Operation<Input, Output>
    const state = model.step(from.state, input, output)
    if (state === ILLEGAL) return undefined
    if (end === undefined) return { ...from, state, appliedForEver: withOne(from.appliedForEver, next) }
    return { ...from, state, applied: withOne(from.applied, next) }
  }

  for (const { operation, type } of eventsOf(operations)) {
    if (type === 'call') {
      open.add(operation)
      continue
    }
    const reached = reach(operation)
    if (reached === undefined) return { type: 'undecided', steps: stepsMax }
    if (reached.length === 0) return { type: 'no-order', failed: operation, steps }
    configurations = reached
    open.delete(operation)
  }
  return { type: 'order', steps }
}

/**
 * A set of configurations that rejects dominated ones. Take two configurations with the same state and the same
 * returning operations applied. If one has used only a subset of the other's never-returning operations, it can
 * continue in every way that the other can.
 */
class Leading<State> {
  readonly #byName = new Map<string, Configuration<State>[]>()
  work = 0

  /**
   * Adds a state of the search. Returns false if the set already holds an equal one, or one that differs only in having
   * linearized a subset of its crashed operations.
   */
  add(configuration: Configuration<State>): boolean {
    const name = JSON.stringify([configuration.state, configuration.applied])
    const alike = this.#byName.get(name) ?? []
    const used = new Set(configuration.appliedForEver)
    this.work += name.length + (alike.length + 1) * (used.size + 1)
    if (alike.some(({ appliedForEver }) => appliedForEver.every((each) => used.has(each)))) return false
    this.#byName.set(name, [...alike, configuration])
    return true
  }

  get all(): readonly Configuration<State>[] {
    return [...this.#byName.values()].flat()
  }
}

function withOne(ascending: readonly number[], one: number): readonly number[] {
  return [...ascending, one].sort((a, b) => a - b)
}

type Event = { readonly operation: number; readonly type: 'call' | 'return'; readonly at: number }

/**
 * Returns the calls and returns in time order. Intervals are closed, so calls come before returns at the same position.
 */
function eventsOf(operations: readonly Operation<unknown, unknown>[]): readonly Event[] {
  const events = operations.flatMap(({ call, return: end }, operation): Event[] => [
    { operation, type: 'call', at: call },
    ...(end === undefined ? [] : [{ operation, type: 'return', at: end } as const]),
  ])
  return events.sort((a, b) => a.at - b.at || Number(a.type === 'return') - Number(b.type === 'return'))
}
