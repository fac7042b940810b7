import { describe, expect, it } from 'vitest'
import { parse } from 'yaml'
import { completeParameters, vocabularyOf } from '../../../../harness/core/plan/parameters.ts'
import { readPlan, readSteps } from '../../../../harness/core/plan/read.ts'
import { actionText, triggerText } from '../../../../harness/core/plan/text.ts'
import { BUILT_IN_FAMILIES } from '../../../../nemesis/index.ts'
import { SUBTLY_WRONG_STEPS, VALID_STEPS, WRONG_STEPS } from '../../../support/plan-samples.ts'

const vocabulary = vocabularyOf(BUILT_IN_FAMILIES)
const read = (yaml, words = vocabulary) => readSteps([parse(yaml)], words)[0]

function mistakeOf(attempt) {
  try {
    attempt()
  } catch ({ code, message, hint }) {
    return `${code} ${message} ${hint}`
  }
  return 'no mistake'
}

describe('the reader of steps', () => {
  it.each(VALID_STEPS)('reads %s', (yaml, step) => {
    expect(read(yaml)).toStrictEqual(step)
  })

  it.each([...WRONG_STEPS, ...SUBTLY_WRONG_STEPS])('refuses %s', (yaml, advice) => {
    const mistake = mistakeOf(() => read(yaml))
    expect(mistake).toMatch(/^PLAN_MISTAKE step 1: /)
    expect(mistake).toContain(advice)
  })

  it('refuses a value that contains itself, and one that repeats a part millions of times', () => {
    const loop = []
    loop.push({ steps: loop })
    expect(() => readSteps(loop, vocabulary)).toThrow('nested more than 64 levels')
    const nodes = Array(200).fill(Array(200).fill(Array(200).fill('n1')))
    expect(() => readSteps([{ kill: nodes }], vocabulary)).toThrow('too large')
  })
})

describe('the reader of whole plans', () => {
  const planOf = (yaml) => readPlan(parse(yaml), 'p', vocabulary)

  it('reads the settings beside the steps', () => {
    const plan = planOf('{ $schema: x, summary: s, time: 1m, tolerance: 0s, steps: [] }')
    expect(plan).toStrictEqual({ name: 'p', summary: 's', timeNs: 60e9, toleranceNs: 0, body: [] })
  })

  it.each(['{ kill: n1, tolerance: 1s }', '{ times: 2, steps: [{ kill: n1 }] }', '{ parallel: [{ kill: n1 }] }'])(
    'takes the mapping %s for a list of that one step',
    (yaml) => expect(planOf(yaml)).toStrictEqual(planOf(`[${yaml}]`)),
  )

  it.each([
    ['{ tme: 3s, steps: [] }', "Did you mean 'time'?"],
    ['{ time: 3s }', 'the plan has no steps'],
    ['{ time: 3s, kill: n1 }', "'kill' belongs to a step"],
    ['{ steps: [], parallel: [] }', "either 'steps' or 'parallel'"],
  ])('refuses %s', (yaml, advice) => expect(mistakeOf(() => planOf(yaml))).toContain(advice))
})

describe("the parameters of a user's family", () => {
  const family = {
    type: 'wait',
    targets: ['one'],
    plan: (random) => ({
      parameters: { holdMs: 1, times: 1, disk: 'a', ...(random.integer(1, 20) === 1 && { rare: 1 }) },
    }),
    planDefaults: ({ holdMs }) => ({ disk: holdMs > 1_000 ? 'slow' : 'fast', extra: 0 }),
  }
  const words = vocabularyOf([...BUILT_IN_FAMILIES, family])

  it('take units, and may be named like a key, like a family, or only in some draws', () => {
    const { action, times } = read(
      '{ fault: wait, nodes: n1, hold: 2s, disk: b, rare: 2, extra: 3, with: { times: 4 }, times: 5 }',
      words,
    )
    expect([action.family, action.parameters, times]).toEqual([
      'wait',
      { holdMs: 2_000, disk: 'b', rare: 2, extra: 3, times: 4 },
      5,
    ])
  })

  it('come from the step, then from the defaults, which see the converted values, and then from the draw', () => {
    const drawn = { holdMs: 1, times: 9, disk: 'a' }
    expect(completeParameters(family, { hold: '2s', extra: 1 }, drawn)).toEqual({
      holdMs: 2_000,
      times: 9,
      disk: 'slow',
      extra: 1,
    })
    expect(() => completeParameters(family, { hodl: '2s' }, drawn, { file: 'x.ts', line: 3 })).toThrow(
      "x.ts:3: unknown key or parameter of wait: 'hodl'",
    )
  })
})

describe('the description of a step', () => {
  it.each([
    ['{ at: 5s, isolate: leader }', 'isolate leader'],
    ['{ kill: { role: leader, not: [n1, n2] }, every: 1.5s }', 'kill leader (not n1 and n2)'],
    ['{ when: new-leader, times: 5, after: 200ms, pause: it, for: 3s }', 'pause it, on a new leader'],
    [
      '{ cut: { from: n1, to: n2 }, when: { log: x, nodes: [n1, n2] } }',
      'cut n1 -> n2, on a log line of n1 or n2 that matches /x/',
    ],
    ['{ heal: all, when: { operation: { f: write, type: ok } } }', 'heal all, on a write that completes with ok'],
    ['{ skew: n1, by: 30s, when: { operation: 112 } }', 'skew n1 by +30s, on the 112th operation'],
    ['{ skew: n1, by: -5ms, when: { message: append } }', 'skew n1 by -5ms, on an append message'],
    ['{ packet: all, loss: 0.5%, delay: 20ms, clogged: false }', 'packet all with loss 0.5% and delay 20ms'],
  ])('of %s is %j', (yaml, text) => {
    const { action, when } = read(yaml)
    expect(`${actionText(action)}${when ? `, on ${triggerText(when)}` : ''}`).toBe(text)
  })
})
