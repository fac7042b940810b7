/** Describes CPU limits on nodes, as data that the runtimes share. */

/** The lowest limit, in percent of one CPU. With less, a server cannot even start in reasonable time. */
export const CPU_PERCENT_MIN = 1

/**
 * `squeeze` limits each node to `percent` of one CPU. It is idempotent and survives a restart of the process. If
 * several faults limit a node, the lowest limit applies. `restore` removes this fault's limit.
 */
export type CpuStep =
  | {
      readonly port: 'cpu'
      readonly do: 'squeeze'
      readonly fault: number
      readonly nodes: readonly string[]
      readonly percent: number
    }
  | { readonly port: 'cpu'; readonly do: 'restore'; readonly fault: number }

/** A check that each of these nodes is limited to `percent` of one CPU and uses no more than that. */
export type CpuCheck = { readonly port: 'cpu'; readonly nodes: readonly string[]; readonly percent: number }
