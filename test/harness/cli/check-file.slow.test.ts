/**
 * These tests give `ordeal check` and `porcupine-ts` files in other formats, and histories of objects other than
 * registers.
 */
import { spawnSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { ordeal, ordealHere, temporaryFolder } from '../../support/ordeal-command.ts'
import { ROOT } from '../../support/source-files.ts'

const STACK = [
  '{:process 0, :type :invoke, :f :push, :value [:a 1]}',
  '{:process 0, :type :ok, :f :push, :value [:a 1]}',
  '{:process 1, :type :invoke, :f :pop, :value [:a nil]}',
  '{:process 1, :type :ok, :f :pop, :value [:a nil]}',
]

function fileOf(lines: readonly string[], name = 'history.edn'): string {
  const path = join(temporaryFolder(), name)
  writeFileSync(path, lines.join('\n'))
  return path
}

describe('ordeal check of a file', () => {
  it('detects the format, splits the history by key, and reports the line that cannot be explained', async () => {
    const { exitCode, stdout } = await ordealHere(['check', fileOf(STACK), '--model', 'stack'])
    expect(exitCode).toBe(1)
    expect(stdout).toContain('INVALID')
    expect(stdout).toContain('key "a": no order explains the history up to line 4')
    const valid = fileOf(STACK.with(3, STACK[3]?.replace('nil', '1') ?? ''))
    expect((await ordealHere(['check', valid, '--model', 'stack', '--format', 'jepsen-edn'])).exitCode).toBe(0)
  })

  it.each([
    ['list-append', 'append', [1], []],
    ['cas-register', 'write', 1, null],
  ])('judges the operations that a workload of the model %s writes', async (model, f, seen, nothing) => {
    const op = (type, f, value) => JSON.stringify({ process: 0, type, f, value, key: 'k' })
    const final = JSON.stringify({ process: 'nemesis', type: 'info', f: 'phase', value: { phase: 'final' } })
    const check = (...lines) =>
      ordealHere([
        'check',
        fileOf([op('invoke', f, 1), op('ok', f, 1), ...lines, ''], 'history.jsonl'),
        '--model',
        model,
      ])
    expect((await check(op('invoke', 'read', null), op('ok', 'read', seen))).exitCode).toBe(0)
    const lost = await check(final, op('invoke', 'read', null), op('ok', 'read', nothing))
    expect(lost).toMatchObject({ exitCode: 1, stdout: expect.stringContaining('Found: lost-write') })
  })

  it('checks keys in threads with --workers, but refuses that option for a register history in the native format', async () => {
    const path = fileOf(STACK)
    const args = ['check', path, '--model', 'stack']
    expect(await ordealHere([...args, '--workers', '2'])).toEqual(await ordealHere(args))
    expect(await ordealHere([...args, '--workers', '0'])).toMatchObject({ exitCode: 2 })
    const own = fileOf(['{"process":0,"type":"invoke","f":"read","value":null}'], 'history.jsonl')
    const { exitCode, stderr } = await ordealHere(['check', own, '--model', 'register', '--workers', '2'])
    expect([exitCode, stderr]).toEqual([2, expect.stringContaining('WORKERS_OF_FILE')])
  })

  it('prints one JSON object with --json', async () => {
    const { stdout } = await ordealHere(['check', fileOf(STACK), '--model', 'stack', '--json'])
    expect(JSON.parse(stdout)).toMatchObject({ format: 'jepsen-edn', verdict: 'violation', failed: { completed: 4 } })
  })

  it('accepts the native format with models that are not registers', async () => {
    const lines = [{ type: 'invoke' }, { type: 'ok' }].map((op) =>
      JSON.stringify({ process: 0, f: 'dequeue', value: op.type === 'ok' ? 7 : null, ...op }),
    )
    expect((await ordealHere(['check', fileOf(lines, 'h.jsonl'), '--model', 'fifo-queue'])).exitCode).toBe(1)
  })

  it.each<
    readonly [string, number, readonly (readonly [process: unknown, type: string, value: unknown, rest?: object])[]]
  >([
    [
      'clients with names',
      1,
      [
        ['a', 'invoke', 1],
        ['a', 'ok', 1],
        ['b', 'invoke', null],
        ['b', 'ok', null],
      ],
    ],
    [
      'clients numbered as text',
      1,
      [
        ['0', 'invoke', 1],
        ['0', 'ok', 1],
        ['1', 'invoke', null],
        ['1', 'ok', null],
      ],
    ],
    [
      'clients that continue after info',
      0,
      [
        [0, 'invoke', 1],
        [0, 'info', 1],
        [0, 'invoke', null],
        [0, 'ok', 1],
      ],
    ],
    [
      'times that go back',
      0,
      [
        [0, 'invoke', 1, { time: 9 }],
        [1, 'invoke', null, { time: 8 }],
        [1, 'ok', null, { time: 10 }],
        [0, 'ok', 1, { time: 11 }],
      ],
    ],
    [
      'only failures',
      5,
      [
        [0, 'invoke', 1],
        [0, 'fail', 1],
      ],
    ],
    ['only the nemesis', 5, [['nemesis', 'info', null]]],
  ])('judges a history in the native format with %s', async (_, exitCode, ops) => {
    const lines = ops.map(([process, type, value, rest], at) => {
      const invoked = ops.slice(0, at + 1).findLast((op) => op[0] === process && op[1] === 'invoke')
      const f = process === 'nemesis' ? 'kill' : invoked?.[2] === null ? 'read' : 'write'
      return JSON.stringify({ process, type, f, value, ...rest })
    })
    expect((await ordealHere(['check', fileOf(lines, 'h.jsonl'), '--model', 'register'])).exitCode).toBe(exitCode)
  })

  it.each([
    ['an index that goes back', [{ index: 2 }, { index: 3 }, { index: 0 }, { index: 1 }], 'index'],
    ['a time missing', [{ time: 3 }, { time: 4 }, { time: 1 }, {}], 'no time'],
    ['keys of two types', [{ key: 1 }, { key: 1 }, { key: '1' }, { key: '1' }], 'key'],
    ['an answer without a value', [{}, { value: undefined }, {}, {}], 'without a value'],
  ])('refuses %s with and without a model', async (_, rest, reason) => {
    const lines = ['invoke', 'ok', 'invoke', 'ok'].map((type, at) =>
      JSON.stringify({
        process: at < 2 ? 1 : 0,
        type,
        f: at < 2 ? 'read' : 'write',
        value: at < 2 ? null : 1,
        ...rest[at],
      }),
    )
    const path = fileOf(lines, 'h.jsonl')
    const { exitCode, stderr } = await ordealHere(['check', path, '--model', 'register'])
    expect([exitCode, stderr]).toEqual([2, expect.stringContaining(reason)])
    expect(await ordealHere(['check', path])).toMatchObject({ exitCode: 2, stderr: expect.stringContaining(reason) })
  })

  it('skips a truncated last line and reports that, with numbered and with named clients', async () => {
    for (const name of [0, '"c"']) {
      const lines = [
        '"type":"invoke","f":"write","value":1}',
        '"type":"ok","f":"write","value":1}',
        '"type":"invoke","f":"re',
      ]
      const path = fileOf(
        lines.map((line) => `{"process":${name},${line}`),
        'h.jsonl',
      )
      const { exitCode, stdout, stderr } = await ordealHere(['check', path, '--model', 'register'])
      expect([exitCode, stdout + stderr]).toEqual([0, expect.stringContaining('last')])
      const json = await ordealHere(['check', path, '--model', 'register', '--json'])
      expect(JSON.parse(json.stdout)).toMatchObject(name === 0 ? { leftOut: [expect.any(String)] } : { tornLine: 3 })
    }
  })

  it('ignores --trust-plugins', async () => {
    expect((await ordealHere(['check', fileOf(STACK), '--model', 'stack', '--trust-plugins'])).exitCode).toBe(1)
  })

  it('names the types when a string is read but the equal-looking number was written', async () => {
    const ops = [1, 1, null, '1'].map((value, at) =>
      JSON.stringify({ process: 0, type: at % 2 === 0 ? 'invoke' : 'ok', f: at < 2 ? 'write' : 'read', value }),
    )
    const { stdout } = await ordealHere(['check', fileOf(ops, 'h.jsonl'), '--model', 'register'])
    expect(stdout).toContain('a string, but only the number 1 was written')
  })

  it('distinguishes 64-bit numbers that differ by one', async () => {
    const lines = [
      'invoke write 9007199254740993',
      'ok write 9007199254740993',
      'invoke read null',
      'ok read 9007199254740992',
    ]
    const ops = lines
      .map((args) => args.split(' '))
      .map(([type, f, value]) => `{"process":0,"type":"${type}","f":"${f}","value":${value}}`)
    expect((await ordealHere(['check', fileOf(ops, 'h.jsonl'), '--model', 'register'])).exitCode).toBe(1)
  })

  it('accepts an initial state with --initial, and `list models` shows an example of one', async () => {
    const lines = [
      '{"process":0,"type":"invoke","f":"read","value":null}',
      '{"process":0,"type":"ok","f":"read","value":5}',
      '{"process":0,"type":"invoke","f":"write","value":6}',
      '{"process":0,"type":"ok","f":"write","value":6}',
    ]
    const args = ['check', fileOf(lines, 'h.jsonl'), '--model', 'register']
    expect((await ordealHere(args)).exitCode).toBe(1)
    expect((await ordealHere([...args, '--initial', '5'])).exitCode).toBe(0)
    expect((await ordealHere(['list', 'models', 'multi-register'])).stdout).toContain(`--initial '{"x": 0, "y": 0}'`)
  })

  it('exits with 5 and the reason when the search budget is spent, in every format', async () => {
    const lines = Array.from({ length: 9 }, (_, process) => ({
      process,
      type: 'invoke',
      f: 'write',
      value: process % 2,
    }))
    const ops = [...lines, ...lines.map((op) => ({ ...op, type: 'ok' }))].map((op) => JSON.stringify(op))
    for (const path of [fileOf(ops, 'h.jsonl'), fileOf([`[${ops.join()}]`], 'h.json')]) {
      const { exitCode, stdout } = await ordealHere(['check', path, '--model', 'cas-register', '--steps', '3'])
      expect([exitCode, stdout]).toEqual([5, expect.stringContaining('steps')])
    }
  })

  it.each([
    [['--model', 'stack', '--steps', 'many'], STACK, 'OPTION_VALUE', '5000000'],
    [['--model', 'stack', '--initial', '7'], STACK, 'HISTORY_MALFORMED', 'the first state of stack is a list'],
    [['--model', 'stack', '--format', 'edn'], STACK, 'UNKNOWN_FORMAT', 'unknown format'],
    [['--model', 'stak'], STACK, 'UNKNOWN_MODEL', "Did you mean 'stack'?"],
    [[], STACK.map((line) => line.replace(':pop', ':peek')), 'MODEL_MISSING', '--model'],
    [
      ['--model', 'stack'],
      STACK.toSpliced(2, 0, STACK[1]),
      'HISTORY_MALFORMED',
      'line 3: process 0 completes what it did not invoke',
    ],
    [['--model', 'stack', '--format', 'jsonl'], STACK, 'HISTORY_MALFORMED', 'line 1: not JSON'],
    [['--model', 'stack', '--checker', 'stats'], STACK, 'CHECKER_UNSUPPORTED', 'only linearizability'],
  ])('exits with 2 for wrong input with the options %j', async (args, lines, code, text) => {
    const { exitCode, stdout, stderr } = await ordealHere(['check', fileOf(lines), ...args])
    expect([exitCode, stdout]).toEqual([2, ''])
    expect(stderr).toContain(`(${code})`)
    expect(stderr).toContain(text)
  })
})

describe('porcupine-ts check', () => {
  const run = (...args: readonly string[]) => {
    const command = [join(ROOT, 'checkers/porcupine-ts/bin/porcupine-ts.js'), ...args]
    const { status, stdout, stderr } = spawnSync(process.execPath, command, { encoding: 'utf8' })
    return { status, stdout, stderr }
  }

  it('prints the JSON of ordeal check without its summary, with the same exit code', async () => {
    const path = fileOf(STACK)
    const args = ['check', path, '--model', 'stack', '--json']
    const { summary: _, ...ours } = JSON.parse((await ordealHere(args)).stdout)
    expect(run(...args)).toEqual({ status: 1, stdout: `${JSON.stringify(ours)}\n`, stderr: '' })
  })

  it('shows progress on stderr once the check has taken two seconds', () => {
    // The checker must decide if some of forty crashed even increments add up to an odd number, and it has no shortcut
    // for that.
    const adds = Array.from({ length: 40 }, (_, i) => `${i}\t:invoke\t:add\t${2 * (7 ** 12 + i * 3 ** (i % 20))}`)
    const path = fileOf([...adds, '99\t:invoke\t:read\tnil', `99\t:ok\t:read\t${20 * 7 ** 12 + 1}`], 'history.txt')
    // The two seconds begin when the thread that prints has started, which can take seconds on a busy machine.
    const { stdout, stderr } = run('check', path, '--model', 'counter', '--time-limit', '6s', '--steps', '1G')
    expect(stdout).toContain('its time ran out')
    expect(stderr).toContain(`checking ${path}: 2 s`)
  })

  it('exits with 2 for an unreadable line or wrong arguments, and explains the error', () => {
    const torn = run('check', fileOf(STACK.toSpliced(2, 0, STACK[1])), '--model', 'stack')
    expect(torn).toMatchObject({ status: 2, stdout: '', stderr: expect.stringContaining('error: line 3: process 0') })
    for (const args of [[], ['check', 'nowhere', '--model', 'stack'], ['check', 'x'], ['check', 'x', '--nodel']])
      expect(run(...args)).toMatchObject({ status: 2, stdout: '', stderr: expect.stringMatching(/^error: /) })
    expect(run('--help')).toMatchObject({ status: 0, stdout: expect.stringContaining('semaphore:N') })
  })
})

it('ordeal check judges a file with a model from a plugin, but only in the native format', async () => {
  const folder = temporaryFolder()
  const model = `export default {
  name: 'clock',
  summary: 'an hour that goes from 12 to 1',
  initial: 12,
  apply: (hour, { f, answered }) => (f === 'tick' ? (hour % 12) + 1 : answered === hour ? hour : undefined),
}`
  writeFileSync(join(folder, 'clock.mjs'), model)
  const ops = (seen: number) =>
    [
      ['tick', null],
      ['read', seen],
    ]
      .flatMap(([f, value]) => [
        { process: 0, type: 'invoke', f, value: null },
        { process: 0, type: 'ok', f, value },
      ])
      .map((op) => JSON.stringify(op))
      .join('\n')
  writeFileSync(join(folder, 'right.jsonl'), `${ops(1)}\n`)
  writeFileSync(join(folder, 'wrong.jsonl'), `${ops(13)}\n`)
  const judged = (file: string) =>
    ordeal(['check', file, '--plugin', './clock.mjs', '--model', 'clock'], { cwd: folder })
  expect(await judged('right.jsonl')).toMatchObject({ exitCode: 0 })
  expect(await judged('wrong.jsonl')).toMatchObject({ exitCode: 1 })
  const edn = '{:process 0, :type :invoke, :f :tick, :value nil}\n{:process 0, :type :ok, :f :tick, :value nil}\n'
  writeFileSync(join(folder, 'other.edn'), edn)
  expect(await judged('other.edn')).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining('FORMAT_OF_OWN_MODEL'),
  })
})
