/** Rejects options that a check would ignore or misread. */
import { isScalar, shown } from './history.ts'
import { allowsRealTime, LEVELS, type Level } from './levels.ts'

type Rule = readonly [expected: string, holds: (value: unknown) => boolean]

const SWITCH: Rule = ['true or false', (value) => typeof value === 'boolean']
const AMOUNT: Rule = ['a number from 0', (value) => typeof value === 'number' && value >= 0]

const OF_HISTORY = {
  steps: AMOUNT,
  bytes: AMOUNT,
  signal: ['an AbortSignal', (value) => 'aborted' in Object(value)],
  initial: ['a value, or an object with a value for each key', isInitial],
} satisfies Record<string, Rule>

const OF_GUARANTEE = {
  level: [`one of ${LEVELS.join(', ')}`, (value) => LEVELS.includes(value as Level)],
  sessionOrder: SWITCH,
  realTime: SWITCH,
} satisfies Record<string, Rule>

/** Throws a RangeError for an unknown option or an invalid value. */
export function assertOptions(options: { readonly [name: string]: unknown }, namesGuarantee: boolean): void {
  const rules = new Map<string, Rule>(Object.entries({ ...(namesGuarantee ? OF_GUARANTEE : {}), ...OF_HISTORY }))
  const unknown = Object.keys(options ?? {}).find((name) => !rules.has(name))
  if (unknown !== undefined)
    throw new RangeError(`unknown option '${unknown}'. Valid options: ${[...rules.keys()].join(', ')}`)
  for (const [name, [expected, holds]] of rules) {
    const value = options?.[name]
    if ((value !== undefined || name === 'level') && !holds(value))
      throw new RangeError(`${name} must be ${expected}; it is ${shown(value)}`)
  }
  if (options['realTime'] === true && !allowsRealTime(options['level'] as Level))
    throw new RangeError(`real-time order is defined for ${LEVELS.filter(allowsRealTime).join(', ')}`)
}

function isInitial(value: unknown): boolean {
  return (
    isScalar(value) ||
    (Object.prototype.toString.call(value) === '[object Object]' && Object.values(value as object).every(isScalar))
  )
}
