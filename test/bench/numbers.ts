/** Arithmetic and timing that the benchmarks and the acceptance cases share. */

/** Returns the middle value, or the mean of the two middle values. The median of an empty list is NaN. */
export function median(values) {
  const sorted = values.toSorted((a, b) => a - b)
  const middle = sorted.length >> 1
  return sorted.length % 2 === 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2
}

export function sum(values) {
  return values.reduce((total, value) => total + value, 0)
}

export function rounded(value, decimals) {
  return Number(value.toFixed(decimals))
}

/** Returns how many milliseconds the action took. */
export async function elapsedMs(action) {
  const started = performance.now()
  await action()
  return performance.now() - started
}

/** Returns the peak resident memory of this process so far, in MiB. */
export function peakMb() {
  return Math.round(process.resourceUsage().maxRSS / 1024)
}
