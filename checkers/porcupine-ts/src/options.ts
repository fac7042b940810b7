/**
 * Validates options. An option that is misspelt or belongs to another function would be silently ignored, so it is
 * rejected.
 */
import type { CheckOptions } from './result.ts'

const BUDGETS = ['steps', 'bytes', 'deadline'] as const satisfies readonly (keyof CheckOptions)[]
export const CHECK_OPTIONS = [
  ...BUDGETS,
  'signal',
  'clock',
  'decide',
] as const satisfies readonly (keyof CheckOptions)[]

/** Validates the options of a check. Throws TypeError for an unknown option, or a budget that is not a number. */
export function refuseWrongOptions(
  options: CheckOptions & { readonly stepsPerEvent?: number },
  valid: readonly string[] = CHECK_OPTIONS,
): void {
  refuseUnknownOptions(options, valid)
  for (const name of [...BUDGETS, 'stepsPerEvent'] as const) {
    const value: unknown = options[name]
    if (value === undefined || (typeof value === 'number' && !Number.isNaN(value))) continue
    if (name === 'deadline' && typeof value === 'number') continue // A NaN deadline gets a RangeError later.
    throw new TypeError(
      `option '${name}' must be a number; it is ${typeof value === 'number' ? value : JSON.stringify(value)}`,
    )
  }
}

/** Throws a TypeError for an unknown option, and suggests the nearest valid name. */
export function refuseUnknownOptions(options: object, valid: readonly string[]): void {
  for (const name in options) if (!valid.includes(name)) throw unknownOption(name, valid)
}

function unknownOption(name: string, options: readonly string[]): TypeError {
  const [nearest] = options
    .map((option) => ({ option, edits: editsBetween(name, option) }))
    .sort((a, b) => a.edits - b.edits)
  const isNear = nearest !== undefined && nearest.edits <= 2
  const guess = isNear ? ` Did you mean '${nearest.option}'?` : ''
  return new TypeError(`unknown option '${name}'.${guess} Valid: ${options.join(', ')}`)
}

/** Returns the Levenshtein distance, the number of letters to insert, remove or replace. */
function editsBetween(a: string, b: string): number {
  let row = Array.from({ length: b.length + 1 }, (_, j) => j)
  for (let i = 1; i <= a.length; i++) {
    const next = [i]
    for (let j = 1; j <= b.length; j++) {
      const replaced = (row[j - 1] ?? 0) + (a[i - 1] === b[j - 1] ? 0 : 1)
      next.push(Math.min(replaced, (row[j] ?? 0) + 1, (next[j - 1] ?? 0) + 1))
    }
    row = next
  }
  return row[b.length] ?? 0
}
