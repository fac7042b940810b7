/** Reads the CPU limit that a container already has. */
import type Docker from 'dockerode'

/** The kernel's default scheduling period, after which a CPU quota is refilled. */
export const PERIOD_US = 100_000

/**
 * A CPU limit as the engine stores it: either a quota per period or a number of CPUs. The engine refuses to update one
 * form while the other is set.
 */
export type CpuLimit = { readonly CpuPeriod: number; readonly CpuQuota: number } | { readonly NanoCpus: number }

/** Returns the container's CPU limit, or undefined if it has none. */
export function cpuLimitOf({ CpuPeriod, CpuQuota, NanoCpus }: Docker.HostConfig): CpuLimit | undefined {
  if (NanoCpus !== undefined && NanoCpus > 0) return { NanoCpus }
  if (CpuQuota === undefined || CpuQuota <= 0) return undefined
  return { CpuPeriod: CpuPeriod || PERIOD_US, CpuQuota }
}
