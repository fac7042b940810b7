/**
 * The values that histories carry are those of JSON. EDN's keywords and symbols become strings, and its sets and lists
 * become arrays.
 */
import type { Scalar } from './models/register.ts'

export type Value = Scalar | null | readonly Value[] | { readonly [name: string]: Value }

export function isScalar(value: Value | undefined): value is Scalar {
  return typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean'
}

/** Returns true for an object with named fields, and false for an array. */
export function isRecord(value: Value | undefined): value is { readonly [name: string]: Value } {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}

export function isEqual(a: Value, b: Value): boolean {
  return a === b || (typeof a === 'object' && typeof b === 'object' && JSON.stringify(a) === JSON.stringify(b))
}

/** Formats a value as JSON, cut to a length that fits in a message. */
export function excerpt(value: Value | undefined): string {
  const text = value === undefined ? 'nothing' : JSON.stringify(value)
  return text.length > 60 ? `${text.slice(0, 60)}...` : text
}
