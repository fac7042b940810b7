/** Reads the reports of Erlang's logger, in its forms of one line and of many, and those that Elixir translates. */
import { isAtom, listItems, type PrintedTerm, parseTerm, tupleItems } from './erlang-term.ts'
import { expectedKind } from './expected.ts'
import { anyOf, type CrashReader, type CrashReport, findLine, LINES_BEFORE, type Lines, linesWhile } from './report.ts'

const FULL = /\bcrasher:|CRASH REPORT Process /
const SUMMARY = /\*\* Reason for termination ==?|(?:Generic server|State machine) .{1,200}? terminating\. Reason:/
const WITHOUT_SUPERVISOR = /Error in process <.*with exit value:|init terminating in do_boot"?,|escript: (?=exception)/
/** A gen_event process survives the crash of one of its handlers, so no crash report follows these lines. */
const HANDLER = /\*\* Reason ==|Generic event handler .{1,200}? crashed\. .*?\. Reason:/
const FAILED_BOOT = /Runtime terminating during boot \(/
/** If an application fails to start, its own report gives the reason. The runtime then terminates, which must not count as a second crash. */
const FAILED_APPLICATION = /BOOT FAILED|Kernel pid terminated|[Aa]pplication:? \S+ exited|during boot \(terminating\)/
const FAILED_START = /Exception during startup:/
const OPENING = anyOf(FULL, SUMMARY, WITHOUT_SUPERVISOR, HANDLER, FAILED_BOOT, FAILED_START)
/** The rest of a full report describes the process, and may mention any error. */
const AFTER_REASON = / ancestors: /

/** erl_error.erl and lager turn these errors into sentences. The value that caused the error follows its sentence. */
const SENTENCES: { readonly [sentence: string]: string } = {
  'no function clause matching': 'function_clause',
  'no match of right hand side value': 'badmatch',
  'no match of right hand value': 'badmatch',
  'no else clause matching': 'else_clause',
  'no such process or port': 'noproc',
  'no case clause matching': 'case_clause',
  'no try clause matching': 'try_clause',
  'no true branch found': 'if_clause',
  'an error occurred when evaluating an arithmetic expression': 'badarith',
  'undefined function': 'undef',
  'call to undefined function': 'undef',
  'bad argument': 'badarg',
  'bad key': 'badkey',
  'bad map': 'badmap',
  'bad function': 'badfun',
  'bad record': 'badrecord',
  'bad generator': 'bad_generator',
  'a system limit': 'system_limit',
}
const MISTAKES = /^(function_clause|if_clause|undef|bad(arith|key|map|fun|arity|record))$/
/** By OTP's convention, these exit reasons mean that a process ended on purpose, for example because its client had left. */
const ORDERLY = /^(normal|shutdown)$/
/** These atoms wrap an error without saying what it is. */
const WRAPPERS = /^(error|exit|throw|exception|'EXIT'|badrpc|nocatch|aborted)$/
/** A summary has these words where the full report has `undef`. */
const NO_SUCH_FUNCTION = /^'(function not exported|module could not be loaded)'$/
/** These errors carry any value at all. */
const FAILED_MATCHES =
  /^(badmatch|bad_generator|case_clause|else_clause|try_clause|bad_return_value|bad_return_from_state_function)$/
/** The stack of these errors has only OTP's own loop, so the value that the callback returned must tell them apart. */
const BAD_RETURNS = /^bad_return_(value|from_state_function)$/
/** A reason names its error first. Later atoms belong to a state or a request. */
const TELLING_ATOMS = 8
/** A prefix with a time has at least this many characters. */
const PREFIX_LEAST = 16
const DEPTH_MAX = 12
const FUNCTION =
  /(?:function clause matching|undefined function|in function|in operator|in call from|in(?= \S+\/\d+ line )) ([^\s(]+)/g
const FUNCTION_OF_START = /(?<= )[a-z]\w*:[^\s:]+\/\d+(?=,| |$)/g

export const erlang: CrashReader = {
  opening: OPENING,
  read(lines) {
    const first = lines(0) as string
    if (FAILED_BOOT.test(first) && findLine(lines, FAILED_APPLICATION, 0, -LINES_BEFORE) !== undefined) return undefined
    const { text, to } = textOf(lines)
    if (FAILED_START.test(first)) {
      const frames = (text.match(FUNCTION_OF_START) ?? []).map(plainFunction)
      const { error } = readReason(withoutClass(text))
      return frames.length === 0 ? undefined : { error, frames, from: 0, to, form: 'start' }
    }
    const isFull = FULL.test(first)
    const reason = isFull
      ? /(?:(?:exception|,) (?:error|exit|throw)|with reason): (.*)/.exec(text)?.[1]
      : withoutClass(text)
    if (reason === undefined) return { error: 'an unknown error', frames: [], from: 0, to }
    const process = (/registered_name: ([^\s,[]+)/.exec(text) ?? /initial call: ([^\s:,]+)/.exec(text))?.[1]
    const form = isFull ? { form: 'full' as const } : SUMMARY.test(first) && { form: 'summary' as const }
    return { ...readReason(reason), process, from: 0, to, ...form }
  },
}

function withoutClass(text: string): string {
  return text.replace(/^[\s*]*(exception )?((error|exit|throw): ?)?/, '')
}

/** Returns what follows the opening, as one line. Some formatters repeat the time and the level on each line of a report. */
function textOf(lines: Lines): { readonly text: string; readonly to: number } {
  const first = lines(0) as string
  const { 0: opening, index } = OPENING.exec(first) as RegExpExecArray
  // Text from stderr may stand before the time and level of the first line. The second line shows where those begin.
  const start = first.indexOf((lines(1) ?? '').slice(0, PREFIX_LEAST))
  const prefix = first.slice(start < index - PREFIX_LEAST ? Math.max(0, start) : 0, index).trimEnd()
  const isRepeated = prefix !== '' && lines(1)?.startsWith(prefix) === true
  const parts = [first.slice(index + opening.length)]
  while (!AFTER_REASON.test(parts.at(-1) as string)) {
    const line = lines(parts.length) ?? ''
    const continues = isRepeated ? line.startsWith(prefix) : /^(\s+\S|\*\* |\{)/.test(line)
    if (!continues || OPENING.test(line)) break
    parts.push(isRepeated ? line.slice(prefix.length) : line)
  }
  const [text = ''] = parts.join(' ').replaceAll(/\s+/g, ' ').split(AFTER_REASON, 1)
  return { text, to: parts.length - 1 }
}

function readReason(text: string): Omit<CrashReport, 'from' | 'to'> {
  const [sentence = '', named] = Object.entries(SENTENCES).find(([each]) => text.startsWith(each)) ?? []
  const term = parseTerm(text.slice(sentence.length).replace(/^:/, ''))
  // A process that dies of another one's error has that error and its stack inside its own reason.
  const origin = originIn(term, DEPTH_MAX)
  const own = [named ?? [], atomsIn(term, DEPTH_MAX)].flat()
  const [error = 'an error without a name', ...details] = telling(
    origin === undefined ? own : atomsIn(origin.reason, DEPTH_MAX),
  )
  // A state machine prints its stack apart from its reason.
  const apart = framesIn(parseTerm(/\*\* Stacktrace = \*\* (.*)/.exec(text)?.[1] ?? ''))
  const printed = [...text.matchAll(FUNCTION)].map(([, name = '']) => name)
  const reason = MISTAKES.test(error) ? undefined : [error, ...details].join(': ')
  return {
    error: BAD_RETURNS.test(error) && details.length > 0 ? `${error} (${details[0]})` : error,
    frames: (origin?.frames ?? [...apart, ...printed]).map(plainFunction),
    reason,
    isHandled: ORDERLY.test(error) && expectedKind(reason ?? '') !== 'io',
  }
}

/** Returns the atoms that say what went wrong, beginning with the error. */
function telling(all: readonly string[]): readonly string[] {
  // A supervisor shuts down if a child fails to start, and names that child before its error.
  const child = all.lastIndexOf('failed_to_start_child')
  const atoms = (child === -1 ? all : all.slice(child + 2)).map((atom) =>
    NO_SUCH_FUNCTION.test(atom) ? 'undef' : atom,
  )
  const start = atoms.findIndex((atom) => !WRAPPERS.test(atom))
  // One failed match may wrap another, as in {bad_return_value,{badmatch,{error,eio}}}. The innermost value is the one that matters.
  const [error = '', ...values] = atoms.slice(start)
  const value = values.find((atom) => !FAILED_MATCHES.test(atom)) ?? ''
  // Only a value that is itself an error, such as {error,eio} or {file_error,Path,eio}, says why a match failed.
  const isError = WRAPPERS.test(value) || value.endsWith('_error')
  const length = FAILED_MATCHES.test(error) && !isError ? 2 : TELLING_ATOMS
  return atoms.slice(start, start + length).filter((atom) => !WRAPPERS.test(atom))
}

type Origin = { readonly reason: PrintedTerm; readonly frames: readonly string[] }

/** Finds the innermost pair of a reason and a stack. */
function originIn(term: PrintedTerm, depth: number): Origin | undefined {
  // A reason may list the failures of several workers. The arguments in a stack may be earlier errors, which were handled.
  if (depth === 0 || framesIn(term).length > 0) return undefined
  const items = tupleItems(term)
  for (const item of [...items, ...listItems(term)]) {
    const inner = originIn(item, depth - 1)
    if (inner !== undefined) return inner
  }
  const [reason, frames] = [items.at(-2), framesIn(items.at(-1))]
  return reason === undefined || frames.length === 0 ? undefined : { reason, frames }
}

function framesIn(stack: PrintedTerm | undefined): readonly string[] {
  return listItems(stack).flatMap((frame) => {
    const [module, name, _arguments, place] = tupleItems(frame)
    return isAtom(module) && isAtom(name) && place !== undefined ? `${module}:${name}` : []
  })
}

/** Lists are left out, because they hold the arguments of calls. */
function atomsIn(term: PrintedTerm, depth: number): readonly string[] {
  if (isAtom(term)) return [term]
  return depth === 0 ? [] : tupleItems(term).flatMap((item) => atomsIn(item, depth - 1))
}

/** A function is printed with its arity or with its arguments, and a built-in one with its module or without. */
function plainFunction(printed: string): string {
  return printed
    .replace(/\/\d+$/, '')
    .replace(/'-(\w+)\/.*'$/, '$1')
    .replace(/^erlang:|'/g, '')
}

const ELIXIR_ERROR = /^\s*\*\* \(([A-Z][\w.]*|exit|stop)\) (.*)/
const ELIXIR_FRAME = /^\s+(?:\([\w .-]+\) )?(?:\S+:\d+: )?([\w.:]+[?!]?)(?:\/\d+$|\()/
const ELIXIR_MISTAKES = /^(Argument|Arithmetic|Bad\w+|FunctionClause|Key|UndefinedFunction|Protocol\.Undefined)Error$/

export const elixir: CrashReader = {
  opening: /\*\* \((?:[A-Z]|exit\)|stop\))/,
  read(lines) {
    const [, type, message = ''] = ELIXIR_ERROR.exec(lines(0) as string) ?? []
    if (type === undefined) return undefined
    const { own, to } = linesWhile(lines, 1, (line) => /^\s+\S/.test(line), /^\*\* /)
    const frames = own.flatMap((line) => ELIXIR_FRAME.exec(line)?.[1] ?? [])
    // Elixir prints the reason of an exit as a term, with a colon before each atom.
    if (/^(exit|stop)$/.test(type) && /^[{:]/.test(message)) {
      const exit = readReason(message.replaceAll(/(?<!\w):(?=\w)/g, '').replaceAll('EXIT', 'exit'))
      return { ...exit, frames: exit.frames.length > 0 ? exit.frames : frames, from: 0, to }
    }
    const reason = [type, message, ...own.filter((line) => ELIXIR_ERROR.test(line))].join(': ')
    const process = /(?:GenServer|Task|Process) ([A-Z:][\w.]*) /.exec(lines(-1) ?? '')?.[1]
    return { error: type, frames, process, reason: ELIXIR_MISTAKES.test(type) ? undefined : reason, from: 0, to }
  },
}
