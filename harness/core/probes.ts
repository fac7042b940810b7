/** A probe is an extra request that shows whether the store serves while the workload's clients are blocked or idle. */

/** The processes and the values of probes are numbered from here. No workload counts that far, and the numbers still fit 32 bits. */
export const FIRST_PROBE = 1_000_000_000

export function isProbe(process: number): boolean {
  return process >= FIRST_PROBE
}

/** Probes read this key, which nobody writes. A read of a probe's write would make the checker search among many unknown outcomes. */
export const EMPTY_KEY = 'probe-empty'

export function isProbeKey(key: string): boolean {
  return /^probe-(\d+|empty)$/.test(key)
}

/** Returns the key to which the probe with this number writes. `perKey` consecutive probes share a key. */
export function probeKey(number: number, perKey = 1): string {
  return `probe-${Math.floor((number - FIRST_PROBE) / perKey)}`
}
