/** Tests the files that people really have: logs of several threads or tests, excerpts, drains and archives. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { historyText, operationsInText } from 'porcupine-ts'
import { readHistoryText } from 'porcupine-ts/workers'
import { describe, expect, it } from 'vitest'
import { ednOf, inTurn } from '../../../support/jepsen-text.ts'
import { temporaryFolder } from '../../../support/ordeal-command.ts'
import { check, refusal } from './checked-text.ts'

const logged = (ms: number, op: string, logger = 'util') =>
  `2023-01-02 03:04:05,${ms}{GMT}\tINFO\t[w] jepsen.${logger}: ${op}\n`

describe('a history whose times step back once', () => {
  const ops = ['0 :invoke :write 1', '0 :ok :write 1', '1 :invoke :read nil', '1 :ok :read nil']
  const later = ['2 :invoke :write 2', '3 :invoke :write 3', '2 :ok :write 2', '3 :ok :write 3']

  it.each([
    [[100, 110, 110, 120, 202, 201, 210, 211]],
    [[100, 110, 109, 120, 201, 202, 210, 211]],
    [[100, 110, 110, 120, 240, 201, 250, 251]],
  ])('shows a stale read within one millisecond in a log with the times %j', (times) => {
    expect(check([...ops, ...later].map((op, at) => logged(times[at], op)).join('')).verdict).toBe('violation')
  })

  it('shows it in EDN too', () => {
    const times = [1, 2, 2, 3, 5, 4, 6, 7]
    expect(check(ednOf([...ops, ...later].map((op, at) => `${op} :time ${times[at]}`))).verdict).toBe('violation')
  })
})

describe('a log of several tests', () => {
  const test = logged(100, '0 :invoke :write 1') + logged(100, '0 :ok :write 1')

  it.each([
    ['Running test:', 3],
    ['Run complete, writing', 4],
  ])('is refused where the second begins, after "%s"', (marker, line) => {
    const between = logged(100, marker, 'core')
    expect(refusal(test + between + test)).toMatchObject({ line, reason: expect.stringContaining('second test') })
    expect(check(between + test + between).verdict).toBe('linearizable')
  })
})

describe('a history that leaves something out', () => {
  it('takes an operation without :f for a transaction, and pairs operations without :process by their steps', () => {
    const { operations, ...flags } = operationsInText(`{:type :invoke, :value [[:r 1 nil]]}
      {:type :invoke, :value [[:append 1 2]]}
      {:type :ok, :value [[:append 1 2]]}
      {:type :ok, :value [[:r 1 [2]]]}`)
    expect(operations.map(({ invocation, completion }) => [invocation.f, invocation.line, completion?.line])).toEqual([
      ['txn', 1, 4],
      ['txn', 2, 3],
    ])
    expect([flags.lacksSessions, flags.lacksRealTime]).toEqual([true, undefined])
  })

  it('has no real time if a completion fits several invocations', () => {
    const [invoke, ok] = ['invoke', 'ok'].map((type) => `{:type :${type}, :f :read, :value nil}\n`)
    expect(operationsInText(invoke + invoke + ok + ok).lacksRealTime).toBe(true)
  })

  it('is refused if only some operations lack a process', () => {
    expect(refusal(`${ednOf(['0 :invoke :write 1'])}{:type :ok, :f :write, :value 1}`).reason).toContain('no process')
  })

  it('orders completions by their index, and reads one that is printed twice once', () => {
    const text = ednOf(['0 :ok :read 1 :index 9', '0 :ok :write 1 :index 4', '0 :ok :read 1 :index 9'])
    expect(operationsInText(text).operations.map(({ invocation }) => invocation.line)).toEqual([2, 1])
  })

  it('can refute linearizability with completions alone, but never confirm it', () => {
    expect(check(ednOf(['0 :ok :write 1', '1 :ok :read 2'])).verdict).toBe('violation')
    expect(check(ednOf(['0 :ok :write 1', '1 :ok :read nil']))).toMatchObject({ verdict: 'undecided', budget: 'none' })
  })
})

describe("Jepsen's and Maelstrom's names for operations", () => {
  const filled = inTurn([':enqueue 1'], [':enqueue 2'])

  it.each([
    ['unordered-queue', '[2 1]', 'linearizable'],
    ['unordered-queue', '[2]', 'violation'],
    ['fifo-queue', '[1 2]', 'linearizable'],
    ['fifo-queue', '[2 1]', 'violation'],
  ])('judge a %s that is drained of %s as %s', (model, drained, verdict) => {
    expect(check(ednOf([...filled, ...inTurn([':drain nil', drained])]), model).verdict).toBe(verdict)
  })

  it('let a drain of unknown outcome take any number of values', () => {
    const drains = ['5 :invoke :drain nil', '5 :info :drain nil', ...inTurn([':drain nil', '[]'])]
    expect(check(ednOf([...filled, ...drains]), 'fifo-queue').verdict).toBe('linearizable')
  })

  it('drain each independent key by itself', () => {
    const text = ednOf(inTurn([':enqueue [7 1]'], [':enqueue [8 2]'], [':drain [7 nil]', '[7 [1]]']))
    expect(check(text, 'fifo-queue')).toMatchObject({ verdict: 'linearizable', keys: 2 })
  })

  it('take a broadcast for an add', () => {
    expect(check(ednOf(inTurn([':broadcast 1'], [':read nil', '[1]'])), 'set').verdict).toBe('linearizable')
  })
})

describe('the explanation of a file', () => {
  const textOf = (ops) => historyText('h', check(ednOf(ops)))

  it('says that Knossos accepts a read of nil, but only if that is the whole difference', () => {
    const ops = inTurn([':write 1'], [':read nil'])
    expect(textOf(ops)).toContain('Knossos takes an ok read of nil as unknown, and accepts this file')
    expect(textOf([...ops, ...inTurn([':read nil', '9'])])).toContain('as unknown. Here')
  })

  it('shortens a long value', () => {
    expect(textOf(inTurn([':write 1'], [':read nil', `"${'x y'.repeat(9000)}"`])).length).toBeLessThan(1500)
  })

  it('blames a failed write only if it began before the read ended', () => {
    const [read, write] = [inTurn([':read nil', '4']), ['1 :invoke :write 4', '1 :fail :write 4']]
    expect(textOf([...write, ...read])).toContain('the write of 4 failed')
    expect(textOf([...read, ...write])).toContain('--initial')
  })

  it('says that an invocation has no key', () => {
    expect(
      refusal(ednOf(['0 :invoke :write 1', '0 :ok :write 1 :key "k"']).replace(/^/, '[').concat(']')).reason,
    ).toContain('line 1 has no key')
  })
})

it.each([
  ['test.jepsen', Buffer.from('JEPSEN\0\0\0\x01\xc0', 'latin1'), /Jepsen's binary store file.*history\.edn/],
  ['test.fressian', Buffer.from([0xc0, 0xe8]), /Jepsen's binary store file/],
  ['store.zip', Buffer.from('PK\x03\x04\x14\0'), /zip archive/],
  ['store.tgz', gzipSync(`${'store/'.padEnd(257, '\0')}ustar\0`), /tar archive/],
])('names %s as what it is', (name, bytes, message) => {
  const path = join(temporaryFolder(), name)
  writeFileSync(path, bytes)
  expect(() => readHistoryText(path)).toThrow(message)
})
