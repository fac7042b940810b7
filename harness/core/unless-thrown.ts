/** Returns the result of `work`, or `otherwise` if it throws. Use it only where the reason for the error does not matter. */
export function unlessThrown<Value, Other>(work: () => Value, otherwise: Other): Value | Other {
  try {
    return work()
  } catch {
    return otherwise
  }
}
