/** Provides type guards for the parts of a request's JSON value. */
import type { Json } from '../../../harness/core/json.ts'

export function isArray(value: Json | undefined): value is readonly Json[] {
  return Array.isArray(value)
}

/** Returns true for a value that a register or list can hold. */
export function isValue(value: Json | undefined): value is number {
  return Number.isSafeInteger(value)
}

/** Returns true for a valid revision, log index or fencing token. */
export function isIndex(value: Json | undefined): value is number {
  return Number.isSafeInteger(value) && (value as number) >= 0
}

/** Returns true for a valid name of a key, lock or owner. */
export function isText(value: Json | undefined): value is string {
  return typeof value === 'string' && value !== ''
}
