import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { awdit, cobra, dbcop, plume } from '../../checkers/isolation-ts/files.ts'
import { ordealHere, temporaryFolder } from '../../support/ordeal-command.ts'

type Files = { readonly [name: string]: string | Buffer }
type Step = readonly [f: string, asked: string, answered?: string, type?: string]

function check(files: Files, level = 'strict-serializable', ...args: string[]) {
  const folder = temporaryFolder()
  for (const [name, content] of Object.entries(files)) writeFileSync(join(folder, name), content)
  return ordealHere(['check', 'file' in files ? join(folder, 'file') : folder, '--isolation', level, ...args])
}

function edn(...steps: readonly Step[]): Files {
  const lines = steps.map(
    ([f, asked, answered = asked, type = 'ok'], process) =>
      `{:process ${process}, :type :invoke, :f :${f}, :value ${asked}}\n{:process ${process}, :type :${type}, :f :${f}, :value ${answered}}\n`,
  )
  return { file: lines.join('') }
}

const TRANSFER: Step = ['transfer', '{:from 0, :to 1, :amount 3}']

describe('ordeal check --isolation', () => {
  it.each<[string, (read: number) => Files]>([
    ['Plume', (read) => ({ file: plume(read) })],
    ['AWDIT in UTF-16', (read) => ({ file: Buffer.from(`\ufeff${awdit(read)}`, 'utf16le') })],
    ['dbcop', (read) => ({ 'history.bincode': dbcop(read) })],
    ['Cobra', cobra],
  ])('reads the format of %s', async (_, files) => {
    expect(await check(files(0), 'serializable')).toMatchObject({
      exitCode: 1,
      stdout: expect.stringContaining('Found: write-skew (G2-item)'),
    })
    expect(await check(files(0), 'SNAPSHOT ISOLATION')).toMatchObject({
      exitCode: 0,
      stdout: expect.stringContaining('Allowed at this level: write-skew'),
    })
    expect((await check(files(1), 'serializable')).exitCode).toBe(0)
  })

  it.each<[string, readonly Step[], Step, string, string]>([
    [
      'list-append',
      [['txn', '[[:append 1 1] [:append 2 1]]']],
      ['txn', '[[:r 1 nil] [:r 2 nil]]', '[[:r 1 [1]] [:r 2 [1]]]'],
      '[[:r 1 [1]] [:r 2 nil]]',
      'fractured-read',
    ],
    [
      'rw-register',
      [
        ['txn', '[[:w :x 1]]', 'nil', 'fail'],
        ['txn', '[[:w :x 2] [:r :x nil]]', 'nil', 'info'],
      ],
      ['txn', '[[:r :x nil]]', '[[:r :x 2]]'],
      '[[:r :x 1]]',
      'aborted-read',
    ],
    [
      'long-fork',
      [
        ['write', '[[:w 0 1]]', 'nil', 'info'],
        ['write', '[[:w 1 1]]', 'nil', 'info'],
        ['read', '[[:r 0 1] [:r 1 nil]]'],
      ],
      ['read', '[[:r 0 nil] [:r 1 nil]]', '[[:r 0 1] [:r 1 1]]'],
      '[[:r 0 nil] [:r 1 1]]',
      'long-fork',
    ],
    ['bank', [['read', 'nil', '{0 10, 1 0}'], TRANSFER], ['read', 'nil', '{0 7, 1 3}'], '{0 10, 1 3}', 'wrong-total'],
    [
      'counter',
      [
        ['add', '1'],
        ['add', '2'],
      ],
      ['read', 'nil', '3'],
      '1',
      'stale-read',
    ],
    [
      'set',
      [
        ['add', '1'],
        ['add', '2'],
      ],
      ['read', 'nil', '#{2 1}'],
      '#{2}',
      'stale-read',
    ],
    [
      'independent sets',
      [
        ['add', '[7 1]'],
        ['add', '[8 1]'],
      ],
      ['read', '[7 nil]', '[7 #{1}]'],
      '[7 #{}]',
      'stale-read',
    ],
    [
      'bank that lost an account',
      [['read', 'nil', '{0 10, 1 0}'], TRANSFER],
      ['read', 'nil', '{0 7, 1 3}'],
      '{0 7}',
      'fractured-read',
    ],
    ['bank of vectors', [['read', 'nil', '[10 0]'], TRANSFER], ['read', 'nil', '[7 3]'], '[10 3]', 'wrong-total'],
    [
      'bank without a transfer that succeeded',
      [
        [TRANSFER[0], TRANSFER[1], 'nil', 'fail'],
        ['read', 'nil', '[10 0]'],
      ],
      ['read', 'nil', '[10 0]'],
      '[7 3]',
      'no-order',
      5,
    ],
    ['writes whose value stands in the answer', [['write', 'nil', '3']], ['read', 'nil', '3'], 'nil', 'stale-read'],
    [
      'independent transactions',
      [['txn', '[7 [[:w 1 1]]]']],
      ['txn', '[8 [[:r 1 nil]]]'],
      '[8 [[:r 1 1]]]',
      'garbage-read',
    ],
  ])(
    'reads this kind of Jepsen history and finds its anomaly: %s',
    async (_, before, read, wrong, anomaly, exitCode = 0) => {
      expect((await check(edn(...before, read))).exitCode).toBe(exitCode)
      expect(await check(edn(...before, [read[0], read[1], wrong]))).toMatchObject({
        exitCode: 1,
        stdout: expect.stringContaining(`Found: ${anomaly}`),
      })
    },
  )

  it('asks for --initial if the initial balances of a bank history are unknown', async () => {
    const files = edn(TRANSFER, ['read', 'nil', '{0 7, 1 3}'])
    expect(await check(files)).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('--initial') })
    expect((await check(files, 'serializable', '--initial', '{0 10}')).exitCode).toBe(0)
  })

  it('checks a stored run at another isolation level', async () => {
    const out = temporaryFolder()
    const run =
      'run --system txn-kv --workload append --set isolation=snapshot-isolation --nemesis none --time 3s --seed 1'
    expect((await ordealHere([...run.split(' '), '--out', out])).exitCode).toBe(0)
    const { exitCode, stdout } = await ordealHere([
      'check',
      join(out, 'latest'),
      '--isolation',
      'serializable',
      '--json',
    ])
    expect(exitCode).toBe(1)
    expect(stdout).toContain('G2-item')
    const verbose = await ordealHere(['check', join(out, 'latest'), '--isolation', 'serializable', '--verbose'])
    expect(verbose.stdout).toContain('Witness')
    const unjudged = await ordealHere([
      'check',
      join(out, 'latest'),
      '--isolation',
      'serializable',
      '--checker',
      'stats',
    ])
    expect(unjudged).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('has no effect') })
  })

  it('names the first stale read of a long counter history, with too few steps for a search', async () => {
    const adds = (count: number) => Array.from({ length: count }, (_, at): Step => ['add', `${1 + (at % 4)}`])
    const files = edn(...adds(40), ['read', 'nil', '97'], ...adds(200), ['read', 'nil', '5'])
    const { exitCode, stdout } = await check(files, 'strict-serializable', '--steps', '1000')
    expect(exitCode).toBe(1)
    expect(stdout).toContain('Found: stale-read')
    expect(stdout).toContain('So key x was at least 100, but T81 read 97.')
  })

  it('gives the verdict unknown if nothing was read or the budget ran out', async () => {
    expect((await check(edn(['txn', '[[:w 1 1]]']))).exitCode).toBe(5)
    expect((await check({ file: plume(1) }, 'serializable', '--steps', '1')).exitCode).toBe(5)
  })

  it.each<[Files, string[], string]>([
    [{ file: plume(1) }, ['serialisable'], 'serializable'],
    [{ file: plume(1) }, ['strict-serializable'], 'real-time order needs'],
    [{ file: plume(1) }, ['causal', '--model', 'register'], 'exclude each other'],
    [{ file: plume(1) }, ['causal', '--format', 'elle'], 'dbcop'],
    [{}, ['causal'], 'no logs of Cobra'],
    [edn(['cas', '[1 2]']), ['causal'], "T1: 'cas' is none of"],
    [edn(['txn', '[[:w 1 1]]', '[[:w 1 2]]']), ['causal'], 'other statements than its invocation'],
  ])('refuses wrong input %#', async (files, args, message) => {
    expect(await check(files, ...args)).toMatchObject({ exitCode: 2, stderr: expect.stringContaining(message) })
  })
})

describe('ordeal check of transactions without --isolation', () => {
  function survey(file: string | Buffer, ...args: string[]) {
    const path = join(temporaryFolder(), 'file')
    writeFileSync(path, file)
    return ordealHere(['check', path, ...args])
  }
  const skew = edn(['txn', '[[:r 1 nil] [:append 2 1]]'], ['txn', '[[:r 2 nil] [:append 1 1]]']).file

  it('lists the levels that are kept and broken, shows an anomaly, and exits with 5', async () => {
    const { exitCode, stdout } = await survey(skew)
    expect(exitCode).toBe(5)
    expect(stdout).toMatch(/^\S+ UNKNOWN .* without a promised level: 2 committed/)
    expect(stdout).toContain('add --isolation LEVEL')
    expect(stdout).toMatch(/Kept: read-uncommitted, .* snapshot-isolation, .* strong-session-snapshot-isolation\./)
    expect(stdout).toMatch(/Broken: repeatable-read, serializable, .* strict-serializable\./)
    expect(stdout).toContain('Found: write-skew')
  })

  it('exits with 5 even if no level is broken, and leaves real time undecided in a file without times', async () => {
    const { exitCode, stdout } = await survey(plume(1), '--json')
    expect(exitCode).toBe(5)
    expect(JSON.parse(stdout)).toMatchObject({
      level: null,
      verdict: 'unknown',
      kept: expect.arrayContaining(['read-committed', 'strong-session-serializable']),
      broken: [],
      undecided: ['strong-snapshot-isolation', 'strong-repeatable-read', 'strict-serializable'],
    })
  })
})
