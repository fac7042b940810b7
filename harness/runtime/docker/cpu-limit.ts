/** Reads the CPU limit that a container already has. */
import type Docker from 'dockerode'

/** The kernel's default: a quota is given out anew so often. */
export const PERIOD_US = 100_000

/**
 * As the engine holds it: a container has either a quota for each period, or a number of processors. The engine refuses to
 * update one while the other is set.
 */
export type CpuLimit = { readonly CpuPeriod: number; readonly CpuQuota: number } | { readonly NanoCpus: number }

/** Undefined where it has no limit. */
export function cpuLimitOf({ CpuPeriod, CpuQuota, NanoCpus }: Docker.HostConfig): CpuLimit | undefined {
  if (NanoCpus !== undefined && NanoCpus > 0) return { NanoCpus }
  if (CpuQuota === undefined || CpuQuota <= 0) return undefined
  return { CpuPeriod: CpuPeriod || PERIOD_US, CpuQuota }
}
