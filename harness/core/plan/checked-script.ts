/** Detects a call such as `t.kill(...)` without `yield*`. It only creates a generator, so the step would be skipped silently. */
import { planMistake } from './mistake.ts'
import { type FileLine, type PlanStep, STEPS_MAX, type StepAnswer, type StepCommand, type StepOutcome } from './step.ts'
import { actionText } from './text.ts'

/** The result of a call such as `t.kill(...)`. `yield*` executes its step, and gives the nodes that the step hit. */
export type Verb = Generator<StepCommand, StepOutcome, StepAnswer>

/** The calls such as `t.kill(...)` that the script has not yet run with `yield*`. It is set only while the script's own code runs. */
let called: Set<Verb> | undefined
const known = new WeakMap<object, { readonly step: PlanStep; readonly pending: Set<Verb> | undefined }>()

export function verbFor(step: PlanStep): Verb {
  function* execute(): Verb {
    take(verb)
    const { outcome, timeNs } = yield { do: 'step', step }
    return outcome ?? { node: '', nodes: [], timeNs }
  }
  const verb = execute()
  known.set(verb, { step, pending: called })
  // Fail early, because an endless loop that forgets `yield*` would never return control to the interpreter.
  if (called !== undefined && called.add(verb).size > STEPS_MAX) refuseForgotten(called)
  return verb
}

/** Marks the result of a call such as `t.kill(...)` as used, and returns its plan step, or undefined for other values. */
export function take(value: object): PlanStep | undefined {
  const { step, pending } = known.get(value) ?? {}
  pending?.delete(value as Verb)
  return step
}

/** Throws UsageError PLAN_MISTAKE for an `async` function. That must happen before the call, since its loop might never end. */
export function refuseAsync(steps: unknown, place?: FileLine): void {
  if (/^\[object Async(Generator)?Function]$/.test(Object.prototype.toString.call(steps))) throw notAGenerator(place)
}

function notAGenerator(place: FileLine | undefined): Error {
  return planMistake(
    place,
    'a plan or a script is a `function*`, and cannot be `async`',
    "Write `function* (t) { ... }`, and `yield*` in place of each `await`, as in `yield* t.kill('leader')`.",
  )
}

/** Runs the script that `start` returns. Throws UsageError PLAN_MISTAKE if a call such as `t.kill(...)` lacked its `yield*`. */
export function* checkedScript<Command, Result, Answer>(
  start: () => Generator<Command, Result, Answer>,
  place?: FileLine,
): Generator<Command, Result, Answer> {
  const pending = new Set<Verb>()
  const script = collecting(pending, start)
  if ((script as unknown) instanceof Promise) {
    // The error below already reports this function, so its own rejection must not end the process.
    Promise.resolve(script).catch(() => {})
    throw notAGenerator(place)
  }
  if (Object.prototype.toString.call(script) !== '[object Generator]') {
    refuseForgotten(pending)
    throw planMistake(
      place,
      'a function in a plan returned no steps',
      'Write it as `function* () { yield* ... }`. It cannot be asynchronous.',
    )
  }
  let next = collecting(pending, () => script.next())
  while (next.done !== true) {
    const { value } = next
    const step = known.get(value as object)?.step
    if (step !== undefined) throw forgotten(step)
    let resume: () => IteratorResult<Command, Result>
    try {
      const answer = yield value
      resume = () => script.next(answer)
    } catch (error) {
      resume = () => script.throw(error)
    }
    next = collecting(pending, resume)
  }
  refuseForgotten(pending)
  return next.value
}

function collecting<Value>(pending: Set<Verb>, run: () => Value): Value {
  const outer = called
  called = pending
  try {
    return run()
  } finally {
    called = outer
  }
}

function refuseForgotten([first]: Set<Verb>): void {
  const step = first && known.get(first)?.step
  if (step !== undefined) throw forgotten(step)
}

function forgotten({ place, action }: PlanStep): Error {
  return planMistake(
    place,
    `the step '${actionText(action)}' is never executed`,
    'Put `yield*` before the verb, with the star.',
  )
}
