/** Searches a record of a simulated disk, which is a JavaScript value and has no bytes. */
import type { FoundValue } from '../../core/found-value.ts'

type Value = FoundValue['value']

/** Returns those of `values` that occur anywhere in a record stored on a simulated disk, as a number or inside a string. */
export function valuesHeldBy(record: unknown, values: readonly Value[]): readonly Value[] {
  // A set visits what is added during its iteration, and visits shared parts only once.
  const parts = new Set([record])
  for (const part of parts) for (const inner of partsOf(part)) parts.add(inner)
  const texts = [...parts].filter((part) => typeof part === 'string')
  return values.filter((value) => parts.has(value) || texts.some((text) => text.includes(String(value))))
}

function partsOf(part: unknown): Iterable<unknown> {
  if (typeof part !== 'object' || part === null) return []
  if (Array.isArray(part)) return part
  // Collections keep their content in private fields.
  return 'entries' in part && typeof part.entries === 'function' ? part.entries() : Object.entries(part).flat()
}
