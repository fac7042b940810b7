/** Reads what C and C++ print before they abort: failed assertions, the reports of sanitizers, and those of the C and C++ libraries. */
import { fixedWords } from './fixed-words.ts'
import { anyOf, type CrashReader, type CrashReport, fileName, findLine, linesWhile, withoutLibrary } from './report.ts'

/** glibc and libstdc++ put the place before the test, and musl puts it after the test. */
const GLIBC = /^(.*?): Assertion [`'](.*)' failed\.$/
const MUSL = /^Assertion failed: (.*) \(([^\s:]+): (.*): \d+\)$/
const INSIDE_GLIBC = /^Fatal glibc error: ([^\s:]+):\d+ \((\w+)\): assertion failed: (.*)/
/** Many servers have an assertion of their own. These words begin what it prints. */
const OWN_ASSERTION = /(?:Assert failure|ASSERTION FAILED|TRAP: [Ff]ailed ?Assert(?:ion)?)\b[:\s=]*(.*)/
/** The patterns would take long on a line that is much longer than any assertion. */
const ASSERTION_LENGTH = 1_000

export const assertion: CrashReader = {
  opening:
    /Assertion (?:[`']|failed: )|Assert failure: |ASSERTION FAILED ==|TRAP: [Ff]ailed ?Assert|^Fatal glibc error: /,
  read(lines) {
    const line = (lines(0) as string).slice(-ASSERTION_LENGTH)
    const found = (test: string, frames: readonly string[], to = 0): CrashReport => ({
      error: `assertion ${test}`,
      frames,
      from: 0,
      to,
    })
    const [, place, test] = GLIBC.exec(line) ?? []
    const [, file, name] = /([^\s:]+):\d+: (.*)/.exec(place ?? '') ?? []
    if (test && file && name) return found(test, [`${plainFunction(name)} of ${fileName(file)}`])
    const [, muslTest, muslFile, muslName] = MUSL.exec(line) ?? []
    if (muslTest && muslFile && muslName)
      return found(muslTest, [`${plainFunction(muslName)} of ${fileName(muslFile)}`])
    const [, ownFile, ownName, ownTest] = INSIDE_GLIBC.exec(line) ?? []
    if (ownTest) return found(ownTest, [`${ownName} of ${fileName(ownFile as string)}`])
    const said = OWN_ASSERTION.exec(lines(0) as string)?.[1]
    if (said === undefined) return undefined
    const text = (said || (lines(1) ?? '')).slice(0, ASSERTION_LENGTH)
    const source = /[\w-]+\.(?:c|cc|cpp|h|hh|hpp)\b/.exec(text)?.[0]
    return found(
      /(["'])(.+?)\1/.exec(text)?.[2] ?? fixedWords(text),
      source === undefined ? [] : [source],
      said ? 0 : 1,
    )
  },
}

/** Removes the types of a function's result and parameters. */
function plainFunction(signature: string): string {
  const [beforeParameters = ''] = signature.replaceAll('(anonymous namespace)::', '').split(/[(<]/)
  return beforeParameters
    .trim()
    .split(/[\s*&]/)
    .at(-1) as string
}

const SANITIZER = /(?:ERROR|WARNING): \w+Sanitizer: (?:attempting )?(.*?)(?: on | \(|:|$)/
const UNDEFINED_BEHAVIOUR = /^(\S+\.(?:c|cc|cpp|cxx|h|hh|hpp):\d+):\d+: runtime error: ([^:]*)/
/** The function is followed by its file, or else by its library. A frame without symbols has only the library. */
const FRAME = /^\s+#\d+ (?:0x[\da-f]+ ?)?(?:in )?(.*?)(?: \S+\.\w+:\d| \(\S+\+0x| \.*\/| <null>|$)/
const LIBRARY = /^(_|std::|operator|$)|^(new|delete|free|[mc]alloc|realloc|mem(cpy|set|move))(\[\])?$/
/** A description of the access comes before the first stack. */
const HEAD_LINES = 8

export const sanitizer: CrashReader = {
  opening: /Sanitizer: |: runtime error: /,
  read(lines) {
    const first = lines(0) as string
    const [, place, behaviour] = UNDEFINED_BEHAVIOUR.exec(first) ?? []
    if (place && behaviour) return { error: fixedWords(behaviour), frames: [fileName(place)], from: 0, to: 0 }
    const error = SANITIZER.exec(first)?.[1]
    if (error === undefined) return undefined
    const stackAfter = (offset: number) => {
      const top = findLine(lines, /^\s+#0 /, offset + 1, offset + HEAD_LINES)
      const { own, to } = top ? linesWhile(lines, top, (line) => FRAME.test(line), /^$/) : { own: [], to: offset }
      const frames = own.map((line) => plainFunction(FRAME.exec(line)?.[1] ?? ''))
      return { frames: withoutLibrary(frames, LIBRARY).filter(Boolean), to }
    }
    const stack = stackAfter(0)
    if (error !== 'data race') return { error: fixedWords(error), ...stack, from: 0 }
    // Either access may come first, so the two are sorted.
    const other = stackAfter(stack.to)
    return { error, frames: [stack, other].flatMap(({ frames }) => frames.slice(0, 1)).sort(), from: 0, to: other.to }
  },
}

const ABORT = anyOf(
  /^(?:Segmentation fault|terminate called |pure virtual method|libc\+\+abi: terminating)/,
  /^(?:\*\*\* [a-z ]+ detected \*\*\*|(?:free|malloc|realloc|munmap_chunk)\(\): )/,
  /^(?:double free or corruption|corrupted (?:size|double-linked)|Fatal glibc error: |Fatal error: glibc )/,
)

export const abort: CrashReader = {
  opening: ABORT,
  read(lines) {
    const first = lines(0) as string
    const [, type, said] = /(?:instance of|exception of type) '?([\w:]+)'?:? ?(.*)/.exec(first) ?? []
    if (type === undefined) return { error: fixedWords(first.replace('()', '')), frames: [], from: 0, to: 0 }
    const what = /^\s+what\(\):\s*(.*)/.exec(lines(1) ?? '')?.[1]
    const message = what ?? said ?? ''
    // No stack is printed, so only the message tells two such exceptions apart.
    const error = message === '' ? type : `${type}: ${fixedWords(message.split(': ')[0] as string)}`
    return { error, frames: [], reason: `${type}: ${message}`, from: 0, to: what === undefined ? 0 : 1 }
  },
}

/** Reads the line that Redis and Valkey print when they panic for a reason other than a failed assertion. */
export const redisPanic: CrashReader = {
  opening: /Guru Meditation: /,
  read(lines) {
    const [, message, file] = /Guru Meditation: (.*) #(\S+):\d+$/.exec(lines(0) as string) ?? []
    if (message === undefined || file === undefined) return undefined
    return { error: fixedWords(message), frames: [fileName(file)], reason: message, from: 0, to: 0 }
  },
}
