import { expect, it } from 'vitest'
import { missedBy, registerCalls } from '../../../../harness/run/attempt/register-calls.ts'

it.each([
  ['write 1 ok, read null ok', 'write'],
  ['write 1 ok, write 2 ok, read 1 ok', 'write'],
  ['write 1 ok, write 2 info, read 2 ok, read 1 ok', 'read'],
  ['write 1 ok, write 2 info, read 1 ok', undefined],
  ['write 1 ok, write 2 info, read 1 ok, read 2 ok', undefined],
  ['write 1 info, write 2 ok, read 2 ok, read 1 ok', undefined],
  ['write 1 ok, write 2 ok, write 1 ok, read 1 ok', undefined],
])('after "%s", the last read contradicts an earlier %s', (text, missed) => {
  const ops = text.split(', ').flatMap((words, process) => {
    const [f, value, outcome] = words.split(' ')
    return ['invoke', outcome].map((type, i) => ({
      index: 2 * process + i,
      process,
      type,
      f,
      key: 'k',
      value: JSON.parse(value),
    }))
  })
  const calls = registerCalls(ops).get('k')
  expect(missedBy(calls.at(-1), calls)?.f).toBe(missed)
})
