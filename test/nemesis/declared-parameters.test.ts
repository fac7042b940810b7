import { existsSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { vocabularyOf } from '../../harness/core/plan/parameters.ts'
import { readSteps } from '../../harness/core/plan/read.ts'
import { faultFamily } from '../../nemesis/index.ts'
import { ordealHere } from '../support/ordeal-command.ts'
import { FAMILY, LIGHT, ran, withFiles } from '../support/plan-runs.ts'

const DECLARED = `parameters: {
  gapMs: { min: 10, max: 5000, help: 'The gap.' },
  lossPpm: { min: 0, max: 500000, help: 'The loss.' },
  signal: { choices: ['HUP', 'INT'], help: 'The signal.' },
  path: { example: '/data', help: 'The path.' },
}`
const REQUIRED = "parameters: { path: { example: '/data', isRequired: true, help: 'The path.' } }"
const drawing = (parameters) => `plan: (random, target) => ({ type: 'mine', target, parameters: ${parameters} })`

/** Writes a family with these fields, and a plan whose step gives these keys. */
const filesWith = (fields, keys = '') =>
  withFiles({
    'mine.mjs': `import { FAULT_FAMILIES } from '${new URL('../../nemesis/index.ts', import.meta.url)}'
      export default { ...${FAMILY}, ${fields} }`,
    'plan.yaml': `families: [./mine.mjs]\nsteps: [{ at: 1s, mine: n1, for: 1s, ${keys} }]`,
  })

async function refusalOf(path, file) {
  const { exitCode, stderr } = await ordealHere(['run', '--nemesis', path(file), ...LIGHT, '--out', path('runs')])
  expect(existsSync(path('runs/latest')), 'no run has begun').toBe(false)
  return [exitCode, stderr.replaceAll(/\s+/g, ' ')]
}

describe("the declared parameters of a user's family", () => {
  it('take units in a plan, up to the ends of their ranges, although no random fault has them', async () => {
    const path = filesWith(DECLARED, 'gap: 10ms, loss: 50%, signal: INT, path: /tmp')
    const { record } = await ran('--nemesis', path('plan.yaml'), ...LIGHT)
    expect(record.faults[0].parameters).toEqual({ gapMs: 10, lossPpm: 500_000, signal: 'INT', path: '/tmp' })
  })

  it.each([
    ['gap: 9ms', "'gap' to be from 10ms to 5s, but got 9ms (PLAN_MISTAKE) The gap.", DECLARED],
    ['gapMs: 10.5', "a whole number for 'gapMs'", DECLARED],
    ['loss: 50.1%', "'loss' to be from 0% to 50%, but got 50.1%", DECLARED],
    ['signal: KILL', 'one of HUP, INT, but got KILL', DECLARED],
    ['path: [a]', "a text such as '/data'", DECLARED],
    ['gpa: 1s', "Did you mean 'gap'?", DECLARED],
    ['as: x', 'but got nothing', REQUIRED],
  ])('refuse a step with %s, and name its line', async (keys, message, fields) => {
    const [exitCode, text] = await refusalOf(filesWith(fields, keys), 'plan.yaml')
    expect([exitCode, text]).toEqual([2, expect.stringContaining(message)])
    expect(text).toContain('plan.yaml:2')
  })

  it.each([
    ['draws a value outside the range', `${DECLARED}, ${drawing('{ gapMs: 6000 }')}`, 'but got 6s'],
    ['draws no value for a required one', REQUIRED, 'but got nothing'],
    ['has an empty range', "parameters: { n: { min: 2, max: 1, help: 'N.' } }", 'min is above max'],
    ['has half a range', "parameters: { n: { min: 2, help: 'N.' } }", "'max' is missing"],
    ['names a unit', "parameters: { gap: { unit: 'ms', min: 0, max: 1, help: 'N.' } }", 'as in gapMs'],
  ])('refuse random faults of a family that %s', async (_, fields, message) => {
    expect(await refusalOf(filesWith(fields), 'mine.mjs')).toEqual([4, expect.stringContaining(message)])
  })
})

describe('a family without a declaration of its own', () => {
  it.each([
    ['keeps other data under `parameters`', `parameters: { percent: 1, other: null }, ${drawing('{ percent: 1 }')}`],
    [
      'describes them in its own way',
      `parameters: { percent: { help: 'P.', usual: 1 } }, ${drawing('{ percent: 1 }')}`,
    ],
    ['inherits a built-in declaration', "parameters: FAULT_FAMILIES.find(({ type }) => type === 'cpu').parameters"],
    ['gives examples in `moreParameters`', 'moreParameters: { percent: [1] }'],
  ])('takes any number if it %s', async (_, fields) => {
    const { record } = await ran('--nemesis', filesWith(fields, 'percent: 200%')('plan.yaml'), ...LIGHT)
    expect(record.faults[0].parameters).toEqual({ percent: 200 })
  })

  it('prefers the name that it draws to one that it inherits', () => {
    const copy = { ...faultFamily('clock-jump'), type: 'mine', plan: () => ({ parameters: { jumpMs: 1 } }) }
    expect(readSteps({ mine: 'n1', jump: '2s' }, vocabularyOf([copy]))[0].action.parameters).toEqual({ jumpMs: 2_000 })
  })

  it.each(['elect', 'lag', 'await-sync'])('takes precedence over the later verb %s', (type) => {
    const [{ action }] = readSteps({ [type]: 'n1', percent: 5 }, vocabularyOf([{ ...faultFamily('cpu'), type }]))
    expect(action).toEqual({ do: 'fault', family: type, nodes: 'n1', parameters: { percent: 5 } })
  })
})

describe('ordeal list', () => {
  it.each([
    ['nemeses wall-strobe', /period +from 20ms to 60s\s+The time from one jump/],
    ['verbs cut', /port +a whole number from 1 to 65535/],
    ['verbs kill-process', /name +a text.*It is required/s],
  ])('%s prints the declared parameters', async (words, text) => {
    expect((await ordealHere(['list', ...words.split(' ')])).stdout).toMatch(text)
  })
})
