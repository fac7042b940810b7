/** These tests give `ordeal check` the files and folders of Jepsen, Maelstrom and etcd's robustness tests. */
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { timeLimitOf } from '../../../harness/execute/check/check-options.ts'
import { checked, folderOf, ofOps, ofText, says } from '../../support/checked-files.ts'
import { ednOf, inTurn } from '../../support/jepsen-text.ts'
import { ordealHere } from '../../support/ordeal-command.ts'

const unanswered = (process, op) => [`${process} :invoke ${op}`, `${process} :info ${op}`]
const jsonl = (...ops) => ops.map((op) => `${JSON.stringify({ process: 0, ...op })}\n`).join('')

describe('ordeal check without options', () => {
  it.each([
    [inTurn([':write 1'], [':read nil', '2']), 1, 'Chose --model register'],
    [inTurn([':write [0 1]'], [':cas [0 [1 2]]']), 0, 'Chose --model cas-register'],
    [inTurn([':add 1'], [':read nil', '1']), 0, 'Chose --model counter'],
    [inTurn([':add 1'], [':read nil', '#{1}']), 0, 'Chose set-full'],
    [inTurn([':enqueue 1'], [':drain nil', '[1]']), 0, 'Chose total-queue'],
    [inTurn([':enqueue 1'], [':dequeue nil', '1']), 2, '--model fifo-queue, --model unordered-queue'],
    [inTurn([':write 1'], [':read nil', '[2]']), 2, 'line 4'],
    [inTurn([':txn [[:append 1 1]]']), 5, 'serializable'],
  ])('judges %j with the exit code %i, and says "%s"', async (ops, exitCode, text) => {
    expect(await ofOps(ops)).toEqual(says(exitCode, text))
  })

  it('keeps the choice out of the JSON', async () => {
    const path = join(folderOf({ 'h.edn': ednOf(inTurn([':push 1'])) }), 'h.edn')
    const { stdout, stderr } = await ordealHere(['check', path, '--json'])
    expect([JSON.parse(stdout).model, stderr]).toEqual(says('stack', 'Chose --model stack'))
  })

  it('limits a search to 50 s, unless the user sets a limit', () => {
    expect([{}, { steps: '1G' }, { timeLimit: '1m30s' }].map(timeLimitOf)).toEqual(['50000ms', undefined, '90000ms'])
  })
})

describe('the totals of a file', () => {
  const sends = [1, 2, 3].map((value) => [`:send [[:send 0 ${value}]]`, `[[:send 0 [${value - 1} ${value}]]]`])

  it.each([
    [[[':add 1'], [':add 2'], [':add 3'], [':read nil', '#{1}']], 1, '3 writes acknowledged, 2 lost, 0 duplicated'],
    [
      [[':enqueue 1'], [':enqueue 2'], [':drain nil', '[1 1]']],
      1,
      '2 messages confirmed, 1 lost, 1 duplicated (allowed)',
    ],
    [[...sends, [':poll [[:poll]]', '[[:poll {0 [[0 1] [1 2] [2 3]]}]]']], 0, '3 records acknowledged, 0 lost'],
    [[...sends, [':poll [[:poll]]', '[[:poll {0 [[2 3]]}]]']], 1, '3 records acknowledged, at least 2 lost'],
    [[[':write 1'], [':read nil', '1']], 0, '1 write acknowledged, 0 lost, 0 missed by reads'],
    [
      [[':write 1'], [':write 2'], [':read nil', '1'], [':read nil', '2']],
      1,
      '2 writes acknowledged, at least 1 missed by reads; losses not checked',
    ],
    [[[':push 1']], 0, 'losses, duplicates and stale reads not checked'],
  ])('count %j', async (ops, exitCode, text) => {
    expect(await ofOps(inTurn(...ops))).toEqual(says(exitCode, `Totals: ${text}`))
  })

  it('are left out if dequeues of unknown outcome may have taken some of the missing values', async () => {
    const ops = [
      ...inTurn([':enqueue 1'], [':enqueue 2']),
      ...unanswered(7, ':dequeue nil'),
      ...inTurn([':drain nil', '[]']),
    ]
    expect(await ofOps(ops)).toEqual([1, expect.not.stringContaining('Totals')])
  })
})

describe("ordeal check of a file in ordeal's own format", () => {
  const read = ['invoke', 'ok'].map((type) => ({ type, f: 'read', value: type === 'ok' ? 4 : null }))
  const write = ['invoke', 'fail'].map((type) => ({ type, f: 'write', value: 4 }))

  it('chooses its model, and blames no write that began after the read', async () => {
    expect(await ofText('h.jsonl', jsonl(...read, ...write))).toEqual(says(1, '--initial'))
    expect(await ofText('h.jsonl', jsonl(...write, ...read))).toEqual(says(1, 'aborted-read'))
  })

  it.each([[[]], [['--model', 'register']]])('refuses deep nesting with the options %j', async (args) => {
    const text = jsonl(write[0], { ...write[1], error: 'DEEP' }).replace('"DEEP"', '['.repeat(9000) + ']'.repeat(9000))
    expect(await ofText('h.jsonl', text, ...args)).toEqual(says(2, 'nested deeper than 500'))
  })
})

describe("ordeal check of a Jepsen test's folder", () => {
  const history = ednOf(inTurn([':add 1'], [':read nil', '[]']))

  it.each([[[]], [['--model', 'set']], [['--checker', 'set-full']]])(
    'reads its history with the options %j',
    async (args) => {
      expect(await checked(folderOf({ 'history.edn': history, 'test.jepsen': 'JEPSEN\0' }), ...args)).toEqual(
        says(1, 'history.edn'),
      )
    },
  )

  it.each([
    ['its only test, when the link latest is missing', { 'set/20240106T1/history.edn': history }, 1, '20240106T1'],
    ['its log, when history.edn is empty', { 'history.edn': '', 'jepsen.log': '0 :invoke :push 1\n' }, 5, 'jepsen.log'],
    ['several tests', { 'a/1/history.edn': history, 'b/2/history.edn': history }, 2, join('b', '2')],
    ['no history', { 'results.edn': '{:valid? true}' }, 2, 'history.edn'],
  ])('answers for a store with %s', async (_, files, exitCode, text) => {
    expect(await checked(folderOf(files))).toEqual(says(exitCode, text))
  })

  it('names the binary store if there is nothing else', async () => {
    expect(await checked(folderOf({ 'test.jepsen': 'JEPSEN\0\0\0\x01' }))).toEqual(says(2, "Jepsen's binary store"))
  })
})

describe('total-queue on a Jepsen history', () => {
  const filled = inTurn([':enqueue "a"'], [':enqueue "b"'])
  const drain = (values) => inTurn([':drain nil', values])
  const draining = (...values) => [
    '0 :invoke :drain nil',
    ...inTurn(...values.map((value) => [':dequeue nil', value] as const)),
    ...['0 :invoke :dequeue nil', '0 :fail :dequeue nil', '0 :ok :drain :exhausted'],
  ]

  it('gives a drain that logs its own dequeues to the queue models too', async () => {
    expect(await ofOps([...filled, ...draining('"a"', '"b"')], '--model', 'fifo-queue')).toEqual(says(0, '✓ VALID'))
    expect(await ofOps([...filled, ...draining('"a"')], '--model', 'fifo-queue')).toEqual(says(1, '✗ INVALID'))
  })

  it.each([
    ['a duplicate', [...filled, ...drain('["b" "a" "a"]')], 0, 'come out before: 1'],
    [
      'a loss',
      [...filled, ...drain('["a"]')],
      1,
      'message "b" was confirmed to its publisher, process 0 (lines 3 to 4)',
    ],
    ['a value that nobody enqueued', [...filled, ...drain('["a" "b" 7]')], 1, 'unexpected'],
    ['no drain', filled, 5, 'nobody drained'],
    [
      'a drain that began before the last acknowledgement',
      ['1 :invoke :enqueue 1', ...drain('[]'), '1 :ok :enqueue 1'],
      5,
      'nobody drained',
    ],
    [
      'a crashed dequeue and one missing value',
      [...filled, ...unanswered(1, ':dequeue nil'), ...drain('["a"]')],
      5,
      'nobody knows',
    ],
    [
      'a crashed dequeue and two missing values',
      [...filled, ...unanswered(1, ':dequeue nil'), ...drain('[]')],
      1,
      'lost',
    ],
    ['a crashed drain', [...filled, ...unanswered(1, ':drain nil'), ...drain('[]')], 5, 'nobody knows'],
    ['a drain that answers nil', [...filled, ...drain('["a" "b"]'), ...drain('nil')], 0, 'VALID'],
    ['a drain that logs its own dequeues', [...filled, ...draining('"a"', '"b"')], 0, 'VALID'],
    ['a loss behind such a drain', [...filled, ...draining('"a"')], 1, 'message "b"'],
    [
      'a failed enqueue that comes out',
      [...filled, '1 :invoke :enqueue 7', '1 :fail :enqueue 7', ...drain('["a" "b" 7]')],
      1,
      "Jepsen's checker accepts",
    ],
    ['a repeated value', [...filled, ...filled, ...drain('["a" "b"]')], 5, 'more than once'],
    ['another function', inTurn([':push 1']), 2, "knows no function 'push'"],
  ])('judges one with %s', async (_, ops, exitCode, text) => {
    expect(await ofOps(ops, '--checker', 'total-queue')).toEqual(says(exitCode, text))
  })
})

describe("Maelstrom's workloads", () => {
  const sent = inTurn([':broadcast 1'], [':broadcast 2'])
  const final = (process, value) => [
    `${process} :invoke :read nil :final? true`,
    `${process} :ok :read ${value} :final? true`,
  ]
  const added = [...inTurn([':add 5'], [':read nil', '0']), ...unanswered(3, ':add -2'), ...unanswered(4, ':add 4')]

  it.each([
    ['a broadcast that lags', [...sent, ...inTurn([':read nil', '[1]']), ...final(1, '[1 2]')], 0, 'lagged'],
    ['a broadcast that one node never gets', [...sent, ...final(1, '[1]'), ...final(2, '[1 2]')], 1, 'lost-element'],
    [
      'a broadcast after the last read',
      [...sent, ...inTurn([':read nil', '[1]'], [':read nil', '[1 2]'], [':broadcast 3'])],
      5,
      'never read',
    ],
    [
      'sets under independent keys',
      inTurn([':add [1 5]'], [':read [1 nil]', '[1 #{5}]'], [':read [2 nil]', '[2 #{}]']),
      0,
      'set-full',
    ],
    ['a set of strings', inTurn([':add "a"'], [':add "b"'], [':read nil', '#{"a"}']), 1, '"b" was added by process 0'],
    ['a counter whose final reads are possible sums', [...added, ...final(1, 3), ...final(2, 7)], 0, 'final-counter'],
    ['a counter with a final read between them', [...added, ...final(1, 6)], 1, 'wrong-sum'],
    ['a counter that lost an add', [...added, ...final(1, 0)], 1, 'sum to 5'],
    ['a counter without invocations', ['0 :ok :add 1', '1 :ok :read 7 :final? true'], 1, 'before it began sum to 0'],
    ['a broadcast that is read twice', [...sent, ...final(1, '[1 2 2]')], 1, 'overlook duplicates'],
    ['a final read that lags', [...sent, ...final(1, '[1]'), ...final(2, '[1 2]')], 1, 'Maelstrom may accept'],
    [
      'a broadcast without final reads',
      [...sent, ...inTurn([':read nil', '[1]'], [':read nil', '[1 2]'])],
      0,
      'as final',
    ],
  ])('judges %s', async (_, ops, exitCode, text) => {
    expect(await ofOps(ops)).toEqual(says(exitCode, text))
  })

  const RECOVERY =
    'INFO [2024-01-06 15:08:12,519] jepsen worker 0 - jepsen.generator.interpreter Waiting for recovery...'
  const logOf = (ops) =>
    ops
      .map((op) => `${op === RECOVERY ? op : `INFO [2024-01-06 15:08:12,519] jepsen worker 0 - jepsen.util ${op}`}\n`)
      .join('')
  const reads = (...values) => values.flatMap((value, nth) => [`${nth} :invoke :read nil`, `${nth} :ok :read ${value}`])

  it.each([
    ['a counter that lagged', [...added, RECOVERY, ...reads(5, 9)], 0, 'final-counter'],
    ['a counter that lost an add', [...added, RECOVERY, ...reads(0, 5)], 1, 'wrong-sum'],
    ['a broadcast that one node never gets', [...sent, RECOVERY, ...reads('[1]', '[1 2]')], 1, 'lost-element'],
    ['a test that goes on after a recovery', [RECOVERY, ...sent, ...reads('[1]', '[1 2]')], 0, 'lagged'],
  ])('finds the final reads in the log of %s', async (_, ops, exitCode, text) => {
    expect(await ofText('jepsen.log', logOf(ops))).toEqual(says(exitCode, text))
  })
})

describe('log on a Kafka history', () => {
  const send = (offset, value) => [`:send [[:send 9 ${value}]]`, `[[:send 9 [${offset} ${value}]]]`]
  const poll = (records, more = '') => [':poll [[:poll]]', `[[:poll {9 [${records}]}]]${more}`]
  const sent = [send(0, 1), send(2, 2), send(5, 3)]
  const all = poll('[0 1] [2 2] [5 3]')

  it.each([
    ['gaps between offsets', [poll('[0 1]'), poll('[2 2] [5 3]')], 0, 'VALID'],
    ['a record that a poll passes', [poll('[0 1] [5 3]')], 1, 'lost-write'],
    ['a first record that nobody polls', [poll('[2 2] [5 3]')], 1, 'lost-write'],
    ['a skip between two polls', [poll('[0 1]'), poll('[5 3]'), [':assign []'], all], 1, 'poll-skip'],
    ['a step back', [all, poll('[2 2]')], 1, 'nonmonotonic-poll'],
    ['a step back after a seek', [all, [':assign [9] :seek-to-beginning? true'], all], 0, 'VALID'],
    ['a step back of a subscriber', [[':subscribe [9]'], all, all], 0, 'VALID'],
    ['a step back in a rebalance', [all, poll('[5 3] [0 1]', ' :rebalance-log [{:keys [9]}]')], 0, 'VALID'],
    ['two values at one offset', [send(5, 4), all], 1, 'inconsistent-offsets'],
    ['a record that no poll reaches', [poll('[0 1]')], 5, '2 acknowledged records'],
    [
      'a transaction',
      [[':txn [[:send 9 4] [:poll]]', '[[:send 9 [6 4]] [:poll {9 [[0 1]]}]]'], poll('[2 2] [5 3] [6 4]')],
      0,
      'G1c',
    ],
    ['a poll without offsets', [poll('1 2')], 2, 'line 8'],
  ])('judges one with %s', async (_, ops, exitCode, text) => {
    expect(await ofOps(inTurn(...sent, ...ops), '--checker', 'log')).toEqual(says(exitCode, text))
  })
})

describe('a report of the robustness tests of etcd', () => {
  const operation = (Call, Input, Output) =>
    `${JSON.stringify({ ClientId: 1, Input, Call, Output, Return: Call }, null, 2)}\n`
  const putting = (Value, LeaseID = 0) => ({
    Type: 'put-operation',
    Put: { Key: 'k', Value: { Value, Hash: 0 }, LeaseID },
  })
  const txn = (step, Conditions = null) => ({
    Type: 'txn',
    Txn: { Conditions, OperationsOnSuccess: [step], OperationsOnFailure: null },
  })
  const done = (Revision, Failure = false) => ({ Txn: { Failure, Results: Failure ? [] : [{}] }, Revision, Error: '' })
  const get = (at, Revision, Value) => {
    const KVs = Value === undefined ? [] : [{ Key: 'k', Value: { Value }, ModRevision: Revision }]
    return operation(
      at,
      { Type: 'range', Range: { Start: 'k', End: '', Revision: 0 } },
      { Range: { KVs, Count: KVs.length }, Revision },
    )
  }
  const writes = operation(10, txn(putting('a')), done(2)) + operation(20, txn(putting('b')), done(3))
  const report = (reads) => folderOf({ 'client-1/operations.json': writes, 'client-2/operations.json': reads })
  const onRevision = (ExpectedRevision) => txn(putting('c'), [{ Key: 'k', ExpectedRevision }])
  const timedOut = Array.from({ length: 40 }, (_, nth) => operation(nth, txn(putting(`v${nth}`)), { Error: 'timeout' }))
  const leased =
    operation(30, { Type: 'leaseGrant', LeaseGrant: { LeaseID: 7 } }, { Revision: 3 }) +
    operation(40, txn(putting('c', 7)), done(4)) +
    operation(50, { Type: 'leaseRevoke', LeaseGrant: null, LeaseRevoke: { LeaseID: 7 } }, { Revision: 5 })

  it.each([
    ['a current read', get(30, 3, 'b'), 0],
    ['a stale read', get(30, 2, 'a'), 1],
    [
      'a write that timed out and happened',
      operation(30, txn(putting('c')), { Error: 'timeout' }) + get(40, 4, 'c'),
      0,
    ],
    ['many writes that timed out', timedOut.join('') + get(90, 4, 'v7'), 0],
    ['a comparison that rightly fails', operation(30, onRevision(2), done(3, true)), 0],
    ['a comparison that wrongly holds', operation(30, onRevision(2), done(4)), 1],
    ['a key that goes with its lease', leased + get(60, 5), 0],
    ['a key that outlives its lease', leased + get(60, 5, 'c'), 1],
    ['a request of an unknown type', operation(30, { Type: 'other' }, {}), 2],
  ])('is judged with %s', async (_, reads, exitCode) => {
    expect(await checked(report(reads))).toEqual(says(exitCode, exitCode === 0 ? 'VALID' : 'client-2/operations.json'))
  })

  it('is unknown if its revisions need the writes of a client whose folder is missing', async () => {
    expect(await checked(folderOf({ 'client-2/operations.json': get(30, 3, 'b') }))).toEqual(says(5, 'all clients'))
    expect(await checked(report(get(30, 9, 'b')))).toEqual(says(1, 'may be missing'))
  })

  it('refutes a read behind many failed requests within few steps', async () => {
    const failed = Array.from({ length: 20 }, (_, nth) => [
      operation(30, txn(putting(`v${nth}`)), { Error: 'timeout' }),
      operation(30, { Type: 'leaseGrant', LeaseGrant: { LeaseID: 0 } }, { Error: 'timeout' }),
      operation(nth, { Type: 'leaseGrant', LeaseGrant: { LeaseID: nth + 1 } }, { Revision: 1 }),
      operation(30, { Type: 'leaseRevoke', LeaseRevoke: { LeaseID: nth + 1 } }, { Error: 'timeout' }),
    ])
    const then = (value) =>
      report(failed.flat().join('') + operation(40, txn(putting('c')), done(14)) + get(50, 14, value))
    expect(await checked(then('c'), '--steps', '20000')).toEqual(says(0, 'VALID'))
    expect(await checked(then('a'), '--steps', '20000')).toEqual(says(1, 'not-linearizable'))
  })

  it('is recognized after jq has sorted its fields, and names a malformed file once', async () => {
    const { Input, ClientId, ...others } = JSON.parse(get(30, 1))
    const sorted = JSON.stringify([{ ...others, ClientId, Input }])
    expect(await ofText('ops.json', sorted)).toEqual(says(5, "etcd's robustness tests"))
    expect((await ofText('ops.json', `${sorted.slice(0, -1)},7]`))[1].match(/ops\.json/g)).toHaveLength(1)
  })

  it("is read as a whole if one client's file is named, and is unknown if the other clients are missing", async () => {
    expect(await checked(join(report(get(30, 3, 'b')), 'client-2/operations.json'))).toEqual(says(0, 'Files read: 2'))
    expect(await ofText('operations.json', get(30, 3, 'b'))).toEqual(says(5, "report's folder"))
  })
})
