/** Tests that an `ok` with the value false means that the request was refused. */
import { checkText } from 'porcupine-ts'
import { expect, it } from 'vitest'

/** Returns the exit code for a history of sequential operations, each of which has its own process. */
function exitCode(model: string, calls: readonly (readonly [f: string, asked: unknown, answered: unknown])[]) {
  const lines = calls.flatMap(([f, asked, answered], process) => [
    JSON.stringify({ process, type: 'invoke', f, value: asked }),
    JSON.stringify({ process, type: 'ok', f, value: answered }),
  ])
  return checkText('h', `${lines.join('\n')}\n`, { model }).exitCode
}

it.each([false, true])(
  'an acquire of a held lock that is ok with the value %s is legal only if that value is false',
  (answered) => {
    const calls = [
      ['acquire', null, true],
      ['acquire', null, answered],
    ] as const
    expect(exitCode('owner-mutex', calls)).toBe(answered ? 1 : 0)
  },
)

it.each([false, true])(
  'a compare-and-set with a wrong expected value that is ok with the value %s is legal only if that value is false',
  (answered) => {
    const calls = [
      ['write', 1, 1],
      ['cas', [2, 3], answered],
      ['read', null, 1],
    ] as const
    expect(exitCode('cas-register', calls)).toBe(answered ? 1 : 0)
  },
)
