/**
 * What `ordeal run` does unless told otherwise; its help is made from these too.
 * Imports nothing, so that help is quick.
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

/** Help for the limits of nodes in containers; harness/core/node-limits.ts has the values. */
export const LIMITS_HELP = {
  memory: 'memory: 512m, 2g (default: as the system states, else no limit)',
  processes: 'number of processes and threads (default: 4096)',
  log: 'size of the server log: 512m, 2g; the run ends when it is reached (default: 1g)',
} as const
