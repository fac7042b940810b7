/** Reads the lines that report a death by a signal or by lack of memory. A parent often survives such a death, so no exit shows it. */
import { fixedWords } from './fixed-words.ts'
import { anyOf, type CrashReader, findLine, LINES_BEFORE } from './report.ts'

/** These signals have Linux's numbers and descriptions. Others, such as SIGTERM, are how a parent asks its child to end. */
const SIGNALS = [
  ['SIGILL', '4', 'Illegal instruction'],
  ['SIGTRAP', '5', 'Trace/breakpoint trap'],
  ['SIGABRT', '6', 'Aborted'],
  ['SIGBUS', '7', 'Bus error'],
  ['SIGFPE', '8', 'Floating point exception'],
  ['SIGKILL', '9', 'Killed'],
  ['SIGSEGV', '11', 'Segmentation fault'],
]
const SIGNAL = `(${SIGNALS.flat().join('|')})\\b`
const DESCRIPTION = `(${SIGNALS.map(([, , description]) => description).join('|')})`

/** The first form is that of PostgreSQL, Redis, nginx, Apache, MariaDB and most supervisors, and the last that of a shell. */
const SAYS_SIGNAL = [
  `(?:(?:was )?(?:terminated|killed|crashed|exited|died) (?:by|on|with|from|due to)|exit|[Gg]ot|[Rr]eceived|[Cc]aught) (?:fatal )?signal:? ${SIGNAL}`,
  `(?:(?:was )?(?:terminated|killed) by|was sent) (?=SIG)${SIGNAL}`,
  `^\\*\\*\\* (?=SIG)${SIGNAL}`,
  `(?:: line \\d+: +\\d+ ${DESCRIPTION}(?: |$)|^${DESCRIPTION}(?: \\(core dumped\\))?$)`,
]
const DEATH = new RegExp(SAYS_SIGNAL.join('|'))
/** Some servers print the reason for their death, and then end themselves by a signal. */
const GAVE_REASON = /Guru Meditation: |ASSERTION FAILED|Assertion |TRAP: |terminate called |"s":"F"/
const SUBJECT_LENGTH = 200

export const signal: CrashReader = {
  opening:
    / signal:? [\dA-Z]|(?:by|sent|\*) SIG|: line \d+: |^(?:Killed|Aborted|Bus error|Illegal instr|Floating point)/,
  read(lines) {
    const line = lines(0) as string
    const found = DEATH.exec(line)
    const [error] = SIGNALS.find((spellings) => found?.some((group) => spellings.includes(group))) ?? []
    if (found === null || error === undefined) return undefined
    if (/SIG(ABRT|SEGV)/.test(error) && findLine(lines, GAVE_REASON, -1, -LINES_BEFORE)) return undefined
    // No stack is printed, so the words before the verb must say what has died.
    const before = line.slice(0, found.index).slice(-SUBJECT_LENGTH)
    const subject = before.replaceAll(/\([^()]*\)|\S*\d\S*/g, '').match(/[a-z][\w .-]*(?=\W*$)/i)?.[0]
    return { error, frames: subject === undefined ? [] : [fixedWords(subject)], reason: error, from: 0, to: 0 }
  },
}

/** A stack may follow this critical line of gunicorn, and is not the better report here. */
export const workerTimeout: CrashReader = {
  opening: /WORKER TIMEOUT \(pid:/,
  read: () => ({ error: 'worker timeout', frames: [], reason: 'worker timeout', from: 0, to: 0 }),
}

/** These lines are those of Erlang, of the JVM outside its heap, of V8, of Rust and of the kernel. */
export const outOfMemory: CrashReader = {
  opening: anyOf(
    /_alloc: Cannot (?:re)?allocate \d+ bytes/,
    /^# There is insufficient memory for the Java/,
    /^# Fatal (?:process|[Jj]ava[Ss]cript) (?:out of memory|OOM)/,
    /^memory allocation of \d+ bytes failed/,
    /[Oo]ut of memory: Kill(?:ed)? process/,
  ),
  read: () => ({ error: 'out of memory', frames: [], from: 0, to: 0 }),
}
