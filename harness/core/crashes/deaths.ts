/** Reads the lines that report a death by a signal or by lack of memory. If only a child process dies, the node keeps running and ordeal sees no exit. */
import { fixedWords } from './fixed-words.ts'
import { anyOf, type CrashReader, findLine, LINES_BEFORE } from './report.ts'

/** The signals that mean a crash, each with its number and description on Linux. Others, such as SIGTERM, only ask a process to end. */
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

/** The first pattern matches the wording of PostgreSQL, Redis, nginx, Apache, MariaDB and most supervisors. The last matches that of a shell. */
const SAYS_SIGNAL = [
  `(?:(?:was )?(?:terminated|killed|crashed|exited|died) (?:by|on|with|from|due to)|exit|[Gg]ot|[Rr]eceived|[Cc]aught) (?:fatal )?signal:? ${SIGNAL}`,
  `(?:(?:was )?(?:terminated|killed) by|was sent) (?=SIG)${SIGNAL}`,
  `^\\*\\*\\* (?=SIG)${SIGNAL}`,
  `(?:: line \\d+: +\\d+ ${DESCRIPTION}(?: |$)|^${DESCRIPTION}(?: \\(core dumped\\))?$)`,
]
const DEATH = new RegExp(SAYS_SIGNAL.join('|'))
/** Some servers print why they must stop, and then raise a signal. That reason is the crash, so the signal must not count as a second one. */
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
    // There is no stack, so the crash is named after the words before the match, which say what has died, such as "server process".
    const before = line.slice(0, found.index).slice(-SUBJECT_LENGTH)
    const subject = before.replaceAll(/\([^()]*\)|\S*\d\S*/g, '').match(/[a-z][\w .-]*(?=\W*$)/i)?.[0]
    return { error, frames: subject === undefined ? [] : [fixedWords(subject)], reason: error, from: 0, to: 0 }
  },
}

/** Reads gunicorn's line about a worker that timed out. `fatalLine` would skip that line whenever a stack follows it. */
export const workerTimeout: CrashReader = {
  opening: /WORKER TIMEOUT \(pid:/,
  read: () => ({ error: 'worker timeout', frames: [], reason: 'worker timeout', from: 0, to: 0 }),
}

/** The patterns match, in order, the messages of Erlang, the JVM (for native memory), V8, Rust and the kernel. */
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
