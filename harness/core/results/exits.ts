/** The reasons for which a server may exit by itself without keeping its run from passing, as reports word them. */
export const EXCUSES = {
  disk: 'after a fault of its disk',
  data: 'after damage to its data',
  clock: 'after a fault of its monotonic clock',
  membership: 'after a change of its membership',
  partition: 'after a partition or a pause, which the system allows',
  command: 'after a command that ordeal ran on its node',
  application: 'as an application with a restart policy',
  starting: 'while starting, with a restart policy',
  bystander: 'as a service that the servers do not need',
} as const

export type Excuse = keyof typeof EXCUSES

/** An exit that no kill, stop or upgrade caused. Without an excuse, it is a finding. */
export type ExitRecord = {
  readonly node: string
  readonly timeNs: number
  readonly excuse?: Excuse
  /** The time at which the server was started again, if it was. */
  readonly restartNs?: number
  /** The server was found dead at `timeNs`, and may have exited long before. */
  readonly isFoundLate?: true
}

/** A real server may still be shutting down when its disk or network works again, so a fault explains an exit for this much longer. */
export const AFTERMATH_NS = 30e9

/** The name of the result with the findings on exits, restarts and replicas. */
export const SERVERS = 'servers'
