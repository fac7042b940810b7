/**
 * Tests history files as they occur in practice. Each has the same stale read, or a valid variant of it, so a file that
 * is misread gives another verdict.
 */
import { detectFormat } from 'porcupine-ts'
import { describe, expect, it } from 'vitest'
import { check, refusal } from './checked-text.ts'

const STALE = [
  ['0', 'invoke', 'write', '1'],
  ['0', 'ok', 'write', '1'],
  [':nemesis', 'info', 'start', '"cut off [n1]"'],
  ['0', 'invoke', 'write', '2'],
  ['0', 'ok', 'write', '2'],
  ['1', 'invoke', 'read', 'nil'],
  ['1', 'ok', 'read', '1'],
] as const

const printed = STALE.map(([process, type, f, value]) => `${process}\t:${type}\t:${f}\t${value}`)
const maps = (process: (name: string) => string, rest = '') =>
  STALE.map(([name, type, f, value]) => `{:process ${process(name)}, :type :${type}, :f :${f}, :value ${value}${rest}}`)
const plain = (name: string) => name

describe('the reader of Jepsen’s text logs', () => {
  it.each<readonly [string, (line: string, at: number) => string]>([
    ['history.txt', (line) => line],
    ['logs of 2014', (line) => `INFO  jepsen.util - ${line}`],
    ['the console of 2017', (line) => `INFO [2017-03-09 17:50:31,885] jepsen worker 0 - jepsen.util ${line}`],
    [
      'the console of 2017, in two lines',
      (line) => `INFO [2017-03-09 17:50:31,885] jepsen worker 0 - jepsen.util\n${line}`,
    ],
    ['logs since 2019', (line, at) => `2020-03-09 17:50:31,88${at}{GMT}\tINFO\t[jepsen worker 0] jepsen.util: ${line}`],
    [
      'logs in JSON',
      (line) => JSON.stringify({ '@timestamp': '2024-01-01T00:00:00.000Z', message: line, logger_name: 'jepsen.util' }),
    ],
  ])('detects and reads the layout of %s', (name, logged) => {
    const text = `${name.startsWith('history') ? '' : `${logged('Everything looks good so far', 0).trim()}\n`}${printed.map(logged).join('\n')}\n`
    expect(detectFormat(text)).toBe('jepsen-log')
    expect(check(text)).toMatchObject({ verdict: 'violation', operations: 3 })
    expect(check(text.replace(/1(?=[^1]*$)/, '2'))).toMatchObject({ verdict: 'linearizable', operations: 3 })
  })

  it('skips the error text after a value, and treats a failed operation as not having happened', () => {
    const lines = [
      '0\t:invoke\t:cas\t[1 2]',
      '0\t:fail\t:cas\t[1 2]\t[:unavailable "n1 is (not) there"]',
      '0\t:invoke\t:write\t1',
      '0\t:info\t:write\t1\t:timeout',
      '0\t:invoke\t:read\tnil',
      '0\t:ok\t:read\t1',
    ]
    expect(check(lines.join('\n'), 'cas-register')).toMatchObject({
      verdict: 'linearizable',
      operations: 2,
      crashed: 1,
    })
  })

  it('names the line of an op that it cannot read', () => {
    for (const line of ['0 ok write 2', '\t:ok\t:write\t2', '0\t:ok\t:write\t[2'])
      expect(refusal([...printed.slice(0, 4), line, ...printed.slice(5)].join('\n'))).toMatchObject({ line: 5 })
  })

  it.each([
    ['another logger', (line: string) => line.replace('jepsen.util', 'my.company.client')],
    ['an interpreter', (line: string) => line.replace('jepsen.util', 'jepsen.generator.interpreter')],
    ['spaces for tabs', (line: string) => line.replace('jepsen.util', 'my.client').replaceAll('\t', ' ')],
  ])('still finds the ops in a log with %s', (_, edit) => {
    const lines = printed.map(
      (line, at) => `2020-03-09 17:50:31,88${at}{GMT}\tINFO\t[jepsen worker 0] jepsen.util: ${line}`,
    )
    expect(check(lines.map(edit).join('\n'))).toMatchObject({ verdict: 'violation', operations: 3 })
    expect(check([...lines.slice(0, 5), ...lines.slice(5).map(edit)].join('\n'))).toMatchObject({ operations: 3 })
    const unknown = edit(lines[6] ?? '').replace('ok', 'return')
    if (unknown.includes('\t')) expect(refusal([...lines.slice(0, 6), unknown].join('\n'))).toMatchObject({ line: 7 })
  })

  it('rejects any line of history.txt that is not an op, except the continuation of an error message', () => {
    for (const line of ['1\t:return\t:read\t1', 'alice\tok\tread\tnil', 'alice ok read nil', 'Everything looks good'])
      expect(refusal([...printed.slice(0, 6), line].join('\n'))).toMatchObject({ line: 7 })
    const error = '1\t:info\t:read\tnil\tERROR: could not serialize access\n  Hint: try again'
    expect(check([...printed.slice(0, 6), error, ''].join('\n'))).toMatchObject({ crashed: 1, operations: 3 })
    expect(refusal([...printed.slice(0, 6), error, '1\t:return\t:read\t1'].join('\n'))).toMatchObject({ line: 9 })
  })

  it('orders concatenated logs by their timestamps, even if they are only milliseconds apart', () => {
    const logged = (clock: string, lines: readonly string[]) =>
      lines.map((line, at) => `2020-03-09 ${clock}${at}0{GMT}\tINFO\t[w] jepsen.util: ${line}`)
    const [write, read] = [printed.slice(3, 5), printed.slice(5)]
    expect(check([...logged('17:50:31,9', read), ...logged('17:50:31,1', write)].join('\n'))).toMatchObject({
      verdict: 'violation',
      orderedByTime: true,
    })
    expect(refusal([...logged('18:00:00,0', write), ...logged('17:00:00,0', write)].join('\n'))).toMatchObject({
      line: 3,
      reason: expect.stringContaining('goes back'),
    })
  })
})

describe('a last line without a newline', () => {
  const txt = ['0\t:invoke\t:write\t12', '0\t:ok\t:write\t12', '1\t:invoke\t:read\tnil', '1\t:ok\t:read\t12'].join('\n')
  const json = (process: (number: number) => unknown) =>
    [
      { process: process(0), type: 'invoke', f: 'write', value: 12 },
      { process: process(0), type: 'ok', f: 'write', value: 12 },
      { process: process(1), type: 'invoke', f: 'read', value: null },
      { process: process(1), type: 'ok', f: 'read', value: 12 },
    ]
      .map((op) => JSON.stringify(op))
      .join('\n')

  it.each([
    ['history.txt', txt],
    ['jsonl', json((number) => number)],
    ['jsonl of clients with names', json((number) => `c${number}`)],
  ])('may be truncated anywhere in %s without causing a false violation', (_, text) => {
    expect(check(text).verdict).toBe('linearizable')
    for (let end = text.lastIndexOf('\n') + 2; end < text.length; end++) {
      const { verdict, tornLine } = check(text.slice(0, end))
      expect([end, verdict]).toEqual([end, tornLine === 4 ? 'linearizable' : 'undecided'])
    }
  })

  it('is read like any other line if it is complete', () => {
    for (const text of [txt, json((number) => `c${number}`)])
      expect(check(text.replace(/12(?=\D*$)/, '7')).verdict).toBe('violation')
    expect(refusal(`${txt.slice(0, -3)}\n`)).toMatchObject({
      line: 4,
      reason: expect.stringContaining('without a value'),
    })
    for (const end of [',', ' // stale', '{}', ' x'])
      expect(refusal(json((number) => `c${number}`) + end)).toMatchObject({ line: 4 })
  })
})

describe('the EDN reader', () => {
  it.each([
    ['a comment before the vector', `; cut from a longer one\n#_ {:not this}, [${maps(plain).join('\n ')}]`],
    ['records', maps(plain).join('\n').replaceAll('{', '#jepsen.history.Op{')],
    ['maps with a namespace', maps(plain).join('\n').replaceAll('{', '#:op{')],
    [
      'names with a namespace',
      maps(plain)
        .join('\n')
        .replaceAll(/:(process|type|f|value) /g, ':op/$1 '),
    ],
    [
      'objects, dates, characters and numbers that are none',
      maps(
        plain,
        ', :error [#object[java.time.Instant 0x6b1274d2 "now"] #inst "2024-01-01" \\a \\newline ##NaN 1M]',
      ).join('\n'),
    ],
    ['all on one line', `[${maps(plain).join(' ')}]`],
  ])('finds the stale read in a file with %s', (_, text) =>
    expect(check(text)).toMatchObject({ verdict: 'violation', operations: 3 }),
  )

  it('accepts invocations that repeat their answers, as in histories completed by Knossos', () => {
    const completed = (read: string, ok: string) => [
      '{:process 0, :type :invoke, :f :write, :value [:x 2]}',
      '{:process 0, :type :ok, :f :write, :value [:x 2]}',
      `{:process 1, :type :invoke, :f :read, :value [:x ${read}]}`,
      `{:process 1, :type :ok, :f :read, :value [:x ${ok}]}`,
    ]
    for (const lines of [completed('2', '2'), completed('2', '2').slice(2)])
      expect(check(lines.join('\n'))).toMatchObject({
        keys: 1,
        verdict: lines.length === 4 ? 'linearizable' : 'violation',
      })
    expect(refusal(completed('1', '2').join('\n'))).toMatchObject({ line: 3 })
  })
})

it('[key, value] tuples are recognized even if the answers are mere acknowledgements', () => {
  const lines = [
    '0\t:invoke\t:acquire\t[:a nil]',
    '0\t:ok\t:acquire\t[:a nil]',
    '1\t:invoke\t:acquire\t[:b nil]',
    '1\t:ok\t:acquire\t[:b nil]',
  ]
  expect(check(lines.join('\n'), 'mutex')).toMatchObject({ verdict: 'linearizable', keys: 2 })
})

it('[key, value] tuples are recognized even if the first read crashed', () => {
  const lines = [
    '0\t:invoke\t:read\t[7 nil]',
    '0\t:info\t:read\t[7 nil]',
    '1\t:invoke\t:read\t[7 nil]',
    '1\t:ok\t:read\t[7 nil]',
  ]
  expect(check(lines.join('\n'))).toMatchObject({ verdict: 'linearizable', keys: 1 })
})

describe('the processes of a history', () => {
  it.each([
    ['names', (name: string) => `"client-${name}"`],
    ['names with spaces', (name: string) => `"worker ${name}"`],
    ['keywords', (name: string) => `:client/${name}`],
    ['numbers as text', (name: string) => `"${name}"`],
  ])('may be identified by %s', (_, process) => {
    const text = maps((name) => (name === ':nemesis' ? name : process(name))).join('\n')
    expect(check(text)).toMatchObject({ verdict: 'violation', operations: 3 })
  })

  it('may continue after an unknown outcome, while that operation stays open', () => {
    const lines = [
      '0\t:invoke\t:write\t1',
      '0\t:info\t:write\t1',
      '0\t:invoke\t:read\tnil',
      '0\t:ok\t:read\tnil',
      '0\t:invoke\t:read\tnil',
      '0\t:ok\t:read\t1',
    ]
    expect(check(lines.join('\n'))).toMatchObject({ verdict: 'linearizable', operations: 3, crashed: 1 })
    expect(check([...lines, '0\t:invoke\t:read\tnil', '0\t:ok\t:read\tnil'].join('\n')).verdict).toBe('violation')
  })
})

describe('numbers that a double cannot hold exactly', () => {
  const written = (write: string, read: string, key = '') =>
    [
      `{"process":0,"type":"invoke","f":"write","value":${write}${key}}`,
      `{"process":0,"type":"ok","f":"write","value":${write}${key}}`,
      `{"process":1,"type":"invoke","f":"read","value":null${key}}`,
      `{"process":1,"type":"ok","f":"read","value":${read}${key}}`,
    ].join('\n')
  const edn = (text: string) =>
    text
      .replaceAll(/"(\w+)":/g, ':$1 ')
      .replaceAll('null', 'nil')
      .replaceAll(/"(\w+)"/g, ':$1')

  it.each([
    ['9007199254740993', '9007199254740992'],
    ['-18446744073709551615', '-18446744073709551616'],
    ['0.1000000000000000000001', '0.1'],
    ['1e400', '1e401'],
    ['1e-400', '0'],
  ])('are not rounded, so %s differs from %s', (write, read) => {
    for (const text of [written(write, read), edn(written(write, read))]) expect(check(text).verdict).toBe('violation')
    for (const text of [written(write, write), edn(written(write, write))])
      expect(check(text).verdict).toBe('linearizable')
  })

  it('are equal if they have the same value in different notations', () => {
    const pairs = [
      ['12345678901234567890N', '12345678901234567890'],
      ['0x20000000000001', '9007199254740993'],
      ['1M', '1'],
      ['1.50000000000000000', '1.5'],
      ['100000000000000000000000', '1e23'],
    ] as const
    for (const [write, read] of pairs) expect(check(edn(written(write, read))).verdict).toBe('linearizable')
  })

  it('are distinguished as keys, and are rejected by a model that does arithmetic', () => {
    const lines = written('1', 'null').split('\n')
    const keyed = lines.map((line, at) =>
      line.replace('}', `,"key":${at < 2 ? '9007199254740993' : '9007199254740992'}}`),
    )
    expect(check(keyed.join('\n'))).toMatchObject({ verdict: 'linearizable', keys: 2 })
    const add = '{"process":0,"type":"invoke","f":"add","value":9007199254740993}'
    expect(refusal(add, 'counter')).toMatchObject({ line: 1, reason: expect.stringContaining('too large') })
    expect(refusal(edn(written('1/3', '1/3')))).toMatchObject({ line: 1, reason: expect.stringContaining('1/3') })
  })
})

it('an ok read without a value is rejected, whereas an ok acquire needs none', () => {
  const lines = ['{:process 0, :type :invoke, :f :read}', '{:process 0, :type :ok, :f :read}']
  expect(refusal(lines.join('\n'))).toMatchObject({ line: 2, reason: expect.stringContaining('without a value') })
  expect(check(lines.join('\n').replaceAll('read', 'acquire'), 'mutex').verdict).toBe('linearizable')
})

describe('a JSON history', () => {
  const ops = STALE.map(([process, type, f, value]) => ({
    process: process === ':nemesis' ? 'nemesis' : Number(process),
    type,
    f,
    value: value === 'nil' ? null : Number(value) || value,
  }))

  it('may be an array on one line or many, or objects that span several lines', () => {
    for (const text of [
      JSON.stringify(ops),
      JSON.stringify(ops, null, 2),
      ops.map((op) => JSON.stringify(op, null, 2)).join('\n'),
    ])
      expect(check(text)).toMatchObject({ verdict: 'violation', operations: 3 })
  })

  it('on a single line has its operations identified by column', () => {
    const checked = check(JSON.stringify(ops))
    if (checked.verdict !== 'violation') throw new Error('the read was stale')
    const [from, to] = checked.failed.columns ?? []
    expect(JSON.stringify(ops).slice((from ?? 0) - 1, (to ?? 0) - 1)).toBe(`${JSON.stringify(ops[5])},`)
    expect(refusal(JSON.stringify([...ops, { process: 1, type: 'ok', f: 'read', value: 1 }])).message).toMatch(
      /^line 1, column \d+: /,
    )
  })
})

describe('a history without any answered operation', () => {
  it.each([
    ['[]', 'no operation of a client'],
    ['{:process :nemesis, :type :info, :f :start, :value nil}', 'no operation of a client'],
    [
      '{"process":0,"type":"invoke","f":"write","value":1}\n{"process":0,"type":"fail","f":"write","value":1}',
      'all operations failed',
    ],
    ['0\t:invoke\t:write\t1\n0\t:info\t:write\t1', 'no operation was answered'],
    ['INFO jepsen.util - Everything is fine', 'no operation of a client'],
  ])('is undecided, with the reason: %j', (text, reason) => {
    expect(check(text)).toMatchObject({ verdict: 'undecided', budget: 'none', reason: expect.stringContaining(reason) })
  })
})

it('the proof says so if a read saw a value whose only write failed', () => {
  const lines = [
    '0\t:invoke\t:write\t638',
    '0\t:fail\t:write\t638\t:timeout',
    '1\t:invoke\t:read\tnil',
    '1\t:ok\t:read\t638',
  ]
  const checked = check(lines.join('\n'))
  expect(checked).toMatchObject({ proof: { sentence: '638 was seen, but the write of 638 failed (line 1)' } })
  const steps = (value: string) => `[[:SHORT :x ${value}] [:r :y nil]]`
  const txns = lines.map((line) =>
    line.replace(/:(?:write|read)/, ':txn').replace(/(638|nil)(.*)$/, (_, value) => steps(value)),
  )
  const txn = txns.map((line, at) => line.replace('SHORT', at < 2 ? 'w' : 'r')).join('\n')
  expect(check(txn, 'multi-register')).toMatchObject({
    proof: { sentence: expect.stringContaining('failed (line 1)') },
  })
  expect(check(txn.replaceAll(' [:r :y nil]', ''), 'multi-register')).toMatchObject({
    key: 'x',
    proof: { sentence: expect.stringContaining('failed (line 1)') },
  })
})
