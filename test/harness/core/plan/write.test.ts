import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { parse } from 'yaml'
import { vocabularyOf } from '../../../../harness/core/plan/parameters.ts'
import { familyFilesOf, readPlan } from '../../../../harness/core/plan/read.ts'
import { planText } from '../../../../harness/core/plan/write.ts'
import { Random } from '../../../../harness/core/random.ts'
import { BUILT_IN_FAMILIES } from '../../../../nemesis/index.ts'
import { VALID_STEPS } from '../../../support/plan-samples.ts'

/** The name of this family is a key of plans, and so are some of its parameters. */
const AWKWARD = {
  type: 'wait',
  targets: ['one'],
  plan: (random) => ({ parameters: { for: random.pick([null, 'x']), kill: [], 'a: b': random.pick([null, 1]) } }),
}
const vocabulary = vocabularyOf([...BUILT_IN_FAMILIES, AWKWARD])
const reread = (plan, options?) => readPlan(parse(planText(plan, options)), plan.name, vocabulary)

const some = (required, optional = {}) =>
  fc.record({ ...required, ...optional }, { requiredKeys: Object.keys(required), noNullPrototype: true })
const { constant, constantFrom, oneof } = fc
const ns = oneof(fc.integer({ min: 1, max: 2e9 }), fc.maxSafeNat().filter(Boolean), constantFrom(1e6, 1e9))
const word = constantFrom('n1', 'leader', 'it', 'null', 'True', '1e3', '0x1', '12', 'a:b', '#', '*x', '~', 'é')
const words = fc.array(word, { minLength: 1, maxLength: 2 })
const text = oneof(word, fc.string({ unit: 'binary' }), fc.string()).filter((one) => one !== '' && one === one.trim())
const json = fc.jsonValue({ maxDepth: 2 }).map((value) => JSON.parse(JSON.stringify(value)))
const nodes = oneof(word, words, some({ role: word }, { not: words, count: constantFrom(2, 'all') }))
const lasting = oneof(
  some({}, { forNs: oneof(ns, constant(0)) }),
  ns.map((flapNs) => ({ flapNs, forNs: flapNs })),
)
const merged = (...parts) => fc.tuple(...parts).map((all) => Object.assign({}, ...all))

const drawnFault = fc.tuple(constantFrom(...BUILT_IN_FAMILIES), fc.nat()).map(([family, seed]) => ({
  family: family.type,
  parameters: family.plan(Random.stream(seed, 'test'), family.targets[0]).parameters,
}))
const awkwardFault = some({ family: constant('wait'), parameters: some({}, { for: json, kill: json, 'a: b': json }) })
const trigger = oneof(
  some({ on: constant('new-leader') }),
  some({ on: constantFrom('start', 'exit') }, { nodes: words }),
  some(
    { on: constant('log'), pattern: constantFrom('a', '/a/i', '\\d{2}, "x": #', 'a\nb') },
    { flags: constant('i'), nodes: words },
  ),
  some(
    { on: constant('operation') },
    { nth: fc.integer({ min: 1 }), f: text, type: constant('ok'), key: text, value: json, nodes: words },
  ),
  some({
    on: constant('message'),
    pattern: some({ type: constant('vote') }, { from: words, to: words, reject: fc.boolean() }),
  }),
)
const { step } = fc.letrec((tie) => ({
  action: oneof(
    { maxDepth: 3 },
    merged(some({ do: constant('fault'), nodes }, { was: word }), oneof(drawnFault, awkwardFault), lasting),
    merged(some({ do: constant('cut'), from: nodes, to: nodes, isOneWay: fc.boolean() }), lasting),
    some({ do: constant('heal'), what: nodes }),
    some({ do: constant('choose'), nodes }),
    some({ do: constant('elect'), nodes }),
    some({ do: constant('wait'), ns }),
    some({ do: constant('steps'), bodies: fc.array(fc.array(tie('step'), { maxLength: 2 }), { maxLength: 3 }) }),
  ),
  step: merged(
    some({ action: tie('action') }, { atNs: ns, afterNs: ns, toleranceNs: ns, isBackground: constant(true) }),
    oneof(
      some({}, { times: constantFrom(3, 'forever') }),
      some({ when: trigger }, { withinNs: ns, duringNs: ns, as: constantFrom('old', 'null') }),
      some({ everyNs: constant(Number.MAX_SAFE_INTEGER), times: constant(2) }),
    ),
  ),
}))

describe('the text of a plan', () => {
  it('is read back as the same plan, to the nanosecond', () => {
    const plans = some(
      { name: constant('p'), body: fc.array(step, { maxLength: 3 }) },
      { summary: text, timeNs: ns, toleranceNs: ns },
    )
    fc.assert(
      fc.property(plans, text, (plan, comment) => void expect(reread(plan, { comment })).toEqual(plan)),
      { seed: 34, numRuns: 300 },
    )
  })

  it.each(VALID_STEPS)('keeps the meaning of %s', (_yaml, step) => {
    expect(reread({ name: 'p', body: [step] }).body).toStrictEqual([step])
  })

  it('has one line for each fault of a run, and names the files of families', () => {
    const action = {
      do: 'fault',
      family: 'partition',
      nodes: ['n2'],
      parameters: { direction: 'both' },
      forNs: 5e8,
      was: 'leader',
    }
    const body = [{ action: { do: 'steps', bodies: [[{ atNs: 2_000_000_123, action }]] } }]
    const text = planText({ name: 'p', timeNs: 1e10, body }, { comment: 'one\n\ntwo', families: ['./own.ts'] })
    expect(text.split('\n')).toEqual([
      '# one',
      '#',
      '# two',
      'time: 10s',
      'families: [./own.ts]',
      'parallel:',
      '  - { at: 2.000000123s, partition: [n2], direction: both, for: 500ms, was: leader }',
      '',
    ])
    expect(familyFilesOf(parse(text))).toEqual(['./own.ts'])
  })
})
