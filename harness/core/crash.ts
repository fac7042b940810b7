/** What a record says about the crash reports in the servers' logs. */

/** The code of the finding, with which the name of each crash begins. */
export const CRASH = 'crash'

/** A record lists at most this many different crashes, and only counts the reports of further ones. */
export const CRASHES_MAX = 100

/** The reasons for which a report is only counted, as a result words them after a number. */
export const EXPECTED = {
  io: 'of an I/O error',
  connection: 'of a lost connection',
  timeout: 'of a timeout',
  shutdown: 'of a shutdown',
  killed: 'of a process that a fault killed',
  exit: 'of an exit that a fault explains',
  handled: 'of an exception that the server handled',
  'beyond-promises': 'after a fault beyond the promises on the same node',
  ignored: 'that a pattern ignores',
} as const

export type ExpectedKind = keyof typeof EXPECTED

/** All reports with the same kind of error and the same top frames, or all lines that match one of the user's patterns. */
export type Crash = {
  /** This name is the same in every run, and `known` accepts the crash by it. */
  readonly name: string
  /** The kind of error, or the user's pattern. */
  readonly error: string
  /** The innermost functions on the stack. */
  readonly frames: readonly string[]
  readonly process?: string
  /** The number of reports in each node's log. */
  readonly counts: { readonly [node: string]: number }
  /** The earliest report. It has no time if its log has no exact timestamps, and a negative one if it came before the history began. */
  readonly first: {
    readonly node: string
    readonly timeNs?: number
    readonly lineNumber: number
    readonly lines: readonly string[]
  }
  /** For each node other than `first.node`, this is the time of its earliest report. A log without exact timestamps gives none. */
  readonly firstOnOthersNs?: { readonly [node: string]: number }
  /** The lines match a pattern with which the user's definition or compose file fails a run. */
  readonly isOfPattern?: true
  /** The crash is in a part of the server that ordeal calls only to observe or manage the cluster, so it fails nothing. */
  readonly isOfObservation?: true
}

export type Crashes = {
  /** The crashes in order of time. */
  readonly found: readonly Crash[]
  /** The number of reports that `found` had no room for. */
  readonly unlisted?: number
  readonly expected?: { readonly [kind in ExpectedKind]?: number }
}

export function isCrashName(name: string): boolean {
  return name.startsWith(`${CRASH}-`) && /-[\da-f]{6}$/.test(name)
}

/** Says what happened without saying when, such as 'cannot_extend in ra_range:extend'. */
export function whatCrashed({ error, frames: [top], isOfPattern }: Crash): string {
  if (isOfPattern) return `a line that matches ${error}`
  return top === undefined ? error : `${error} in ${top}`
}
