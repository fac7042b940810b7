/**
 * Turns plain values into the steps of a plan. Files, lists in suites and the verbs of TypeScript plans all go through this reader,
 * so they share one grammar. Every function throws UsageError PLAN_MISTAKE, with the place of the mistake.
 */
import { NAME, PLAN_KEYS, STEP_KEYS, VERBS } from './grammar.ts'
import type { Vocabulary } from './parameters.ts'
import { hasExactKey, readAction, refuseOtherKeys, verbOf } from './read-action.ts'
import { readTrigger } from './read-trigger.ts'
import { type Action, type Body, type FaultPlan, IT, NODE_WORDS, needsLeader, type PlanStep } from './step.ts'
import { type PlaceOf, Written } from './written.ts'

/** Editors read `$schema` from a JSON file. */
const TOP_KEYS = [...Object.keys(PLAN_KEYS), '$schema']

/** Reads a list of steps, or a single one. */
export function readSteps(json: unknown, vocabulary: Vocabulary, placeOf?: PlaceOf): readonly PlanStep[] {
  return readList(new Written(json, placeOf), vocabulary)
}

/** Parses a plan: steps, or a mapping of steps and settings. The faults that it imports (`familyFilesOf`) must be in `vocabulary`. */
export function readPlan(json: unknown, name: string, vocabulary: Vocabulary, placeOf?: PlaceOf): FaultPlan {
  const plan = new Written(json, placeOf)
  if (!hasSettings(plan)) return { name, body: readList(plan, vocabulary) }
  const stray = plan.keys.find((key) => !TOP_KEYS.includes(key) && [...STEP_KEYS, ...vocabulary.families].includes(key))
  if (stray !== undefined)
    throw plan
      .at(stray)
      .mistake(`'${stray}' belongs to a step, and not to the whole plan`, 'List the steps under `steps`.')
  plan.allowOnly(TOP_KEYS, 'key of a plan:')
  const [verb, second] = plan.keys.filter((key) => key === 'steps' || key === 'parallel')
  if (verb === undefined) throw plan.mistake('the plan has no steps', 'List them under `steps` or `parallel`.')
  if (second !== undefined)
    throw plan.at(second).mistake("a plan has either 'steps' or 'parallel'", 'Make `parallel` one of the steps.')
  const steps = plan.at(verb)
  return {
    name,
    ...plan.optional('summary', 'summary', (summary) => summary.text().trim()),
    ...plan.optional('time', 'timeNs', (time) => time.positiveTime()),
    ...plan.optional('nodes', 'nodes', (nodes) => nodes.integer(1)),
    ...plan.optional('tolerance', 'toleranceNs', (time) => time.time()),
    ...plan.optional('drawn', 'drawn', (drawn) =>
      drawn.items().map((item) => item.text('a fault, such as pause:leader')),
    ),
    body:
      verb === 'steps'
        ? readBody(steps, vocabulary)
        : [{ action: readGroup(steps, verb, vocabulary), ...placed(steps) }],
  }
}

/** Returns the paths under a plan's `families`, as they are written. */
export function familyFilesOf(json: unknown, placeOf?: PlaceOf): readonly string[] {
  const plan = new Written(json, placeOf)
  const files = plan.has('families') ? plan.at('families').items() : []
  return files.map((file) => file.text('the path of a file, such as ./mine.ts'))
}

/** Returns true if this YAML mapping is a whole plan and not a single step. Both may have the keys `steps` and `parallel`. */
function hasSettings(plan: Written): boolean {
  if (plan.keys.some((key) => TOP_KEYS.includes(key) && !STEP_KEYS.includes(key))) return true
  if (!plan.has('steps') && !plan.has('parallel')) return false
  return plan.keys.every((key) => TOP_KEYS.includes(key)) || plan.keys.some((key) => !STEP_KEYS.includes(key))
}

function readList(list: Written, vocabulary: Vocabulary): readonly PlanStep[] {
  return list.items().map((step) => readStep(step, vocabulary))
}

function readBody(body: Written, vocabulary: Vocabulary): Body {
  return typeof body.value === 'function' ? (body.value as Body) : readList(body, vocabulary)
}

function readGroup(group: Written, verb: 'steps' | 'parallel', vocabulary: Vocabulary): Action {
  return { do: 'steps', bodies: (verb === 'steps' ? [group] : group.items()).map((body) => readBody(body, vocabulary)) }
}

function placed({ place }: Written): Pick<PlanStep, 'place'> {
  return place === undefined ? {} : { place }
}

function readStep(step: Written, vocabulary: Vocabulary): PlanStep {
  if (!step.isMapping) {
    const hint = step.isList ? 'Put a list of steps under `steps`.' : 'A colon and a space follow each key.'
    throw step.expected('steps such as { kill: leader, for: 3s }', hint)
  }
  if (hasExactKey(step, vocabulary)) return madeExact(readStep(step.without('exact'), vocabulary), step.at('exact'))
  const read: PlanStep = { action: readActionOrGroup(step, vocabulary), ...placed(step), ...readTiming(step) }
  refuseContradictions(step, read)
  if (step.has('within') && read.when === undefined && !mayWait(read.action))
    throw step
      .at('within')
      .mistake(
        "'within' limits the wait for an event, a leader or a node, but this step has no such wait",
        'Remove it, or move it to the step that waits. It limits neither a command nor a group of steps.',
      )
  const isEndless = read.everyNs !== undefined && read.times === undefined && read.duringNs === undefined
  return isEndless ? { ...read, times: 'forever' } : read
}

/**
 * Returns true if `within` can apply to this action, because the action may have to wait for its nodes. A command gets it only if it waits for a
 * leader, since users would otherwise mistake it for a timeout of the command.
 */
function mayWait(action: Action): boolean {
  if (action.do === 'wait' || action.do === 'steps') return false
  return action.do !== 'fault' || action.family !== 'exec' || needsLeader(action.nodes)
}

function madeExact(step: PlanStep, exact: Written): PlanStep {
  if (!exact.flag()) return step
  if (step.when?.on === 'log') return { ...step, when: { ...step.when, isExact: true } }
  throw exact.mistake(
    "'exact' needs a log line as the step's trigger",
    'Write `{ when: { log: election won }, exact: true, kill: it }`. A `file` trigger is always exact.',
  )
}

function readActionOrGroup(step: Written, vocabulary: Vocabulary): Action {
  const verb = verbOf(step, vocabulary)
  if (verb === undefined) return { do: 'wait', ns: 0 }
  if (verb !== 'steps' && verb !== 'parallel') return readAction(step, verb, vocabulary)
  refuseOtherKeys(step, verb)
  return readGroup(step.at(verb), verb, vocabulary)
}

function readTiming(step: Written): Omit<PlanStep, 'action'> {
  return {
    ...step.optional('at', 'atNs', readAt),
    ...step.optional('when', 'when', readTrigger),
    ...step.optional('after', 'afterNs', (time) => time.time()),
    ...step.optional('within', 'withinNs', (time) => time.positiveTime()),
    ...step.optional('times', 'times', (times) =>
      times.value === 'forever' ? 'forever' : times.integer(1, 'a whole number of at least 1, or forever'),
    ),
    ...step.optional('during', 'duringNs', (time) => time.positiveTime()),
    ...step.optional('every', 'everyNs', (time) => time.positiveTime()),
    ...step.optional('as', 'as', readName),
    ...(step.has('background') && step.at('background').flag() && { isBackground: true }),
    ...step.optional('tolerance', 'toleranceNs', (time) => time.time()),
  }
}

function readAt(written: Written): number {
  const [, time] = /^\s*\+\s*(.+)/.exec(typeof written.value === 'string' ? written.value : '') ?? []
  if (time === undefined) return written.time()
  throw written.expected(
    'a time since the start of the run, without a sign',
    `To act that much later than the step before, write \`after: ${time}\`.`,
  )
}

function readName(written: Written): string {
  const name = written.text('a name')
  if (!NAME.test(name)) throw written.expected('a name of letters, digits and dashes that begins with a letter')
  if ([...NODE_WORDS, IT].includes(name) || VERBS[name]?.family !== undefined)
    throw written.mistake(
      `'${name}' already has a meaning in plans, so it cannot be a name`,
      'Take another name, such as `old`.',
    )
  return name
}

function refuseContradictions(step: Written, { action, when, times, duringNs, everyNs, as }: PlanStep): void {
  if (everyNs !== undefined && when !== undefined)
    throw step
      .at('every')
      .mistake("'every' cannot go with 'when'", 'Each event begins a round. Use `times` or `during` to repeat.')
  if (times === 'forever' && duringNs !== undefined)
    throw step.at('during').mistake("'during' cannot go with 'times: forever'", 'Remove one of them.')
  if (everyNs !== undefined && 'forNs' in action && (action.forNs ?? 0) > everyNs)
    throw step
      .at('every')
      .mistake("'every' is shorter than 'for'", '`every` counts from the start of a round, so it includes `for`.')
  if (as !== undefined && when === undefined && action.do === 'wait')
    throw step
      .at('as')
      .mistake("'as' names nodes, but this step has none", 'Use `choose` to name nodes without hitting them.')
}
