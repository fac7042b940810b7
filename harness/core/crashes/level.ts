/** Finds the level of a log line in plain text. */

export type LogLevel = 'fatal' | 'error' | 'lower'

/** A level stands near the start of its line. A later one is a word of the message. */
const REACH = 160
const LEVEL =
  /(?<![\w.=-])(?:(FATAL|PANIC|CRITICAL|FTL)|(ERROR|SEVERE|ERR)|TRACE|DEBUG|FINE|INFO|NOTICE|LOG|WARN|WARNING|DBG|INF|WRN|debug|info|warn)(?![\w.=-])/

/** Returns the level, and the rest of the line. */
export function levelOf(line: string): { readonly level: LogLevel; readonly rest: string } | undefined {
  const found = LEVEL.exec(line.slice(0, REACH))
  if (found === null) return undefined
  const [word, fatal, error] = found
  return { level: fatal ? 'fatal' : error ? 'error' : 'lower', rest: line.slice(found.index + word.length) }
}
