/** Reads the panics and fatal errors of Go, and the reports of its race detector. */
import { fixedWords } from './fixed-words.ts'
import {
  type CrashReader,
  type CrashReport,
  findLine,
  LINES_BEFORE,
  type Lines,
  linesWhile,
  withoutLibrary,
} from './report.ts'

const ENDS_PROCESS = /^(?:panic|fatal error): (.*)|^(SIG(?:SEGV|BUS|FPE|ILL|ABRT)): /
const GOROUTINE = /^(goroutine \d+ .*\]|runtime stack):$/
const CALL = /^\s*([^\s(]+(?:\(\*?[^\s()]+\)[^\s(]*)?)\(.*\)$/
const PLACE = /^\s+\S+\.(go|s):\d+/
const LOGGER = /^(go\.uber\.org\/zap|github\.com\/(sirupsen\/logrus|rs\/zerolog))/
const LIBRARY =
  /^(panic$|(runtime|internal|log|sync|reflect|testing)[./]|go\.uber\.org\/zap|.*\/(logrus|zerolog|klog)\b|.*\.(Panic|Fatal)(f|ln)?$)/
const LOGGED_PANIC = /"(panic|critical)"|level=panic|\tPANIC\t/
/** The runtime itself panics with these messages. */
const MISTAKES = /runtime error: |interface conversion: |(of|on) (closed|nil) channel|in nil map|^sync: /
/** The stack follows within this many lines, since a message may have several. */
const MESSAGE_LINES = 20

export const go: CrashReader = {
  opening: /^(?:fatal error|SIG[A-Z]+): |[Pp]anic|PANIC/,
  read(lines) {
    const first = lines(0) as string
    // If a handler of a panic panics too, Go prints the second panic indented below the first. Only the first is the cause.
    if (first.startsWith('\tpanic: ') && /^\t?panic: /.test(lines(-1) ?? '')) return undefined
    const [whole, said, signal] = ENDS_PROCESS.exec(first) ?? []
    const goroutine = findLine(lines, GOROUTINE, 1, whole === undefined ? 2 : MESSAGE_LINES)
    if (goroutine === undefined && !/^(panic|fatal error): /.test(first)) return undefined
    const { calls, to } = goroutine === undefined ? { calls: [], to: 0 } : stackAt(lines, goroutine + 1)
    // A server that recovers from a panic words that as it likes. Only the stack proves that there was one.
    if (whole === undefined && !calls.includes('panic')) return undefined
    // A logger first writes a line that has the error too, and then panics.
    if (calls.some((call) => LOGGER.test(call)) && followsLoggedPanic(lines)) return undefined
    const message = (said ?? signal ?? first.slice(first.search(/panic/i)).replace(/^.*?: /, '')).replace(
      / \[recovered.*/,
      '',
    )
    const panic = goPanic(message, calls)
    const reason = whole === undefined || first.startsWith('panic') ? panic.reason : undefined
    return { ...panic, reason: /^\[signal SIGBUS/.test(lines(1) ?? '') ? 'SIGBUS' : reason, from: 0, to }
  },
}

/** Names a panic after its message and stack. The frames above the last `panic` call belong to deferred handlers, so they are left out. */
export function goPanic(message: string, calls: readonly string[]): Pick<CrashReport, 'error' | 'frames' | 'reason'> {
  const kind = /runtime error: (.*)/.exec(message)?.[1] ?? (message.split(': ')[0] as string)
  return {
    error: fixedWords(kind.replace('invalid memory address or ', '')),
    frames: goFrames(calls.slice(calls.lastIndexOf('panic') + 1)),
    reason: MISTAKES.test(message) ? undefined : message,
  }
}

/** Returns the function names in a stack trace. Go's runtime prints them with their arguments, and the logger zap prints them without. */
export function goCalls(stack: string): readonly string[] {
  const calls = stack.split('\n').flatMap((line) => CALL.exec(line)?.[1] ?? /^\S+$/.exec(line)?.[0] ?? [])
  return calls.map((call) => (call === 'runtime.gopanic' ? 'panic' : call))
}

/** The logged panic of the server's previous life has its own stack between it and this one. */
function followsLoggedPanic(lines: Lines): boolean {
  const logged = findLine(lines, LOGGED_PANIC, -1, -LINES_BEFORE)
  return logged !== undefined && findLine(lines, /^panic: /, -1, logged) === undefined
}

function stackAt(lines: Lines, from: number): { readonly calls: readonly string[]; readonly to: number } {
  const { own, to } = linesWhile(lines, from, (line) => CALL.test(line) || PLACE.test(line), /^$|^goroutine |^panic: /)
  return { calls: own.flatMap((line) => CALL.exec(line)?.[1] ?? []), to }
}

/** Leaves out the runtime and the loggers, the paths of packages, and the numbers of closures. */
export function goFrames(calls: readonly string[]): readonly string[] {
  return withoutLibrary(calls, LIBRARY).map((call) => call.replace(/^.*\/|\.(func|gowrap)\d[\d.]*|[(*)]/g, ''))
}

export const goRace: CrashReader = {
  opening: /^WARNING: DATA RACE$/,
  read(lines) {
    const first = stackAt(lines, 2)
    const previous = findLine(lines, /^Previous /, first.to + 1, first.to + 4)
    const second = previous === undefined ? first : stackAt(lines, previous + 1)
    // Either access may come first, so the two are sorted.
    const frames = [first, second].flatMap(({ calls }) => goFrames(calls).slice(0, 1)).sort()
    return { error: 'data race', frames, from: 0, to: second.to }
  },
}
