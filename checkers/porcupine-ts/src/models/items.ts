/**
 * Encodes a sequence of scalars as one string with one item per line. The JavaScript engine compares and hashes such
 * states natively, and a slice shares memory with the state that it was cut from.
 */
import type { Scalar } from './register.ts'

/** Each item as JSON followed by a newline, which JSON text never contains. The empty sequence is ''. */
export type Items = string

export function item(value: Scalar): Items {
  return `${JSON.stringify(value)}\n`
}

/**
 * Encodes a list of values. A list that no state can hold, such as one with a nested array, gives a text that equals no
 * state.
 */
export function itemsOf(values: readonly unknown[]): Items {
  return values.map((value) => `${JSON.stringify(value)}\n`).join('')
}

/** Splits the string into the JSON texts of its items, in linear time. */
export function listOf(items: Items): readonly string[] {
  return items.split('\n').slice(0, -1)
}

/** Encodes the items in sorted order, which is the canonical form of an unordered state. */
export function sorted(items: readonly string[]): Items {
  return items
    .toSorted()
    .map((text) => `${text}\n`)
    .join('')
}

/** Returns the offset of the first of the sorted items that is not less than `text`. It bisects the string without splitting it. */
export function placeAmongSorted(items: Items, text: string): number {
  let low = 0
  let high = items.length
  while (low < high) {
    const end = items.indexOf('\n', (low + high) >>> 1)
    const start = items.lastIndexOf('\n', end - 1) + 1
    if (items.slice(start, end) < text) low = end + 1
    else high = start
  }
  return low
}

export function withoutFirst(items: Items): Items {
  return items.slice(items.indexOf('\n') + 1)
}

export function withoutLast(items: Items): Items {
  return items.slice(0, items.lastIndexOf('\n', items.length - 2) + 1)
}

export function endsWithItem(items: Items, last: Items): boolean {
  return items === last || items.endsWith(`\n${last}`)
}

export function describeItems(items: Items): string {
  return `[${listOf(items).join(', ')}]`
}
