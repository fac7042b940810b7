import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { awdit, cobra, dbcop, plume } from '../../checkers/isolation-ts/files.ts'
import { ordealHere, temporaryFolder } from '../../support/ordeal-command.ts'

type Step = readonly [f: string, asked: string, answered?: string]

async function check(file: string | Buffer | { [name: string]: Buffer }, level: string, ...args: string[]) {
  const folder = temporaryFolder()
  const files = typeof file === 'string' || Buffer.isBuffer(file) ? { file } : file
  for (const [name, content] of Object.entries(files)) writeFileSync(join(folder, name), content)
  const path = 'file' in files ? join(folder, 'file') : folder
  const { exitCode, stdout, stderr } = await ordealHere(['check', path, '--isolation', level, ...args])
  const text = `${stdout}${stderr}`
  expect(text).not.toContain('undefined')
  return { exitCode, text }
}

const says = (exitCode: number, text: string) => ({ exitCode, text: expect.stringContaining(text) })

/** Writes the steps one after another, all in one process. */
function edn(...steps: readonly Step[]): string {
  const line = (type: string, f: string, value: string) => `{:process 0, :type :${type}, :f :${f}, :value ${value}}\n`
  return steps.map(([f, asked, answered = asked]) => line('invoke', f, asked) + line('ok', f, answered)).join('')
}

const txns = (...values: readonly string[]) => edn(...values.map((value): Step => ['txn', value]))
const completions = (text: string) => text.replace(/.*:invoke.*\n/g, '')
const without = (field: string, text: string) => text.replace(new RegExp(`:${field} [^,]*, `, 'g'), '')

describe('a bank history of Jepsen', () => {
  const transfer = (amount: number): Step => ['transfer', `{:from 0, :to 1, :amount ${amount}}`]
  const read = (balances: string): Step => ['read', 'nil', balances]

  it.each<[string, readonly Step[]]>([
    ['an emptied account', [read('{0 9, 1 0}'), transfer(9), read('{0 nil, 1 9}')]],
    ['an account without transfers', [read('{0 9, 1 0, 2 0}'), transfer(1), read('{0 8, 1 1, 2 nil}')]],
    ['the first read', [read('{0 9, 1 nil}'), transfer(1), read('{0 8, 1 1}')]],
    ['a vector', [read('[9 0]'), read('[9 nil]'), transfer(1)]],
  ])('is invalid with a balance of nil in %s', async (_, steps) => {
    expect(await check(edn(...steps), 'read-committed')).toEqual(says(1, ':nil-balance'))
    expect((await check(edn(...steps).replace(/(?<=\d )nil/, '0'), 'serializable')).exitCode).toBe(0)
  })

  it('asks for the first balances with the names that its accounts have', async () => {
    const file = edn(['transfer', '[7 {:from 0, :to 1, :amount 2}]'], ['read', '[7 nil]', '[7 {0 98, 1 2}]'])
    const [, initial = ''] = /--initial '(.*)'/.exec((await check(file, 'serializable')).text) ?? []
    expect((await check(file, 'serializable', '--initial', initial)).exitCode).toBe(0)
  })

  it('gets a note on a negative balance', async () => {
    const overdrawn = edn(read('{0 9, 1 0}'), transfer(12), read('{0 -3, 1 12}'))
    expect(await check(overdrawn, 'serializable')).toEqual(says(0, 'T5 read a negative balance, -3 in account 0.'))
    expect((await check(edn(read('{0 9, 1 0}')), 'serializable')).text).not.toContain('negative')
  })
})

describe('a history with independent keys', () => {
  const add: Step = ['add', '[3 1]']

  it.each(['[3 1 2]', '[4 1]', '[3]', '1', 'nil'])(
    'is refused if the read of a key is answered with %s',
    async (answer) => {
      expect(await check(edn(add, ['read', '[3 nil]', answer]), 'si')).toEqual(says(2, 'line 4 is not [3 value]'))
    },
  )

  it('is refused if a write is answered for another key, or a read names no key', async () => {
    expect(await check(edn(['add', '[3 1]', '[4 1]']), 'si')).toEqual(says(2, 'line 2 is not [3 value]'))
    expect(await check(edn(add, ['read', 'nil', '[0 1 2]']), 'si')).toEqual(says(2, 'is not [key value]'))
  })

  it('is told from a set of two elements, also without invocations', async () => {
    const keyed = edn(add, ['read', '[3 nil]', '[3 #{1}]'])
    const plain = edn(['add', '3'], ['add', '1'], ['read', 'nil', '[3 1]'])
    for (const file of [keyed, plain, completions(keyed), completions(plain)])
      expect((await check(file, 'strong-session-serializable')).exitCode).toBe(0)
  })
})

describe('read uncommitted', () => {
  const writers = ['[[:append 1 1] [:append 2 1]]', '[[:append 1 2] [:append 2 2]]', '[[:r 1 [1 2]]]']

  it('puts an append that no read shows after those that a read shows', async () => {
    expect(await check(txns(...writers, '[[:r 2 [2]]]'), 'read-uncommitted')).toEqual(says(1, 'write-cycle (G0)'))
    expect((await check(txns(...writers, '[[:r 2 [1]]]'), 'read-uncommitted')).exitCode).toBe(0)
  })

  it('is not called broken if only a part of the history leaves an append unread', async () => {
    const { exitCode, text } = await check(txns(...writers, '[[:r 2 [2]]]', '[[:r 2 [1 2]]]'), 'serializable')
    expect(exitCode).toBe(1)
    expect(text).toContain('which breaks read-committed')
  })
})

describe('a history that leaves something out', () => {
  const whole = txns('[[:append 1 1] [:append 2 1]]', '[[:r 1 [1]] [:r 2 [1]]]')
  const fractured = whole.replaceAll('[:r 2 [1]]', '[:r 2 []]')
  const stale = whole.replaceAll('[1]', '[]')

  it.each<[string, (text: string) => string]>([
    [':f', (text) => without('f', text)],
    [':process', (text) => without('process', text)],
    ['invocations', completions],
    ['all three', (text) => without('f', without('process', completions(text)))],
  ])('is judged without %s', async (_, cut) => {
    expect((await check(cut(whole), 'serializable')).exitCode).toBe(0)
    for (const level of ['serializable', 'strong-session-serializable', 'strict-serializable'])
      expect(await check(cut(fractured), level)).toEqual(says(1, 'fractured-read'))
  })

  it('is unknown at a level that needs what is missing', async () => {
    const untimed = await check(completions(whole), 'strict-serializable')
    expect(untimed).toEqual(says(5, 'needs real-time order'))
    expect(untimed.text).not.toContain('VALID')
    const anonymous = without('process', completions(stale))
    expect(await check(anonymous, 'strong-session-serializable')).toEqual(says(5, 'needs sessions'))
  })

  it('is judged by the order that it does record', async () => {
    expect(await check(completions(stale), 'strict-serializable')).toEqual(says(1, '(G-single-process)'))
    expect(await check(without('process', stale), 'strict-serializable')).toEqual(says(1, '(G-single-realtime)'))
    expect((await check(without('process', whole), 'strong-session-serializable')).exitCode).toBe(0)
  })

  it('is listed as keeping every level if it keeps real-time order without processes', async () => {
    const path = join(temporaryFolder(), 'file')
    writeFileSync(path, without('process', whole))
    const { stdout } = await ordealHere(['check', path, '--json'])
    expect(JSON.parse(stdout)).toMatchObject({ kept: expect.arrayContaining(['strict-serializable']), undecided: [] })
  })

  it('keeps the name without a suffix in the JSON', async () => {
    const { anomalies } = JSON.parse((await check(stale, 'strict-serializable', '--json')).text)
    expect(anomalies).toMatchObject([{ name: 'G-single', pattern: 'stale-read', elleName: 'G-single-process' }])
  })
})

describe('the advice for a value that nobody wrote', () => {
  it.each([
    ['one value', txns('[[:r 1 7] [:r 2 7] [:w 3 1]]')],
    ['several values', txns('[[:r :a 7] [:r :b "x"] [:r :c nil]]', '[[:w :a 1]]', '[[:r :a 1]]')],
    ['keys that start at 0', 'r(1,7,0,0)\nr(2,0,0,0)\nw(3,1,0,0)\n'],
  ])('makes a history of registers valid: %s', async (_, file) => {
    const [, initial = ''] = /--initial '(.*)'/.exec((await check(file, 'serializable')).text) ?? []
    expect((await check(file, 'serializable', '--initial', initial)).exitCode).toBe(0)
  })

  it.each([
    ['a register with two such values', txns('[[:r 1 7]]', '[[:r 1 8]]')],
    ['a list', txns('[[:r 1 [7]]]')],
    ['a set', edn(['add', '1'], ['read', 'nil', '#{1 7}'])],
  ])('does not name --initial for %s', async (_, file) => {
    const { exitCode, text } = await check(file, 'serializable')
    expect(exitCode).toBe(1)
    expect(text).not.toContain('--initial')
  })

  it('names the reads of an excerpt that contradict each other', async () => {
    expect(await check(txns('[[:r 1 [7 8]]]', '[[:r 1 [9]]]'), 'si')).toEqual(
      says(1, 'T1 and T3 are an incompatible-order'),
    )
    expect((await check(txns('[[:r 1 [7 8]]]', '[[:r 1 [7]]]'), 'si')).text).not.toContain('incompatible')
  })
})

describe('the files of other checkers', () => {
  const session = (read: number, version: number | null) => [
    {
      events: [{ Read: { variable: read, version } }, { Write: { variable: 3 - read, version: read } }],
      committed: true,
    },
  ]
  const sessions = (version: number | null) => [session(1, null), session(2, version)]

  it.each<[string, (version: number | null) => string]>([
    ['JSON', (version) => JSON.stringify({ params: { id: 0 }, info: 'test', data: sessions(version) }, null, 2)],
    ['JSON without a header', (version) => JSON.stringify(sessions(version))],
    ['.hist', (version) => `// skew\n[x==? y:=1] [y:=5]!\n---\n[y==${version ?? '?'} x:=2]\n`],
  ])('are read in the %s of dbcop', async (_, file) => {
    expect(await check(file(null), 'serializable')).toEqual(says(1, 'T2.0 read null from key'))
    expect(await check(file(0), 'serializable', '--format', 'dbcop')).toEqual(says(1, 'write-skew'))
    expect((await check(file(1), 'serializable')).exitCode).toBe(0)
  })

  it('are read in the binary format of dbcop if --format names it', async () => {
    expect(await check(dbcop(0), 'serializable', '--format', 'dbcop')).toEqual(says(1, 'write-skew'))
  })

  it('are explained with the ids of Cobra', async () => {
    expect(await check(cobra(0), 'serializable')).toEqual(
      says(1, "T1 read null from key 1 and missed T2's write of 2."),
    )
  })

  it('get a note where a level means something else in their tools', async () => {
    expect(await check(awdit(1), 'strong-session-read-committed')).toEqual(says(0, 'monotonic-read-committed here'))
    expect(await check(plume(0), 'repeatable-read')).toEqual(says(1, 'weaker than read-atomic'))
    expect(await check(awdit(1), 'causal')).toEqual(says(0, '--isolation strong-session-causal'))
    expect((await check(awdit(1), 'strong-session-causal')).text).not.toContain('AWDIT')
    expect((await check(txns('[[:r 1 nil]]'), 'read-committed')).text).not.toContain('AWDIT')
  })
})

describe('a file that cannot be judged', () => {
  const deep = `${'['.repeat(20_000)}${']'.repeat(20_000)}`
  const json = `{"process": 0, "type": "invoke", "f": "txn", "value": ${deep}}`

  it.each([
    ['EDN', txns(deep)],
    ['JSON lines', `${json}\n`],
    ['JSON', `[${json}]`],
    ['a log', `0\t:invoke\t:txn\t${deep}\n`],
    ['the JSON of dbcop', `[[{"events": ${deep}, "committed": true}]]`],
  ])('is refused if it is nested too deeply in %s', async (_, file) => {
    expect(await check(file, 'serializable')).toEqual(says(2, 'nested deeper than 500'))
  })

  it.each<[Step, string]>([
    [['txn', '[[:rp :odd nil]]', '[[:rp :odd {1 3}]]'], 'predicate reads'],
    [['txn', '[[:w 1 {:a 1}]]'], 'is no operation'],
    [['txn', '[[:r 1 nil] []]'], 'a list of statements'],
    [['txn', '[7 [[:r]]]'], 'a list of statements'],
  ])('is refused with the true reason: %j', async (step, reason) => {
    expect(await check(edn(step), 'serializable')).toEqual(says(2, reason))
  })
})
