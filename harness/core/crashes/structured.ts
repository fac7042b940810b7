/** Reads the lines that a logger has marked as fatal or as a panic, and unpacks the reports inside a line of JSON. */
import { unlessThrown } from '../unless-thrown.ts'
import { fixedWords } from './fixed-words.ts'
import { goCalls, goFrames, goPanic } from './go.ts'
import { levelOf } from './level.ts'
import { type CrashReader, type CrashReport, fileName, findLine, LINES_BEFORE, type Lines } from './report.ts'

const LEVEL_KEYS = 'level|@level|lvl|levelname|log\\.level|severity|s'
const MESSAGE_KEYS = 'msg|message|@message|short_message'
/** Pino and Bunyan write a number, and MongoDB a letter. */
const FATAL = /^(fatal|d?panic|crit(ical)?|alert|emerg(ency)?|60|F)$/i
const PINO_ERROR = 50
/** GELF logs use syslog's levels, in which a lower number is more severe. */
const SYSLOG_ERROR = 3
const MONGODB_FATAL = /"s":"F"/
/** MongoDB logs several fatal lines when it dies. These come after the line that gives the reason, and are no further crashes. */
const MONGODB_SEQUEL = /\*\*\*aborting after |^Writing fatal message/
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
  const isFatalInGelf = Number(field) < SYSLOG_ERROR && line.includes('"short_message"')
  if (isFatalInGelf || FATAL.test(field ?? '')) return fieldOf(line, MESSAGE_KEYS) ?? line
  if (line.startsWith('{') || /^(trace|debug|info|warn|warning|error)$/i.test(field ?? '')) return undefined
  const plain = levelOf(line)
  // In PostgreSQL's style of `FATAL:`, the level ends one session, and only `PANIC:` ends the server.
  if (plain) return plain.level === 'fatal' && !/FATAL(:| ERROR:)/.test(line) ? plain.rest : undefined
  return /^[^a-z]*(?:\[(?:fatal|panic)\]|\t(?:fatal|panic)\t)(.*)/.exec(line)?.[1]
}

export const fatalLine: CrashReader = {
  opening:
    /[Ff]atal|FATAL|[Pp]anic|PANIC|FTL|CRIT|[:=] ?"?(?:[Cc]rit|alert|ALERT|emerg|EMERG)|"level": ?(?:60|[0-2]\b)|"s":"F"|^F\d{4}/,
  read(lines) {
    const line = lines(0) as string
    const message = fatalMessage(line)
    // The stack trace below such a line is the better report.
    if (message === undefined || findLine(lines, /^\s+at [^\s/].*\(|^Traceback /, 1, 2)) return undefined
    if (MONGODB_FATAL.test(line)) return ofMongodb(message, lines)
    const cause = fieldOf(line, 'error|err')
    const calls = (fieldOf(line, 'stacktrace') ?? '').split('\n').filter((each) => /^\S+$/.test(each))
    // A handler may recover from a logged panic, and log a second one without the original error. Only the first counts.
    if (calls.includes('runtime.gopanic') && followsFatalLine(lines)) return undefined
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

function followsFatalLine(lines: Lines): boolean {
  return HANDLER_LINES.some((distance) => fatalMessage(lines(-distance) ?? '') !== undefined)
}

/** MongoDB logs the same message for every failed invariant, so the crash is named after the line's attributes too. */
function ofMongodb(message: string, lines: Lines): CrashReport | undefined {
  if (MONGODB_SEQUEL.test(message.trim()) && findLine(lines, MONGODB_FATAL, -1, -LINES_BEFORE)) return undefined
  const line = lines(0) as string
  const [test, file, said = message] = ['expr|msgid', 'file', 'message'].map((keys) => fieldOf(line, keys))
  return {
    error: test === undefined ? fixedWords(said) : `${fixedWords(said)} ${test}`,
    frames: file === undefined ? [] : [fileName(file)],
    reason: fieldOf(line, 'error') ?? said,
    from: 0,
    to: 0,
  }
}

/** A server in Go may recover from a panic, and log it with its stack as an ordinary error. */
export const recoveredPanic: CrashReader = {
  opening: /\\n(?:runtime\.gopanic|panic\()/,
  read(lines) {
    const line = lines(0) as string
    const stack = (line.match(STRING) ?? []).find((literal) => recoveredPanic.opening.test(literal))
    // Deferred code may log an ordinary error during a panic, with the panic in its stack. So the rest of the line must mention a panic too.
    if (stack === undefined || !/panic|recover/i.test(line.replace(stack, '')) || followsFatalLine(lines))
      return undefined
    const message = fieldOf(line, 'panic|recover|recovered|error|err') ?? fieldOf(line, MESSAGE_KEYS) ?? ''
    return { ...goPanic(message, goCalls(unquoted(stack))), from: 0, to: 0 }
  },
}

/** A line of JSON or logfmt may have a whole report in one of its strings. */
export const PACKED_REPORT: RegExp = /\\n(?:\\t| +)at |\\n +File |\\ngoroutine |crasher:\\n/

/** Returns the level of a structured line, and then each line of those of its strings that have several. */
export function unpacked(line: string): readonly string[] {
  const given = fieldOf(line, LEVEL_KEYS) ?? ''
  const number = Number.parseInt(given, 10)
  const level = number > SYSLOG_ERROR && number < PINO_ERROR ? 'WARN' : given.toUpperCase()
  const strings = (line.match(STRING) ?? []).filter((literal) => literal.includes('\\n'))
  return [level, ...strings.flatMap((literal) => unquoted(literal).split('\n'))]
}
