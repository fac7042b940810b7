/**
 * Returns the promise's value, or `otherwise` if the promise has not settled within `timeMs`.
 *
 * @example
 * const answer = await within(1_000, request, 'no answer')
 */
export function within<Value, Other>(
  timeMs: number,
  promise: Value,
  otherwise: Other,
): Promise<Awaited<Value | Other>> {
  const late = Promise.withResolvers<Other>()
  const timer = setTimeout(() => late.resolve(otherwise), Math.max(0, timeMs))
  return Promise.race([promise, late.promise]).finally(() => clearTimeout(timer))
}
