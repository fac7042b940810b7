/** Parses the action of a fault plan's step, such as `kill: leader`. */
import { ON_LINKS } from '../faults/built-in.generated.ts'
import { isValid, needsText } from './declaration.ts'
import { RESERVED_VERBS, STEP_KEYS, TIMING_KEYS, VERBS } from './grammar.ts'
import { type Parameters, type Planner, parameterKeys, readParameters, type Vocabulary } from './parameters.ts'
import { readNodes, readWord } from './read-nodes.ts'
import type { Action, NodeAction, NodeChoice } from './step.ts'
import type { Written } from './written.ts'

const TIMING = Object.keys(TIMING_KEYS)
const PLANNERS = new Map<string, Planner>(Object.entries(VERBS).map(([type, verb]) => [type, { ...verb, type }]))

/** The error hint for each key that a plan step may have only with certain actions, such as `flap`, which needs a fault. */
const MISPLACED: { readonly [key: string]: string } = {
  for: 'Only a fault lasts. To repeat steps for a time, use `during`.',
  flap: 'Only a fault can flap.',
  by: '`by` is the offset of `skew`, or the delay of `lag`.',
  nodes: 'The nodes follow the verb, as in `kill: leader`.',
  with: '`with` holds the parameters of a fault family.',
  was: 'Remove it.',
}

/** Returns the key that holds the step's action, or undefined for a step that only waits for its time or its trigger. */
export function verbOf(step: Written, vocabulary: Vocabulary): string | undefined {
  const verbs = step.keys.filter(
    (key) => Object.hasOwn(VERBS, key) || (vocabulary.families.includes(key) && !STEP_KEYS.includes(key)),
  )
  // In `{ clock: leader, rate: +10% }`, 'rate' is a parameter and not the family of that name.
  const isParameter = (key: string) =>
    !RESERVED_VERBS.includes(key) && verbs.some((other) => other !== key && takes(step, other, key, vocabulary))
  const [verb = verbs[0], second] = verbs.filter((key) => !isParameter(key))
  if (second !== undefined)
    throw step
      .at(second)
      .mistake(
        `a step has one action, but this one has '${verb}' and '${second}'`,
        'Write two steps. To run them at once, put them under `parallel`.',
      )
  if (verb !== undefined) return verb
  if (step.has('flap') && !/^[\d.]/.test(String(step.at('flap').value)))
    throw step
      .at('flap')
      .mistake(
        "'flap' is no verb; it goes beside a fault and takes a time",
        'To make a link flap, write `{ cut: [n1, n2], flap: 100ms, for: 5s }`.',
      )
  const stranger = step.keys.find((key) => !STEP_KEYS.includes(key))
  const all = [...vocabulary.families, ...Object.keys(VERBS)]
  if (stranger !== undefined) throw step.at(stranger).unknown('verb or key', stranger, all, [...all, ...STEP_KEYS])
  if (step.keys.every((key) => TIMING.includes(key)) && ['at', 'when', 'after'].some((key) => step.has(key)))
    return undefined
  throw step.mistake(
    'the step has no action',
    `If its keys belong to the step before, remove its dash. Otherwise add one of ${all.join(', ')}.`,
  )
}

/** Returns true if the step's key `exact` is that of plans, and not a user's family or parameter of that name. */
export function hasExactKey(step: Written, vocabulary: Vocabulary): boolean {
  if (!step.has('exact') || vocabulary.families.includes('exact')) return false
  // Without `find`, the parameters of families are unknown.
  if (vocabulary.find === undefined && !step.at('when').has('log')) return false
  const verb = verbOf(step.without('exact'), vocabulary)
  return verb === undefined || vocabulary.find === undefined || !takes(step, verb, 'exact', vocabulary)
}

function takes(step: Written, verb: string, key: string, { find }: Vocabulary): boolean {
  if (keysBeside(verb).includes(key)) return true
  const name = verb === 'fault' ? String(step.at(verb).value) : verb
  if (find === undefined) return verb === 'fault' || /^[\d+-]/.test(String(step.at(key).value))
  const family = find(name)
  return family !== undefined && parameterKeys(family).includes(key)
}

function keysBeside(verb: string): readonly string[] {
  const planner = PLANNERS.get(verb)
  return planner === undefined ? [] : [...(VERBS[verb]?.keys ?? []), ...parameterKeys(planner)]
}

/** Throws if the step has a key that is neither declared for its verb nor a timing key such as `at`. */
export function refuseOtherKeys(step: Written, verb: string): void {
  refuseMisplaced(step, verb, keysBeside(verb))
  step.allowOnly([verb, ...keysBeside(verb), ...TIMING])
}

function refuseMisplaced(step: Written, verb: string, allowed: readonly string[]): void {
  const key = step.keys.find((candidate) => Object.hasOwn(MISPLACED, candidate) && !allowed.includes(candidate))
  if (key !== undefined) throw step.at(key).mistake(`'${key}' cannot go with '${verb}'`, MISPLACED[key])
}

/** Reads any action but `steps` and `parallel`. */
export function readAction(step: Written, verb: string, vocabulary: Vocabulary): Action {
  const isFamily = vocabulary.families.includes(verb) && !RESERVED_VERBS.includes(verb)
  if (isFamily || verb === 'fault' || VERBS[verb]?.family !== undefined)
    return readFault(step, verb, vocabulary, isFamily)
  refuseOtherKeys(step, verb)
  if (VERBS[verb]?.takes === 'sides') return readCut(step, verb)
  if (verb === 'wait') return { do: 'wait', ns: step.at(verb).time() }
  const nodes = readNodes(step.at(verb))
  if (verb === 'heal') return { do: 'heal', what: withFamilies(nodes) }
  const declared = VERBS[verb]?.parameters && { parameters: readVerbParameters(step, verb) }
  return { do: verb as NodeAction['do'], nodes, ...declared, ...readLasting(step) }
}

function readVerbParameters(step: Written, verb: string): Parameters {
  const given = readParameters(PLANNERS.get(verb), givenParameters(step, verb))
  for (const [name, parameter] of Object.entries(VERBS[verb]?.parameters ?? {}))
    if ((name in given || parameter.isRequired) && !isValid(parameter, given[name]))
      throw step.mistake(`'${verb}' ${needsText(name, parameter, given[name])}`, parameter.help)
  return given
}

/** Replaces shorthands with their fault families, so that `heal: skew` heals the `wall-jump` faults that `skew` injects. */
function withFamilies(what: NodeChoice): NodeChoice {
  if (typeof what === 'string') return VERBS[what]?.family ?? what
  return 'role' in what ? what : what.map(withFamilies)
}

function readCut(step: Written, verb: string): Action {
  const ends = step.at(verb)
  ends.allowOnly(['from', 'to'])
  const [from, to, third] = ends.isMapping ? [ends.at('from'), ends.at('to')] : ends.items()
  if (from === undefined || to === undefined || third !== undefined)
    throw ends.expected(
      'two sides, as in [n1, n2] or { from: n1, to: n2 }',
      'A side may be a list, as in [n1, [n2, n3]].',
    )
  return {
    do: 'cut',
    from: readNodes(from),
    to: readNodes(to),
    ...(verb === 'reset-connections' ? { isOneWay: false, resets: true } : { isOneWay: ends.isMapping }),
    ...(verb === 'lag' && { delayUs: Math.ceil(step.at('by').positiveTime() / 1e3) }),
    ...readVerbParameters(step, verb),
    ...readLasting(step),
  }
}

function readFault(step: Written, verb: string, vocabulary: Vocabulary, isFamily: boolean): Action {
  const shortFor = isFamily ? undefined : VERBS[verb]?.family
  if (verb === 'isolate' && step.has('direction'))
    throw step
      .at('direction')
      .mistake("'isolate' cuts both directions", 'For one direction, use `partition` with `direction`.')
  if (shortFor !== undefined) refuseOtherKeys(step, verb)
  else refuseMisplaced(step, verb, isFamily ? ['with', 'for', 'flap', 'was'] : keysBeside(verb))
  const family = verb === 'fault' ? readFamily(step.at(verb), vocabulary) : (shortFor ?? verb)
  const nodes = step.at(verb === 'fault' ? 'nodes' : verb)
  const wasSkipped = step.has('was') && nodes.isList && nodes.items().length === 0
  return {
    do: 'fault',
    family,
    nodes: wasSkipped ? [] : readNodes(nodes),
    ...(hasSides(nodes, verb === 'fault' ? family : verb) && { hasSides: true }),
    parameters:
      verb === 'isolate'
        ? { direction: 'both' }
        : readParameters(vocabulary.find?.(family), givenParameters(step, verb)),
    ...readLasting(step),
    ...step.optional('was', 'was', readWord),
  }
}

/** Nested lists of nodes mean the sides of a partition. Other network faults refuse them, since merging them would give a different fault. */
function hasSides(nodes: Written, verb: string): boolean {
  const items = nodes.items()
  const lists = items.filter(({ isList }) => isList).length
  if (verb === 'partition') return items.length > 1 && lists > 0
  if (lists < 2 || !['isolate', ...ON_LINKS].includes(verb)) return false
  throw nodes.mistake(
    `'${verb}' takes one group of nodes, but got ${lists} lists`,
    'Put the nodes in one list. To separate sides, write `partition: [[n1, n2], [n3]]` or `cut: { from: A, to: B }`.',
  )
}

function readFamily(name: Written, { families, find }: Vocabulary): string {
  return find === undefined ? name.text('the name of a fault family') : name.oneOf('fault family', families)
}

function givenParameters(step: Written, verb: string): readonly (readonly [string, Written])[] {
  if (verb === 'skew' && step.has('by')) return [['offset', step.at('by')]]
  const inside = step.at('with')
  if (step.has('with') && !inside.isMapping) throw inside.expected('a mapping of parameters')
  return [
    ...step.keys.filter((key) => key !== verb && !STEP_KEYS.includes(key)).map((key) => [key, step.at(key)] as const),
    ...inside.keys.map((key) => [key, inside.at(key)] as const),
  ]
}

function readLasting(step: Written): { readonly forNs?: number; readonly flapNs?: number } {
  const lasting = {
    ...step.optional('for', 'forNs', (time) => time.time()),
    ...step.optional('flap', 'flapNs', (time) => time.positiveTime()),
  }
  const { forNs, flapNs } = lasting
  if (flapNs === undefined) return lasting
  if (forNs === undefined)
    throw step.at('flap').mistake("'flap' needs 'for'", 'Say how long it flaps, as in `flap: 100ms, for: 5s`.')
  if (flapNs > forNs)
    throw step
      .at('flap')
      .mistake("'flap' is longer than 'for'", '`flap` is the length of one phase, and `for` that of all.')
  return lasting
}
