import { expect, it } from 'vitest'
import { logExcerpt, tellingLine } from '../../reports/server-log.ts'

const FRAMES = ['created by main.run in goroutine 1', '\tmain.go:12 +0x1dc']

it.each([
  ['the panic before a stack trace', ['panic: bad page', ...FRAMES], 'panic: bad page'],
  ['the last line if none names an error', ['starting', 'address already in use'], 'address already in use'],
  ['no line of a stack trace whose beginning is missing', FRAMES, undefined],
])('a report on a dead server quotes %s', (_, lines, quoted) => {
  expect(tellingLine(lines)).toBe(quoted)
})

it.each([
  [
    'Java',
    [
      'java.io.IOException: full',
      '\tat a.B.c(B.java:1)',
      '\tat a.B.d(B.java:2) ~[a.jar:?]',
      '\t... 3 more',
      'Caused by: x',
    ],
    ['java.io.IOException: full', '(2 stack frames) at a.B.c(B.java:1)', 'Caused by: x'],
  ],
  [
    'Node',
    ['Error: no', '    at f (/a.js:1:2)', '    at /b.js:3:4'],
    ['Error: no', '(2 stack frames) at f (/a.js:1:2)'],
  ],
  [
    'Go',
    ['panic: bad page', 'goroutine 1 [running]:', 'main.f(0x1)', '\t/a/main.go:7 +0x1', ...FRAMES, 'exit status 2'],
    ['panic: bad page', '(2 stack frames) main.f(0x1)', 'exit status 2'],
  ],
  [
    'Python',
    ['Traceback:', '  File "a.py", line 1, in f', '    g()', '  File "b.py", line 2, in g', '    h()', 'KeyError: 1'],
    ['Traceback:', '(2 stack frames) File "b.py", line 2, in g', 'KeyError: 1'],
  ],
])('an excerpt folds the stack frames of %s into one line', (_, lines, shown) => {
  expect(logExcerpt(lines, 3)).toEqual(shown)
})

it('an excerpt keeps a single frame, and indented lines that are none', () => {
  const lines = ['Error: no', '    at f (/a.js:1:2)', 'settings:', '  at most 3 nodes', '  at least one disk']
  expect(logExcerpt(lines, 9)).toEqual(lines)
})
