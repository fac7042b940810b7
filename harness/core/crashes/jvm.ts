/** Reads the stack traces of the JVM, and the report that it prints when it dies itself. */
import { levelOf } from './level.ts'
import { anyOf, type CrashReader, findLine, LINES_BEFORE, type Lines, linesWhile, withoutLibrary } from './report.ts'

/** A frame may begin with its class loader and its module. Unlike in Node, no space precedes the file. */
const FRAME = /^\s+at (?:[\w.@-]*\/){0,2}([\w$]+\.[^\s(]+)\(/
const MORE_FRAMES = /^\s+\.\.\. \d+ (more|common frames omitted)/
/** An exception that came while another was thrown is indented, and so are its causes. */
const CAUSE = /^\s*(?:Caused by|Suppressed): ([\w$.]+)(?:: (.*))?/
const UNCAUGHT = /^Exception in thread "(.*)" ([\w$.]+)(?:: (.*))?/
/** Some layouts print an exception on the line of its log message. */
const EXCEPTION =
  /(?:^((?:[a-z]\w*\.)+[A-Z][\w$]*)|(?:^|\s)((?:[a-z]\w*\.)*[A-Z][\w$]*(?:Exception|Error)))(?:: (.*)|$)/
/** The next exception may follow within a few lines, and its frames must not count for this one. */
const NEXT = { test: (line: string): boolean => !CAUSE.test(line) && (UNCAUGHT.test(line) || EXCEPTION.test(line)) }
const LIBRARY = /^(java|javax|jdk|sun|scala|kotlin)\./
/** The language and its collections throw these only at a programming error. */
const MISTAKES = anyOf(
  /^(java\.lang|scala|kotlin)\.(?!Internal)\w+Error$|^kotlin\.Uninitialized/,
  /^java\.lang\.(NullPointer|\w*IndexOutOfBounds|ClassCast|Arithmetic|NegativeArraySize|ArrayStore)Exception$/,
  /^java\.(util\.(ConcurrentModification|NoSuchElement)|nio\.Buffer(Under|Over)flow)Exception$/,
)
/** These mostly mean a programming error, but their message may name a lost connection or a shutdown. */
const LIKELY_MISTAKES = /^java\.lang\.((Runtime|Illegal\w+|UnsupportedOperation|NumberFormat)Exception|InternalError)$/
/** These exceptions can come from a file or from a socket, so the top frames of the stack decide which it was. */
const OF_ANY_STREAM = /^java\.io\.(IO|EOF)Exception$/
const STREAM_FRAMES = 8
const OF_SOCKET = /socket|\.net\.|network|netty|cnxn|connection|http|rpc/i
const OF_FILE = /File|Log(?!g|in)|Segment|Snap|Wal|WAL|Journal|Disk|Stor|Index|Checkpoint|[Rr]ecover|[Rr]eplay|\.load/
/** The log message above an exception may have this many lines. */
const MESSAGE_LINES = 3

type Thrown = {
  readonly type: string
  readonly message: string
  readonly frames: string[]
  readonly isSuppressed?: boolean
}

export const jvm: CrashReader = {
  opening: /^\s+at [^\s(]+\(/,
  read(lines) {
    if (FRAME.test(lines(-1) ?? '') || !FRAME.test(lines(0) as string)) return undefined
    const head = headOf(lines)
    if (head === undefined) return undefined
    const { own, to } = linesWhile(
      lines,
      0,
      (line) => [FRAME, MORE_FRAMES, CAUSE].some((each) => each.test(line)),
      NEXT,
    )
    const chain = chainOf(head.thrown, own)
    const root = (chain.findLast(({ type }) => MISTAKES.test(type)) ??
      chain.findLast(({ isSuppressed }) => !isSuppressed)) as Thrown
    const isMistake = MISTAKES.test(root.type)
    // Servers throw and catch their own exceptions all the time. They log those below the level of errors, or make them without a stack.
    const isHandled = head.process === undefined && (isBelowError(lines, head.from) || CAUSE.test(own.at(-1) ?? ''))
    return {
      error: root.type.slice(root.type.lastIndexOf('.') + 1),
      frames: withoutLibrary(root.frames, LIBRARY).map((frame) => frame.split('.').slice(-2).join('.')),
      process: head.process,
      reason: isMistake ? undefined : reasonOf(chain, root),
      isHandled: isHandled && !isMistake && !LIKELY_MISTAKES.test(root.type),
      from: head.process === undefined && levelOf(lines(head.from - 1) ?? '') ? head.from - 1 : head.from,
      to,
    }
  },
}

function reasonOf(chain: readonly Thrown[], root: Thrown): string {
  const said = chain.filter(({ isSuppressed }) => !isSuppressed).flatMap(({ type, message }) => [type, message])
  return [...said, ...(isOfSocket(root) ? ['on a socket'] : [])].join(': ')
}

/** The innermost frame that names a socket or a file decides. Without one, an EOFException with no message counts as a closed socket. */
function isOfSocket({ type, message, frames }: Thrown): boolean {
  if (!OF_ANY_STREAM.test(type)) return false
  const telling = frames.slice(0, STREAM_FRAMES).find((frame) => OF_SOCKET.test(frame) || OF_FILE.test(frame))
  return telling === undefined ? type.includes('EOF') && message === '' : OF_SOCKET.test(telling)
}

/** Finds the exception above the first frame. Its message may have several lines. */
function headOf(
  lines: Lines,
): { readonly from: number; readonly thrown: Thrown; readonly process?: string } | undefined {
  for (let from = -1; from > -LINES_BEFORE; from--) {
    const line = lines(from) ?? ''
    // A dump of all threads has frames too.
    if (FRAME.test(line) || /^\s+(- \w+ |java\.lang\.Thread\.State)/.test(line)) return undefined
    const [, process, uncaught, said = ''] = UNCAUGHT.exec(line) ?? []
    if (process !== undefined && uncaught)
      return { from, process, thrown: { type: uncaught, message: said, frames: [] } }
    const [, first, later, message = ''] = EXCEPTION.exec(line) ?? []
    const type = first ?? later
    if (type !== undefined) return { from, thrown: { type, message, frames: [] } }
  }
  return undefined
}

/** Returns the exception and its causes, with the root cause last. */
function chainOf(first: Thrown, lines: readonly string[]): readonly Thrown[] {
  const chain = [first]
  for (const line of lines) {
    const [, type, message = ''] = CAUSE.exec(line) ?? []
    if (type !== undefined) chain.push({ type, message, frames: [], isSuppressed: /^\s/.test(line) })
    const frame = FRAME.exec(line)?.[1]
    // The compiler and the JVM number lambdas and proxies as they come across them.
    if (frame !== undefined) chain.at(-1)?.frames.push(frame.replace(/\$\d+|\/0x[\da-f]+/g, ''))
  }
  return chain
}

function isBelowError(lines: Lines, from: number): boolean {
  const above = Array.from({ length: MESSAGE_LINES + 1 }, (_, i) => levelOf(lines(from - i) ?? '')?.level)
  return above.find((level) => level !== undefined) === 'lower'
}

export const jvmItself: CrashReader = {
  opening:
    /A fatal error has been detected by the Java|^(?:Terminating due to |Exception: |Exception in thread .*)?java\.lang\.OutOfMemoryError/,
  read(lines) {
    // A JVM without memory may be unable to print a stack.
    if (/OutOfMemoryError/.test(lines(0) as string))
      return FRAME.test(lines(1) ?? '') ? undefined : { error: 'OutOfMemoryError', frames: [], from: 0, to: 0 }
    const { own, to } = linesWhile(lines, 1, (line) => line.startsWith('#'), /A fatal error/)
    const heading = findLine(lines, /^# Problematic frame/, 0, to)
    const frame = heading && /\]\s+([\w:.]+)|\[([^+\]]+)|\s([\w$]+\.[\w$.]+)\(/.exec(lines(heading + 1) ?? '')
    const error = /SIG[A-Z]+|Internal Error/.exec(own.join('\n'))?.[0] ?? 'a fatal error of the JVM'
    return { error, frames: frame ? frame.slice(1).filter(Boolean) : [], reason: error, from: 0, to }
  },
}
