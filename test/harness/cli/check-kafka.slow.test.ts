/** These tests give `ordeal check` histories with transactions, written as Jepsen's Kafka client records them. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { judgePieces } from '../../../checkers/files/kafka-pieces.ts'
import { DEFAULT_BUDGET } from '../../../harness/contracts/checker.ts'
import { ednOf } from '../../support/jepsen-text.ts'
import { jepsenLineOf, kafkaOps } from '../../support/kafka-model.ts'
import { ordealHere, temporaryFolder } from '../../support/ordeal-command.ts'

async function checked(text, name = 'history.edn', ...args) {
  const path = join(temporaryFolder(), name)
  writeFileSync(path, text)
  const { exitCode, stdout, stderr } = await ordealHere(['check', path, ...args])
  return [exitCode, stdout + stderr]
}

/** Writes both ops of a transaction. The invocation has the steps without their answers. */
function txn(process, type, steps, more = '') {
  const asked = steps.replaceAll(/\[:poll \{.*?\}\]/g, '[:poll]').replaceAll(/\[\w+ (:?\w+)\]\]/g, '$1]')
  return [`${process} :invoke :txn [${asked}]`, `${process} :${type} :txn [${steps}]${more}`]
}

const op = (process, text) => [`${process} :invoke ${text}`, `${process} :ok ${text}`]
const given = ' :rebalance-log ({:type :assigned, :keys [1]})'
const SENT = [txn(0, 'ok', '[:send 1 [0 :a]] [:send 1 [1 :b]]'), txn(9, 'ok', '[:poll {1 [[0 :a] [1 :b]]}]')].flat()
const OWNED = [
  SENT,
  op(1, ':subscribe [1]'),
  op(2, ':subscribe [1]'),
  txn(1, 'ok', '[:poll {1 [[0 :a]]}]', given),
].flat()
const goingBack = (more) => [SENT, txn(1, 'ok', '[:poll {1 [[1 :b]]}] [:poll {1 [[0 :a]]}]', more)]

describe("ordeal check of Jepsen's Kafka transactions", () => {
  // biome-ignore format: a table
  it.each([
    ['half of an unknown one', [txn(0, 'info', '[:send 1 [0 :a]] [:send 2 [0 :b]]'), txn(1, 'ok', '[:send 2 [2 :c]]'), txn(2, 'ok', '[:poll {1 [[0 :a]], 2 [[2 :c]]}]')], 1, `polls show "a" in log '1', but no poll shows "b"`],
    ['a duplicate in an aborted poll', [SENT, txn(1, 'fail', '[:poll {1 [[7 :a]]}]')], 1, 'process 1 (lines 5 to 6): fail txn [["poll",{"1":[[7,"a"]]}]]'],
    ['an unknown one that lists only its first step', ['0 :invoke :txn [[:send 1 :c] [:send 1 :d]]', '0 :info :txn [[:send 1 [2 :c]]]', SENT, txn(9, 'ok', '[:poll {1 [[2 :c] [3 :d]]}]')], 0, 'VALID'],
    ['an unknown one without a value', ['0 :invoke :txn [[:send 1 :c]]', '0 :info :txn nil', SENT, txn(9, 'ok', '[:poll {1 [[2 :c]]}]')], 0, 'VALID'],
    ['a step back in a rebalance of the key', goingBack(' :rebalance-log [{:keys [1]}]'), 0, 'VALID'],
    ['the same in the older form of the list', goingBack(' :rebalance-log {:before [], :during [{:type :revoked, :partitions []}]}'), 0, 'VALID'],
    ['a step back in a rebalance of another key', goingBack(' :rebalance-log [{:keys [2]}]'), 1, 'nonmonotonic-poll'],
    ['a replay without the first record, after an assign that ends a subscription', [OWNED, op(1, ':assign [1] :seek-to-beginning? true :rebalance-log ({:type :revoked, :keys [1]})'), txn(1, 'ok', '[:poll {1 [[1 :b]]}]')], 1, 'Found: poll-skip'],
    ['a key that comes back during a subscribe', [OWNED, txn(1, 'ok', '[:poll {}]', given.replace('assigned', 'revoked')), op(1, `:subscribe [1]${given}`), txn(1, 'ok', '[:poll {1 [[1 :b]]}]')], 0, 'VALID'],
    ['a new owner that continues', [OWNED, txn(2, 'ok', '[:poll {1 [[1 :b]]}]', given)], 0, 'VALID'],
    ['a new owner that repeats', [OWNED, txn(2, 'ok', '[:poll {1 [[0 :a]]}]', given)], 1, 'processed-twice'],
    ['a former owner', [OWNED, txn(2, 'ok', '[:poll {1 [[1 :b]]}]', given), txn(1, 'ok', '[:poll {1 [[1 :b]]}]')], 1, 'former-owner-commit'],
    ['a repeat without a list of rebalances', [OWNED, txn(2, 'ok', '[:poll {1 [[0 :a]]}]')], 0, 'more than one committed transaction of subscribers: 1.'],
    ['a group without any list of rebalances', [SENT, op(1, ':subscribe [1]')], 0, 'were not judged'],
    ['final polls that end empty', [SENT, txn(0, 'ok', '[:send 1 [3 :c]]'), op(1, ':assign [1] :seek-to-beginning? true'), txn(1, 'ok', '[:poll {1 [[0 :a] [1 :b]]}] [:poll {}]'), txn(1, 'ok', '[:poll {}]')], 1, 'unseen'],
    ['offsets that are far apart', [txn(0, 'ok', '[:send 1 [9000000000000 :a]]'), op(1, ':assign [1] :seek-to-beginning? true'), txn(1, 'ok', '[:poll {1 [[9000000000000 :a]]}]')], 0, 'VALID'],
    ['a malformed poll of an aborted one', [SENT, txn(1, 'fail', '[:poll {1 [7]}]')], 2, 'line 6'],
    ['an assign without keys', [SENT, op(1, ':assign 1')], 2, 'a list of keys'],
  ])('judges %s', async (_, ops, exitCode, text) => {
    expect(await checked(ednOf(ops.flat()))).toEqual([exitCode, expect.stringContaining(text)])
  })

  it('does not take a poll for a commit if the file has no transactions', async () => {
    const ops = [
      txn(0, 'ok', '[:send 1 [0 :a]]'),
      [1, 2].flatMap((each) => txn(each, 'ok', '[:poll {1 [[0 :a]]}]', given)),
    ]
    const text = ednOf(ops.flat()).replaceAll(/:txn, :value \[\[(:\w+)/g, '$1, :value [[$1')
    expect(await checked(text)).toEqual([0, expect.stringContaining('VALID')])
  })

  it.each([1, 2, 3])('finds a correct Kafka valid, with the seed %i', async (seed) => {
    const text = [...kafkaOps({ seed, records: 1500 })].map(jepsenLineOf).join('')
    expect(await checked(text)).toEqual([0, expect.stringMatching(/Commits that were judged for their group: [1-9]/)])
  })

  it("reads the same operations in ordeal's own format", async () => {
    const lines = (bug) =>
      [...kafkaOps({ seed: 1, records: 600, style: 'pipeline', bug })].map((each) => `${JSON.stringify(each)}\n`)
    expect(await checked(lines().join(''), 'h.jsonl')).toEqual([0, expect.stringContaining('VALID')])
    expect(await checked(lines('no-transactions').join(''), 'h.jsonl')).toEqual([
      1,
      expect.stringContaining('processed-twice'),
    ])
  })
})

describe('a large file of Kafka transactions', () => {
  const linesOf = (bug) => [...kafkaOps({ seed: 2, records: 2400, bug })].map(jepsenLineOf)
  const inPieces = (lines) =>
    judgePieces([Buffer.from(lines.slice(0, 99).join('')), Buffer.from(lines.slice(99).join(''))], DEFAULT_BUDGET)

  it.each([
    ['a correct one', () => linesOf(), 'valid'],
    ['one that ends early', () => linesOf().slice(0, -300), 'unknown'],
    ['one with an anomaly', () => linesOf('late-end'), undefined],
    [
      'one whose time goes back',
      () => linesOf().map((line) => line.replace(':time 500000,', ':time 498999,')),
      undefined,
    ],
    ['one whose last line is cut', () => [...linesOf(), '{:index 99999, :ti'], undefined],
    [
      'one with a malformed step',
      () => linesOf().map((line, at) => (at > 900 ? line.replace(':send 1', ':sent 1') : line)),
      undefined,
    ],
  ])('gets the same answer in pieces as when it is read whole, for %s', async (_, made, verdict) => {
    const lines = made()
    const answer = async (...args) => (await checked(lines.join(''), 'h.edn', ...args)).join().replace(/\S+h\.edn/, '')
    expect(lines.join('').length).toBeGreaterThan(1 << 18)
    expect(inPieces(lines)?.verdict).toBe(verdict)
    expect(await answer()).toBe(await answer('--format', 'jepsen-edn'))
  })
})
