/** Any value that survives a trip through a JSON file unchanged. */
export type Json = null | boolean | number | string | readonly Json[] | { readonly [name: string]: Json }

/** Returns true for an object that is neither null nor a list. */
export function hasFields(value: unknown): value is { readonly [name: string]: unknown } {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}

/** Returns the fields of an object. Any other value has none. */
export function fieldsIn(value: unknown): { readonly [name: string]: Json } {
  return hasFields(value) ? (value as { readonly [name: string]: Json }) : {}
}

export function isNatural(value: unknown): value is number {
  return typeof value === 'number' && Number.isSafeInteger(value) && value >= 0
}
