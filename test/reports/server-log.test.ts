import { expect, it } from 'vitest'
import { tellingLine } from '../../reports/server-log.ts'

const FRAMES = ['created by main.run in goroutine 1', '\tmain.go:12 +0x1dc']

it.each([
  ['the panic before a stack trace', ['panic: bad page', ...FRAMES], 'panic: bad page'],
  ['the last line if none names an error', ['starting', 'address already in use'], 'address already in use'],
  ['no line of a stack trace whose beginning is missing', FRAMES, undefined],
])('a report on a dead server quotes %s', (_, lines, quoted) => {
  expect(tellingLine(lines)).toBe(quoted)
})
