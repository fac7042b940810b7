/**
 * Names a workload's keys, and tracks which of them a run has used. Keys come into use in numerical order, so the set
 * can be stored cheaply as the highest number and a few gaps.
 */

export function keyName(number: number): string {
  return `k${number}`
}

/**
 * The numbers of the keys that a run has used: all from 0 to `highest` except `gaps`. The set is empty if `highest` is
 * -1. `gaps` stays shorter than the number of keys in use at once.
 */
export type TouchedKeys = { readonly highest: number; readonly gaps: readonly number[] }

export const NO_KEYS: TouchedKeys = { highest: -1, gaps: [] }

/** Returns the set of used keys with `key` added. A key that is not `k` followed by a number is ignored. */
export function touch(touched: TouchedKeys, key: string): TouchedKeys {
  const number = Number(key.slice(1))
  if (!Number.isInteger(number) || key !== keyName(number)) return touched
  if (number > touched.highest) {
    const opened = Array.from({ length: number - touched.highest - 1 }, (_, i) => touched.highest + 1 + i)
    return { highest: number, gaps: [...touched.gaps, ...opened] }
  }
  if (!touched.gaps.includes(number)) return touched
  return { ...touched, gaps: touched.gaps.filter((gap) => gap !== number) }
}

/** Returns the names of the used keys, in numerical order. */
export function touchedNames(touched: TouchedKeys): string[] {
  const numbers = Array.from({ length: touched.highest + 1 }, (_, number) => number)
  return numbers.filter((number) => !touched.gaps.includes(number)).map(keyName)
}
