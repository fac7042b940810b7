/** These are the defaults of `ordeal run`, which its help also shows. */
export const DEFAULTS = {
  system: 'raft-kv',
  workload: 'register',
  nemesis: 'kill,partition',
  nodes: 3,
  workersPerNode: 4,
  rate: 1_000,
  time: '60s',
  deadline: '2s',
  clientRecovery: '30s',
} as const

/** The default of `--recovery-time`: how long a system gets, after a fault, to work again as it did at first. */
export const RECOVERY_MS = 60_000

/** Returns how much longer than its `--time` a real run may go on, so that each requested fault comes. */
export function overtimeMs(timeMs: number): number {
  return Math.max(timeMs, 180_000)
}
