/** Tests the parsing of budget options, and the message that is printed when a budget runs out. */
import { checkText, historyOptions, WrongValue } from 'porcupine-ts'
import { expect, it } from 'vitest'

it.each([
  [{ steps: '5000000' }, { steps: 5_000_000 }],
  [{ steps: '1.5M' }, { steps: 1_500_000 }],
  [{ memory: '512MB' }, { bytes: 512 * 2 ** 20 }],
  [{ memory: '4 GiB' }, { bytes: 4 * 2 ** 30 }],
  [{ timeLimit: '30s' }, { deadline: 30_000 }],
  [{ timeLimit: '2m' }, { deadline: 120_000 }],
])('parses the budget option %j', (options, budget) =>
  expect(historyOptions(options)).toEqual({ validate: true, ...budget }),
)

it.each([
  { steps: '0' },
  { steps: '-1' },
  { steps: 'many' },
  { memory: '4' },
  { memory: '4 apples' },
  { timeLimit: '30' },
  { timeLimit: '' },
])('rejects the invalid budget option %j', (options) => expect(() => historyOptions(options)).toThrow(WrongValue))

/**
 * This history is slow to check. It has ten concurrent writes with repeated values, so only the general search applies,
 * and no order explains the last read.
 */
const HARD = [
  ...Array.from({ length: 10 }, (_, i) => `${i}\t:invoke\t:write\t${i % 3}`),
  '20\t:invoke\t:write\t7',
  '20\t:ok\t:write\t7',
  ...Array.from({ length: 10 }, (_, i) => `${i}\t:ok\t:write\t${i % 3}`),
  '21\t:invoke\t:read\tnil',
  '21\t:ok\t:read\t7',
  '21\t:invoke\t:read\tnil',
  '21\t:ok\t:read\t1',
].join('\n')

it.each([
  [{ steps: '60' }, 'its steps ran out; --steps gives it more'],
  [{ memory: '1KB' }, 'its memory ran out; --memory gives it more'],
  [{ timeLimit: '0.000001ms' }, undefined],
])(
  'with the tiny budget %j, the command exits with 5 and says what ran out, or rejects a limit that rounds to zero',
  (options, reason) => {
    const check = () => checkText('h', HARD, { model: 'cas-register', ...options })
    if (reason === undefined) expect(check).toThrow(WrongValue)
    else expect(check()).toMatchObject({ exitCode: 5, output: expect.stringContaining(reason) })
  },
)
