/** The end of a log that is searched for an excerpt. It has room for the stacks of some hundred goroutines. */
export const EXCERPT_BYTES: number = 2 ** 20
/** The number of log lines to keep. It leaves room for a stack trace, because the reason for a crash often stands above one. */
const LINES = 60
const LINE_LENGTH = 400
/** Go prints such a line, and then perhaps thousands with the stacks of all goroutines. */
const GO_CRASH = /^(panic|fatal error|SIG[A-Z]+): /

/** Returns the last lines of a log. If stacks would crowd out the reason for a crash, the excerpt ends earlier. */
export function logExcerpt(all: readonly string[]): readonly string[] {
  const lines = all.filter((line) => line.trim() !== '')
  const crash = lines.findLastIndex((line) => GO_CRASH.test(line))
  // .NET prints the causes of an uncaught exception right below this line, and then one long stack.
  const uncaught = lines.findLastIndex((line) => /^Unhandled [Ee]xception/.test(line))
  const endsInFrames = lines.slice(-LINES).some((line) => line.startsWith('   at '))
  if (endsInFrames && uncaught >= 0) lines.splice(uncaught + LINES)
  const endsInStacks = lines.slice(-LINES).some((line) => line.startsWith('goroutine '))
  const end = endsInStacks && crash >= 0 && crash < lines.length - LINES ? crash + 1 : lines.length
  return lines.slice(Math.max(0, end - LINES), end).map((line) => line.slice(0, LINE_LENGTH))
}
