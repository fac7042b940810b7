/** What the readers of the runtimes have in common: the lines that they see, and the report that they return. */

/** A reader sees this many lines before and after the one at which it was called. Erlang prints a large argument over many lines. */
export const LINES_BEFORE = 30
export const LINES_AFTER = 2_000

/** Returns the line at this distance from the current one, or undefined if the log has none within reach. */
export type Lines = (offset: number) => string | undefined

export type CrashReport = {
  /** The kind of error, without the values that differ from one crash to the next: 'badarg' or 'NullPointerException'. */
  readonly error: string
  /** The functions on the stack, the innermost first. They have no line numbers, so that an edit elsewhere in a file changes no name. */
  readonly frames: readonly string[]
  /** The name of the process or thread, if the report has one. */
  readonly process?: string | undefined
  /**
   * The text that tells whether the error is an expected one, with ': ' between its parts. It is absent if this kind of error is a
   * programming error whatever its message says, as a nil pointer is.
   */
  readonly reason?: string | undefined
  /** The server caught an exception of its own or ended a process on purpose, and shows that it expected this. */
  readonly isHandled?: boolean
  /** The offsets of the report's first and last line. */
  readonly from: number
  readonly to: number
  /**
   * An Erlang process first logs a summary, and then a full report unless those are switched off. An application that cannot start may log
   * its stack before either.
   */
  readonly form?: 'start' | 'summary' | 'full'
}

export type CrashReader = {
  /** `read` is called at each line that matches. Every line of a log is tested, so the pattern must be fast, and has no flags. */
  readonly opening: RegExp
  /** Returns undefined if no report begins here. It must then have looked at few lines, or the time would grow faster than the log. */
  read(lines: Lines): CrashReport | undefined
}

/** Another thread, or the other one of stdout and stderr, may write this many lines in a row into the middle of a report. */
const FOREIGN_LINES = 3

/** Returns the lines from this offset on that belong to one report, and the offset of the last one. */
export function linesWhile(
  lines: Lines,
  from: number,
  belongs: (line: string) => boolean,
  ends?: Pick<RegExp, 'test'>,
): { readonly own: readonly string[]; readonly to: number } {
  const own: string[] = []
  let to = from - 1
  for (let at = from; at - to <= FOREIGN_LINES + 1; at++) {
    const line = lines(at)
    if (line === undefined || ends?.test(line)) break
    if (!belongs(line)) continue
    own.push(line)
    to = at
  }
  return { own, to }
}

/** Returns the offset of the first line that matches, on the way from one offset to another. */
export function findLine(lines: Lines, pattern: RegExp, from: number, to: number): number | undefined {
  const step = to < from ? -1 : 1
  for (let at = from; at !== to + step; at += step) if (pattern.test(lines(at) ?? '')) return at
  return undefined
}

/** The frames of a runtime's own library seldom tell where the mistake is, so they count only if there are no others. */
export function withoutLibrary(frames: readonly string[], library: RegExp): readonly string[] {
  const own = frames.filter((frame) => !library.test(frame))
  return own.length > 0 ? own : frames
}

export function anyOf(...patterns: readonly RegExp[]): RegExp {
  return new RegExp(patterns.map(({ source }) => source).join('|'))
}

/** Removes the folders from a path, because they differ between machines. */
export function fileName(path: string): string {
  return path.slice(path.lastIndexOf('/') + 1)
}
