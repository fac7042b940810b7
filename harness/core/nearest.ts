/** Suggests corrections for names that a user mistyped. */
import { UsageError } from './errors.ts'

/** Returns the Levenshtein distance, in O(length of a x length of b). */
export function editDistance(a: string, b: string): number {
  let previous = Array.from({ length: b.length + 1 }, (_, j) => j)
  for (let i = 1; i <= a.length; i++) {
    const current = [i]
    for (let j = 1; j <= b.length; j++) {
      const substituted = (previous[j - 1] ?? 0) + (a[i - 1] === b[j - 1] ? 0 : 1)
      current.push(Math.min(substituted, (previous[j] ?? 0) + 1, (current[j - 1] ?? 0) + 1))
    }
    previous = current
  }
  return previous[b.length] ?? 0
}

/** Returns true if `got` is `name` with two neighbouring letters swapped, which is the most common typo. */
function isSwapped(got: string, name: string): boolean {
  const at = [...name].findIndex((letter, i) => letter !== got[i])
  return at >= 0 && got === `${name.slice(0, at)}${name[at + 1] ?? ''}${name[at]}${name.slice(at + 2)}`
}

/**
 * Returns the valid name that is closest to `got`, provided that they differ in at most one letter or a third of the
 * letters.
 */
export function nearestName(got: string, valid: readonly string[]): string | undefined {
  const ranked = valid
    .map((name) => ({ name, distance: isSwapped(got, name) ? 1 : editDistance(got, name) }))
    .sort((a, b) => a.distance - b.distance)
  const best = ranked[0]
  return best !== undefined && best.distance <= Math.max(1, Math.floor(best.name.length / 3)) ? best.name : undefined
}

/**
 * Returns the error for an unknown name, as in `unknownName('UNKNOWN_NEMESIS', 'nemesis', 'partiton', [...])`. The
 * error's facts are `got`, `legal` and `nearest`.
 */
export function unknownName(code: string, what: string, got: string, valid: readonly string[]): UsageError {
  const nearest = nearestName(got, valid)
  const hint = `${nearest === undefined ? '' : `Did you mean '${nearest}'? `}Valid values: ${valid.join(', ') || 'none'}`
  return new UsageError(code, `unknown ${what} '${got}'`, {
    hint,
    facts: { got, legal: valid, nearest: nearest ?? null },
  })
}

/**
 * Throws UsageError UNKNOWN_OPTION for an unknown option, since a misspelt option would otherwise be ignored. `options`
 * lists all names, and the compiler checks the list against the type: `refuseUnknown('scenario()', given, { system: 1,
 * ... })`.
 */
export function refuseUnknown<Options extends object>(
  where: string,
  given: Options,
  options: { readonly [name in keyof Options]-?: 1 },
): void {
  for (const name in given)
    if (!Object.hasOwn(options, name))
      throw unknownName('UNKNOWN_OPTION', `option of ${where}:`, name, Object.keys(options))
}
