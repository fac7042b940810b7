/** Reads the tracebacks of Python, and the report that it prints when it dies itself. */
import { fixedWords } from './fixed-words.ts'
import { anyOf, type CrashReader, fileName, findLine, type Lines, linesWhile, withoutLibrary } from './report.ts'

const TRACEBACK = /Traceback \(most recent call last\):$/
const FRAME = /^\s+File "(.*)", line \d+,? in (\S+)/
const EXCEPTION = /^((?:[a-z_]\w*\.)*(?:<locals>\.)?[A-Za-z_]\w*)(?:: (.*)|$)/
const BECAUSE = /^The above exception was the direct cause/
const CHAINED = /^(During handling of the above exception|The above exception was the direct cause)/
/** A group of exceptions draws this margin before the lines of its members. */
const MARGIN = /^\s+[|+] /
const LIBRARY = /\/lib\/python[\d.]+\/(?!(site|dist)-packages)|^<frozen /
const MISTAKES = /^(Assertion|Attribute|Index|Key|Name|Recursion|Type|UnboundLocal|ZeroDivision)Error$/
/** Other output may come between the parts of a traceback. */
const GAP = 4

type Raised = {
  readonly type: string
  readonly message: string
  readonly frames: readonly string[]
  readonly to: number
}

export const python: CrashReader = {
  opening: /Traceback \(most recent call last\):$/,
  read(all) {
    const lines: Lines = (offset) => all(offset)?.replace(MARGIN, '')
    let chain = [readTraceback(lines, 0)]
    for (let { to } = chain[0] as Raised; ; ) {
      const link = findLine(lines, CHAINED, to + 1, to + GAP)
      const next = link && findLine(lines, TRACEBACK, link + 1, link + GAP)
      if (!link || !next) break
      const raised = readTraceback(lines, next)
      // A mistake in a handler is a crash of its own, whatever the handler was called for.
      const isNew = (MISTAKES.test(raised.type) || raised.type === 'ValueError') && !BECAUSE.test(lines(link) as string)
      chain = isNew ? [raised] : [...chain, raised]
      to = raised.to
    }
    const { type, frames, to } = chain.at(-1) as Raised
    // A group only wraps its members, which follow with their own tracebacks.
    if (type.endsWith('ExceptionGroup') && findLine(lines, TRACEBACK, to + 1, to + GAP)) return undefined
    const process = /^Exception in thread (.*):$/.exec(lines(-1) ?? '')?.[1]
    const reason = chain.flatMap((each) => [each.type, each.message]).join(': ')
    return { error: type, frames, process, reason: MISTAKES.test(type) ? undefined : reason, from: 0, to }
  },
}

function readTraceback(lines: Lines, start: number): Raised {
  const ends = anyOf(EXCEPTION, TRACEBACK)
  const { own, to } = linesWhile(lines, start + 1, (line) => /^\s+\S/.test(line), ends)
  const last = findLine(lines, EXCEPTION, to + 1, to + GAP)
  const [, type = 'an unknown error', message = ''] = (last && EXCEPTION.exec(lines(last) as string)) || []
  return { type, message, frames: framesIn(own.toReversed()), to: last ?? to }
}

function framesIn(lines: readonly string[]): readonly string[] {
  const frames = lines.flatMap((line) => {
    const [, path, name] = FRAME.exec(line) ?? []
    return path === undefined ? [] : `${path} ${name}`
  })
  return withoutLibrary(frames, LIBRARY).map((frame) => fileName(frame).replace(/^(.*) (\S+)$/, '$2 of $1'))
}

export const pythonItself: CrashReader = {
  opening: /^Fatal Python error: /,
  read(lines) {
    const thread = findLine(lines, /^Current thread|^Stack /, 1, 40)
    const stack = thread && linesWhile(lines, thread + 1, (line) => FRAME.test(line), /^\S/)
    const error = fixedWords((lines(0) as string).replace(pythonItself.opening, ''))
    return { error, frames: stack ? framesIn(stack.own) : [], from: 0, to: stack ? stack.to : 0 }
  },
}
