/**
 * These are the defaults of `ordeal run`, which its help also shows. This file imports nothing, so that help appears
 * quickly.
 */
export const DEFAULTS = {
  system: 'raft-kv',
  workload: 'register',
  nemesis: 'kill,partition',
  nodes: 3,
  workersPerNode: 4,
  rate: 1_000,
  time: '60s',
  deadline: '2s',
} as const

/** The help texts for the resource limits of nodes in containers. The values are in harness/core/node-limits.ts. */
export const LIMITS_HELP = {
  memory: 'memory: 512m, 2g (default: as the system states, else no limit)',
  processes: 'number of processes and threads (default: 4096)',
  log: 'size of the server log: 512m, 2g; the run ends when it is reached (default: 1g)',
} as const
