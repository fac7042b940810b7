/** Extracts what an operation on a versioned register wrote or saw. harness/workloads/register-schema.ts defines the shapes. */
import { fieldsIn, type Json } from '../harness/core/json.ts'

type Version = readonly [revision: number, value: Json]

/** Returns the value that an invocation tries to write, or undefined if it writes nothing. */
export function writtenBy(f: string, invoked: Json): Json | undefined {
  if (f === 'write') return invoked
  return f === 'cas' && Array.isArray(invoked) ? (invoked[1] as Json) : undefined
}

/**
 * Returns the expected value of a compare-and-set, which it has seen if it was applied. Returns undefined for other
 * functions.
 */
export function replacedBy(f: string, invoked: Json): Json | undefined {
  return f === 'cas' && Array.isArray(invoked) ? (invoked[0] as Json) : undefined
}

/** Returns the revision that an ok write or an applied compare-and-set created. */
export function acknowledgedBy(f: string, completed: Json): number | undefined {
  if (f === 'write') return versionIn(completed)?.[0]
  const { applied, revision } = fieldsIn(completed)
  return f === 'cas' && applied === true && typeof revision === 'number' ? revision : undefined
}

/** Returns the version that an ok read or a refused compare-and-set saw. */
export function observedBy(f: string, completed: Json): Version | undefined {
  if (f === 'read') return versionIn(completed)
  const { applied, seen } = fieldsIn(completed)
  return f === 'cas' && applied === false ? versionIn(seen) : undefined
}

function versionIn(pair: Json | undefined): Version | undefined {
  return Array.isArray(pair) && pair.length === 2 && typeof pair[0] === 'number'
    ? (pair as unknown as Version)
    : undefined
}
