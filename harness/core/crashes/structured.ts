/** Reads the lines that a logger has marked as fatal or as a panic, and unpacks the reports inside a line of JSON. */
import { unlessThrown } from '../unless-thrown.ts'
import { goFrames } from './go.ts'
import { levelOf } from './level.ts'
import { type CrashReader, fileName, findLine, fixedWords } from './report.ts'

const LEVEL_KEYS = 'level|@level|lvl|levelname|log\\.level|severity|s'
const MESSAGE_KEYS = 'msg|message|@message'
/** Pino and Bunyan write a number, and MongoDB a letter. */
const FATAL = /^(fatal|d?panic|60|F)$/i
const PINO_ERROR = 50
/** Other goroutines may log a few lines between a panic and its handler. */
const HANDLER_LINES = [1, 2, 3, 4, 5]
const GLOG = /^F\d{4,8} [\d:.]+ +\d+ (\S+):\d+\]? (.*)/
/** The last string of a line that was cut short has no end. */
const STRING = /"(?:[^"\\]|\\.)*"?/g

/** Returns the value of the first of these keys, in JSON or in logfmt. It also works on a line that was cut short. */
export function fieldOf(line: string, keys: string): string | undefined {
  const pattern = new RegExp(
    `(?:[{,]\\s*"(?:${keys})"\\s*:\\s*|(?:^|\\s)(?:${keys})=)("(?:[^"\\\\]|\\\\.)*"|[^\\s,{}"]+)`,
  )
  const value = pattern.exec(line)?.[1]
  return value?.startsWith('"') ? unquoted(value) : value
}

function unquoted(literal: string): string {
  const whole = /[^\\]"$/.test(literal) ? literal : `${literal.replace(/\\(u\w{0,3})?$/, '')}"`
  return unlessThrown(() => JSON.parse(whole), literal.slice(1, -1))
}

/** Returns the message of a fatal line, or undefined if the line has another level. */
function fatalMessage(line: string): string | undefined {
  const glog = GLOG.exec(line)?.[2]
  if (glog !== undefined) return glog
  const field = fieldOf(line, LEVEL_KEYS)
  if (FATAL.test(field ?? '')) return fieldOf(line, MESSAGE_KEYS) ?? line
  if (line.startsWith('{') || /^(trace|debug|info|warn|warning|error)$/i.test(field ?? '')) return undefined
  const plain = levelOf(line)
  // In PostgreSQL's style of `FATAL:`, the level ends one session, and only `PANIC:` ends the server.
  if (plain) return plain.level === 'fatal' && !/FATAL(:| ERROR:)/.test(line) ? plain.rest : undefined
  return /^[^a-z]*(?:\[(?:fatal|panic)\]|\t(?:fatal|panic)\t)(.*)/.exec(line)?.[1]
}

export const fatalLine: CrashReader = {
  opening: /[Ff]atal|FATAL|[Pp]anic|PANIC|FTL|"level":60|"s":"F"|^F\d{4}/,
  read(lines) {
    const line = lines(0) as string
    const message = fatalMessage(line)
    // The stack trace below such a line is the better report.
    if (message === undefined || findLine(lines, /^\s+at [^\s/].*\(|^Traceback /, 1, 2)) return undefined
    const cause = fieldOf(line, 'error|err')
    const calls = (fieldOf(line, 'stacktrace') ?? '').split('\n').filter((each) => /^\S+$/.test(each))
    // A handler may recover from a logged panic, and log a second one without the original error. Only the first counts.
    const isFatalBefore = (distance: number) => fatalMessage(lines(-distance) ?? '') !== undefined
    if (calls.includes('runtime.gopanic') && HANDLER_LINES.some(isFatalBefore)) return undefined
    const caller = GLOG.exec(line)?.[1] ?? fieldOf(line, 'caller')?.replace(/:\d+$/, '')
    return {
      error: fixedWords(message.replace(/^[\s:\]|-]+/, '').replace(/\t\{.*/, '')),
      frames: calls.length > 0 ? goFrames(calls) : caller === undefined ? [] : [fileName(caller)],
      reason: /^Check failed|runtime error: /.test(cause ?? message) ? undefined : (cause ?? message),
      from: 0,
      to: 0,
    }
  },
}

/** A line of JSON or logfmt may have a whole report in one of its strings. */
export const PACKED_REPORT: RegExp = /\\n(?:\\t| +)at |\\n +File |\\ngoroutine |crasher:\\n/

/** Returns the level of a structured line, and then each line of those of its strings that have several. */
export function unpacked(line: string): readonly string[] {
  const given = fieldOf(line, LEVEL_KEYS) ?? ''
  const level = Number.parseInt(given, 10) < PINO_ERROR ? 'WARN' : given.toUpperCase()
  const strings = (line.match(STRING) ?? []).filter((literal) => literal.includes('\\n'))
  return [level, ...strings.flatMap((literal) => unquoted(literal).split('\n'))]
}
