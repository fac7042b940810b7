import { describe, expect, it } from 'vitest'
import { exitCodeOf, worstExitCode } from '../../../harness/cli/exit-codes.ts'
import { fitted, StatusLine } from '../../../harness/cli/terminal/status-line.ts'
import { formatDurationMs, parseDurationMs } from '../../../harness/core/duration.ts'
import { EnvironmentError, InternalError, PluginError, UsageError } from '../../../harness/core/errors.ts'
import { errorText } from '../../../harness/execute/error-text.ts'
import type { RunStatus } from '../../../harness/run/drive/progress.ts'
import { statusText } from '../../../harness/run/drive/progress.ts'
import { table } from '../../../reports/text/table.ts'

describe('a duration', () => {
  it.each([
    ['500ms', 500, '500ms'],
    ['60s', 60_000, '60s'],
    ['1.5s', 1_500, '1500ms'],
    ['2m', 120_000, '120s'],
    ['1h', 3_600_000, '3600s'],
    ['0.4ms', undefined, ''],
    ['0s', undefined, ''],
    ['60', undefined, ''],
    ['s', undefined, ''],
    ['-1s', undefined, ''],
    ['1 s', 1_000, '1s'],
    ['1w', undefined, ''],
    ['999999999999h', undefined, ''],
  ])('written as %j parses to %j ms, and is formatted as %j', (text, ms, written) => {
    expect(parseDurationMs(text)).toBe(ms)
    if (ms !== undefined) expect(formatDurationMs(ms)).toBe(written)
  })
})

describe('the exit code', () => {
  it.each([
    ['valid', undefined, 0],
    ['invalid', undefined, 1],
    ['unknown', undefined, 5],
    ['invalid', true, 0],
    ['unknown', true, 0],
    ['valid', true, 0],
    ['valid', false, 1],
    ['invalid', false, 1],
    ['unknown', false, 5],
  ] as const)('for the verdict %s, with expectationMet %s, is %i', (verdict, expectationMet, code) => {
    expect(exitCodeOf(expectationMet === undefined ? { verdict } : { verdict, expectationMet })).toBe(code)
  })

  it.each([
    [[], 0],
    [[0, 0], 0],
    [[0, 5, 0], 5],
    [[5, 1, 0], 1],
  ])('of runs that ended with %j is %i', (codes, code) => expect(worstExitCode(codes)).toBe(code))
})

describe('the text of an error', () => {
  it('gives the message, the cause and the hint', () => {
    const error = new EnvironmentError('X', 'no engine', { hint: 'start one\nor two', cause: new Error('ENOENT') })
    expect(errorText(error, false)).toBe('error: no engine (X)\n  why: ENOENT\n  start one\n  or two\n')
  })

  it('does not repeat a cause that the message already contains', () => {
    const error = new EnvironmentError('X', 'no engine: ENOENT', { cause: new Error('ENOENT') })
    expect(errorText(error, false)).toBe('error: no engine: ENOENT (X)\n')
  })

  it('lists the first ten contract breaches of a plugin', () => {
    const breaches = Array.from({ length: 12 }, (_, i) => (i === 0 ? 'op 0: twice' : { op: i }))
    const lines = errorText(new PluginError('BREACH', 'broke it', { facts: { breaches } }), false).split('\n')
    expect(lines.slice(0, 3)).toEqual(['error: broke it (BREACH)', '  - op 0: twice', '  - {"op":1}'])
    expect(lines.slice(10)).toEqual(['  - {"op":9}', '  - and 2 more', ''])
  })

  it.each([new InternalError('INVARIANT', 'broken invariant'), new TypeError('x is not a function')])(
    'shows the stack and asks for a bug report if the error is internal: %s',
    (error) => {
      const text = errorText(error, false)
      expect(text).toContain(`internal error: ${error.stack}`)
      expect(text).toContain('Please report it')
    },
  )

  it('handles a thrown value that is not an Error', () =>
    expect(errorText('odd', false)).toContain('internal error: odd\n'))

  it('has colours only on request', () => {
    const error = new UsageError('X', 'wrong')
    expect(errorText(error, true)).toContain('\u001b[31m')
    expect(errorText(error, false)).not.toContain('\u001b')
  })
})

describe('a table', () => {
  it('has columns as wide as their widest cell, and no trailing spaces', () => {
    expect(table([['a', 'b'], ['long', ''], ['x']])).toBe('  a     b\n  long\n  x\n')
    expect(table([])).toBe('')
  })
})

const STATUS: RunStatus = {
  phase: 'main',
  timeNs: 12.9e9,
  mainNs: 60e9,
  ok: 5_210,
  fail: 3,
  info: 12,
  inForce: ['kill n1', 'partition n2,n3'],
}

describe('the status line', () => {
  it.each<readonly [status: Partial<RunStatus>, text: string]>([
    [{}, 'main 12 s, 47 s left · 5210 ok, 3 fail, 12 unknown · in force: kill n1, partition n2,n3'],
    [{ inForce: [] }, 'main 12 s, 47 s left · 5210 ok, 3 fail, 12 unknown'],
    [{ phase: 'recovery', timeNs: 61e9, inForce: [] }, 'recovery 61 s · 5210 ok, 3 fail, 12 unknown'],
    [{ timeNs: 61e9, inForce: [] }, 'main 61 s, 0 s left · 5210 ok, 3 fail, 12 unknown'],
    [{ phase: 'checking' }, 'checking'],
    [{ phase: 'starting' }, 'starting'],
  ])('of %j is %j', (part, text) => expect(statusText({ ...STATUS, ...part })).toBe(text))

  it('is cut to fit the terminal', () => {
    expect(fitted('12345', 6)).toBe('12345')
    expect(fitted('123456', 6)).toBe('1234…')
  })

  it.each([
    [
      '2 runs done · a long name of a cell · final 31 s · waiting for 10 messages · 5210 ok',
      'final 31 s · waiting for 10 messages ·…',
    ],
    ['2 runs done · a long name of a cell · removing the cluster, 3 s', 'removing the cluster, 3 s'],
    ['2 runs done · waiting for n1', '2 runs done · waiting for n1'],
  ])('keeps the wait of %j in sight', (text, shown) => expect(fitted(text, 44)).toBe(shown))

  it.each([true, false])('shows an urgent text however recent the last one is (terminal: %s)', (live) => {
    const screen = written(live)
    screen.line.progress(() => 'first')
    screen.line.progress(() => 'skipped')
    screen.line.progress(() => 'urgent', 0)
    expect(screen.texts).toEqual([expect.stringContaining('first'), expect.stringContaining('urgent')])
  })

  function written(live: boolean): { readonly line: StatusLine; readonly texts: string[]; at: number } {
    const texts: string[] = []
    const stream = { isTTY: live, columns: 30, write: (text: string) => texts.push(text) > 0 }
    const state = { at: 0, texts, line: undefined as unknown as StatusLine }
    return Object.assign(state, { line: new StatusLine(stream as never, () => state.at, live) })
  }

  it('is rewritten in place on a terminal at most ten times a second, and is erased at the end', () => {
    const screen = written(true)
    screen.line.step('starting 3 nodes')
    screen.line.progress(() => statusText(STATUS))
    screen.at = 99
    screen.line.progress(() => statusText({ ...STATUS, ok: 6_000 }))
    screen.at = 100
    screen.line.progress(() => statusText({ ...STATUS, ok: 7_000 }))
    screen.line.clear()
    screen.line.clear()
    expect(screen.texts).toEqual([
      '\r\u001b[Kstarting 3 nodes',
      '\r\u001b[Kmain 12 s, 47 s left · 5210…',
      '\r\u001b[Kmain 12 s, 47 s left · 7000…',
      '\r\u001b[K',
    ])
  })

  it('is a plain line every five seconds without a terminal, while steps are printed at once', () => {
    const screen = written(false)
    screen.line.step('starting 3 nodes')
    screen.line.progress(() => statusText({ ...STATUS, inForce: [] }))
    screen.at = 4_999
    screen.line.progress(() => statusText({ ...STATUS, ok: 6_000 }))
    screen.at = 5_000
    screen.line.progress(() => statusText({ ...STATUS, ok: 7_000, inForce: [] }))
    screen.line.clear()
    expect(screen.texts).toEqual([
      'starting 3 nodes\n',
      'main 12 s, 47 s left · 5210 ok, 3 fail, 12 unknown\n',
      'main 12 s, 47 s left · 7000 ok, 3 fail, 12 unknown\n',
    ])
  })
})
