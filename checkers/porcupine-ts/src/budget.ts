/** The budget options as the user typed them, such as `--steps 5000000`, `--memory 2GB` or `--time-limit 30s`. */
import type { CheckOptions } from './result.ts'

export type BudgetWords = {
  readonly steps?: string | undefined
  readonly memory?: string | undefined
  readonly timeLimit?: string | undefined
}

const UNITS = {
  steps: { '': 1, k: 1e3, m: 1e6, g: 1e9 },
  memory: { b: 1, kb: 2 ** 10, mb: 2 ** 20, gb: 2 ** 30, kib: 2 ** 10, mib: 2 ** 20, gib: 2 ** 30 },
  timeLimit: { ms: 1, s: 1e3, m: 60e3, min: 60e3, h: 3600e3 },
} as const satisfies { readonly [option in keyof BudgetWords]-?: { readonly [unit: string]: number } }

/** Describes an invalid budget option. It is returned instead of a budget. */
export type WrongBudget = {
  readonly option: 'steps' | 'memory' | 'time-limit'
  readonly got: string
  readonly examples: readonly string[]
}

export function budgetOf(words: BudgetWords): Pick<CheckOptions, 'steps' | 'bytes' | 'deadline'> | WrongBudget {
  const steps = amount(words.steps, UNITS.steps)
  if (steps === WRONG) return { option: 'steps', got: words.steps ?? '', examples: ['5000000', '50M'] }
  const bytes = amount(words.memory, UNITS.memory)
  if (bytes === WRONG) return { option: 'memory', got: words.memory ?? '', examples: ['512MB', '4GB'] }
  const deadline = amount(words.timeLimit, UNITS.timeLimit)
  if (deadline === WRONG) return { option: 'time-limit', got: words.timeLimit ?? '', examples: ['30s', '5m'] }
  return {
    ...(steps === undefined ? {} : { steps }),
    ...(bytes === undefined ? {} : { bytes }),
    ...(deadline === undefined ? {} : { deadline }),
  }
}

const WRONG = -1

/** Parses a positive number with its unit. Returns WRONG for any other text. */
function amount(word: string | undefined, units: { readonly [unit: string]: number }): number | undefined {
  if (word === undefined) return undefined
  const [, number, unit = ''] = /^(\d+(?:\.\d+)?)\s*([a-z]*)$/i.exec(word.trim()) ?? []
  const size = Object.hasOwn(units, unit.toLowerCase()) ? units[unit.toLowerCase()] : undefined
  if (number === undefined || size === undefined) return WRONG
  const total = Math.floor(Number(number) * size)
  return total > 0 && Number.isSafeInteger(total) ? total : WRONG
}
