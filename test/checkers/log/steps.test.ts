/** These tests plant each anomaly of transactions and consumer groups, beside near misses that Kafka allows. */
import { describe, expect, it } from 'vitest'
import { logChecker } from '../../../checkers/log/log.ts'
import { DEFAULT_BUDGET } from '../../../harness/contracts/checker.ts'
import { historyFrom } from '../../../harness/vitest/given-ops.ts'

const FACTS = { schema: {}, requestedFaults: [], expectsFinalPhase: false }

/** Reads `send a 1@0`, `send out 7@0 a@0` with its input, `poll a 1@0 2@1`, `commit a@2` and `assigned a b`. */
function stepOf(text) {
  const [kind, ...words] = text.trim().split(' ')
  const pairs = words.map((word) => word.split('@'))
  const record = ([value, offset]) => [offset === undefined ? null : Number(offset), Number(value)]
  if (kind === 'send')
    return [kind, words[0], record(pairs[1]), ...pairs.slice(2).map(([key, at]) => [key, Number(at)])]
  if (kind === 'poll' && words[0] === '?') return [kind]
  if (kind === 'poll') return [kind, words.length === 0 ? {} : { [words[0]]: pairs.slice(1).map(record) }]
  if (kind !== 'commit') return [kind, words]
  return words.length === 0 ? [kind] : [kind, Object.fromEntries(pairs.map(([key, at]) => [key, Number(at)]))]
}

/** A line is `PROCESS [OUTCOME] F: VALUE`. `PROCESS begins` invokes that process's next operation early. */
function historyOf(text) {
  const ops = []
  const early = new Map()
  for (const line of text.split(/\s*[\n|]\s*/).filter(Boolean)) {
    const [, process, type = 'ok', f, rest = ''] = /^(\d+) (?:(fail|info) )?([a-z-]+)(?:: (.*))?$/.exec(line)
    const invocation = early.get(process) ?? ops[ops.push({}) - 1]
    early.delete(process)
    if (f === 'begins') early.set(process, invocation)
    else {
      const value = /^(?:txn|commit)$/.test(f) ? rest.split(',').map(stepOf) : rest.split(' ')
      Object.assign(invocation, { process: Number(process), type: 'invoke', f, value })
      ops.push({ ...invocation, type })
    }
  }
  return historyFrom(ops)
}

const namesOf = (findings) => [...new Set(findings.map(({ name }) => name))].sort().join(' ')

const SENT = '0 txn: send a 1@0, send a 2@1, send a 3@3'
const READ = '9 txn: poll a 1@0 2@1 3@3'
const GROUP = `${SENT} | ${READ} | 1 subscribe: a | 2 subscribe: a`
const OWNED = `${GROUP} | 1 txn: assigned a, poll a 1@0, commit`
const LATER = '3 txn: send b 5@2 | 9 txn: poll a 1@0 | 9 txn: poll b 5@2'
const REPLAY = `${SENT} | 1 assign-from-beginning: a | 1 txn: poll a 1@0 2@1`

// biome-ignore format: a table
const CASES = {
  'torn transactions': [
    ['lost-write torn-transaction', 'half of a committed one', `0 txn: send a 1@0, send b 2@0 | ${LATER}`],
    ['lost-write torn-transaction', 'half of an unknown one', `0 info txn: send a 1@0, send b 2@0 | ${LATER}`],
    ['aborted-read torn-transaction', 'half of an aborted one', `0 fail txn: send a 1@0, send b 2@0 | ${LATER}`],
    ['lost-write torn-transaction', 'an unknown one without offsets, passed by a record sent after it was visible', `0 info txn: send a 1, send b 2 | 8 txn: poll a 1@0 | ${LATER}`],
    ['lost-write torn-transaction', 'only the second record of a log', '0 info txn: send a 1, send a 2 | 9 txn: poll a 2@1'],
    ['valid', 'an unknown one whose other half may lie behind the polls', `0 info txn: send a 1, send b 2 | ${LATER}`],
    ['valid', 'an unknown one that nobody sees', `4 info txn: send a 7@1, send b 2@0 | 0 txn: send a 1@0 | ${LATER}`],
    ['valid', 'an aborted one whose offset another record has', `4 fail txn: send a 7@0, send b 2@0 | 0 txn: send a 1@0 | ${LATER}`],
    ['unknown', 'a half that a poll without an answer may have consumed', `0 txn: send a 1@0, send b 2@0 | 7 info txn: poll ?, commit | ${LATER}`],
    ['lost-write torn-transaction', 'the same if a replay passes it', `0 txn: send a 1@0, send b 2@0 | 7 info txn: poll ?, commit | 9 assign-from-beginning: a b | ${LATER}`],
    ['lost-write', 'a committed one that is lost as a whole', `4 txn: send b 2@0, send b 3@1 | 0 txn: send a 1@0 | ${LATER}`],
    ['aborted-read', 'an aborted one whose second send never ran', `0 fail txn: send a 1@0, send b 2 | 8 txn: poll a 1@0 | ${LATER}`],
  ],
  'reads of unfinished transactions': [
    ['precommitted-read', 'a poll of its own record', '0 txn: send a 1@0, poll a 1@0'],
    ['valid', 'a poll of its previous transaction', '0 txn: send a 1@0 | 0 txn: send a 2@2, poll a 1@0 | 0 txn: poll a 2@2'],
    ['circular-information-flow', 'two that poll each other', '0 begins | 1 txn: send a 1@0, poll b 2@0 | 0 txn: send b 2@0, poll a 1@0'],
    ['circular-information-flow', 'a poll of one that had yet to poll a later one', '0 begins | 1 txn: poll a 1@0 | 2 txn: send b 2@0 | 0 txn: send a 1@0, poll b 2@0'],
    ['valid', 'the same while all three overlap', '0 begins | 1 begins | 2 txn: send b 2@0 | 1 txn: poll a 1@0 | 0 txn: send a 1@0, poll b 2@0'],
    ['valid', 'writes in opposite orders', '0 begins | 1 txn: send a 1@0, send b 2@1, send a 5@2 | 0 txn: send a 3@1, send b 4@0 | 9 txn: poll a 1@0 3@1 5@2, poll b 4@0 2@1'],
    ['valid', 'a cycle with one write before another', '0 begins | 1 txn: send a 1@1, send b 2@0 | 0 txn: send a 3@0, poll b 2@0 | 9 txn: poll a 3@0 1@1'],
    ['aborted-read', 'an aborted record in an aborted poll', '0 fail txn: send a 1@0 | 1 fail txn: poll a 1@0'],
  ],
  'order and offsets': [
    ['nonmonotonic-send', 'sends of a transaction in reverse', '0 txn: send a 1@1, send a 2@0 | 9 txn: poll a 2@0 1@1'],
    ['nonmonotonic-send', 'the same in an unknown one', '0 info txn: send a 1, send a 2 | 9 txn: poll a 2@0 1@1'],
    ['valid', 'an unknown send that arrives late', '0 info txn: send a 1 | 0 txn: send a 2@0 | 9 txn: poll a 2@0 1@1'],
    ['duplicate', 'a second offset in an aborted poll', `${SENT} | ${READ} | 1 fail txn: poll a 1@7`],
    ['valid', 'a value that is sent again after an abort', '0 fail txn: send a 1@0 | 0 txn: send a 1@2 | 9 txn: poll a 1@2'],
    ['duplicate', 'the same if a poll shows both tries', '0 fail txn: send a 1@0 | 0 txn: send a 1@2 | 9 txn: poll a 1@0 1@2'],
    ['aborted-read', 'a poll between two aborted tries', '0 fail txn: send a 1@0 | 9 txn: poll a 1@0 | 0 fail txn: send a 1@2'],
    ['inconsistent-offsets lost-write torn-transaction', 'an offset of an unknown one that committed', '0 info txn: send a 1@0, send b 2@0 | 1 txn: send a 3@0 | 9 txn: poll a 3@0, poll b 2@0'],
    ['garbage-read', 'a record that nobody sent', `${SENT} | ${READ} 4@4`],
    ['garbage-read', 'a record that is sent after the poll', '9 txn: poll a 1@0 | 0 txn: send a 1@0'],
    ['valid', 'a record that is sent during the poll', '9 begins | 0 txn: send a 1@0 | 9 txn: poll a 1@0'],
    ['valid', 'values that differ only beyond 32 bits', '0 txn: send a 1@0, send a 4294967296@1, send a 4294967297@2 | 9 txn: poll a 1@0 4294967296@1 4294967297@2'],
    ['poll-skip', 'a skip within a transaction of a subscriber', `${GROUP} | 1 txn: poll a 1@0, poll a 3@3`],
    ['poll-skip', 'the same while another key is rebalanced', `${GROUP} | 1 txn: poll a 1@0, revoked b, poll a 3@3`],
    ['nonmonotonic-poll', 'a repeat within a transaction', `${GROUP} | 1 txn: poll a 1@0, poll a 1@0`],
    ['valid', 'both while the key is rebalanced', `${GROUP} | 1 txn: poll a 1@0, revoked a, assigned a, poll a 3@3 1@0`],
    ['valid', 'both between polls of a subscriber that reports no rebalances', `${GROUP} | 1 txn: poll a 1@0 | 1 txn: poll a 3@3 | 1 txn: poll a 1@0`],
    ['poll-skip', 'a skip of an owner without a rebalance', `${OWNED} | 1 txn: poll a 3@3`],
    ['valid', 'a consumer that goes back after an abort', `${OWNED} | 1 fail txn: poll a 2@1, commit | 1 txn: poll a 2@1, commit`],
    ['poll-skip', 'a consumer that does not go back after an abort', `${OWNED} | 1 fail txn: poll a 2@1, commit, abort | 1 txn: poll a 3@3, commit`],
    ['poll-skip', 'a replay without the first record', `${SENT} | ${READ} | 1 assign-from-beginning: a | 1 txn: poll a 2@1`],
    ['nonmonotonic-poll', 'a step back after an assign that keeps the key', `${SENT} | ${READ} | 9 assign: a b | 9 txn: poll a 3@3`],
    ['valid', 'a step back after a crash', `${SENT} | ${READ} | 9 info crash | 9 txn: poll a 3@3`],
    ['unseen', 'final polls that end empty', `${REPLAY} | 1 txn: poll`],
    ['unknown', 'final polls that still get records', REPLAY],
    ['unknown', 'a replay before the last send', `${REPLAY} | 1 txn: poll | 0 txn: send b 1@0`],
    ['valid', 'final polls that get the record late', `${REPLAY} | 1 txn: poll | 1 txn: poll a 3@3`],
    ['unknown', 'a value that was sent twice', `${SENT} | ${READ} | 0 txn: send a 1@5`],
  ],
  'consumer groups': [
    ['former-owner-commit', 'a commit of a member that missed its removal', `${OWNED} | 2 txn: assigned a, poll a 2@1, commit | 1 commit: commit a@1`],
    ['former-owner-commit', 'a commit after the key was revoked', `${OWNED} | 1 txn: revoked a, poll | 1 commit: commit a@1`],
    ['former-owner-commit', 'the same if its own commit overlapped the other', `${OWNED} | 2 begins | 1 commit: commit a@1 | 2 txn: assigned a, poll a 2@1, commit | 1 commit: commit a@1`],
    ['valid', 'a refused commit of a former owner', `${OWNED} | 2 txn: assigned a, poll a 2@1, commit | 1 fail commit: commit a@1`],
    ['valid', 'a commit that overlaps that of the next owner', `${OWNED} | 1 begins | 2 txn: assigned a, poll a 2@1, commit | 1 commit: commit a@1`],
    ['valid', 'a commit after a stale assignment of another member', `${OWNED} | 2 txn: assigned a, poll | 1 commit: commit a@1`],
    ['valid', 'a key that comes back', `${OWNED} | 2 txn: assigned a, poll a 2@1, commit | 1 txn: revoked a, assigned a, poll a 3@3, commit`],
    ['committed-offset-ignored', 'a new owner before the committed offset', `${OWNED} | 2 txn: assigned a, poll a 1@0`],
    ['committed-offset-ignored', 'a new owner at the offset of an aborted transaction', `${OWNED} | 1 fail txn: poll a 2@1, commit | 2 txn: assigned a, poll | 2 txn: poll a 3@3`],
    ['committed-offset-ignored', 'a new owner at an offset that was replaced', `${OWNED} | 1 txn: poll a 2@1, commit | 2 txn: assigned a, poll a 2@1`],
    ['valid', 'a new owner after an unknown commit', `${OWNED} | 1 info txn: poll a 2@1, commit | 2 txn: assigned a, poll a 3@3`],
    ['valid', 'a new owner before an unknown commit', `${OWNED} | 1 info txn: poll a 2@1, commit | 2 txn: assigned a, poll a 2@1, commit`],
    ['valid', 'a new owner after a commit of unknown offsets', `${OWNED} | 1 info txn: poll ?, commit | 2 txn: assigned a, poll a 3@3`],
    ['valid', 'a first owner that begins anywhere', `${GROUP} | 2 txn: assigned a, poll a 3@3`],
  ],
  'exactly-once processing': [
    ['processed-twice', 'two outputs of one input', `${GROUP} | 1 txn: send out 7@0 a@0 | 2 info txn: send out 8 a@0 | 9 txn: poll out 7@0 8@2`],
    ['valid', 'a second try after an abort', `${GROUP} | 1 fail txn: send out 7@0 a@0, commit a@1 | 2 txn: send out 8@2 a@0, commit a@1 | 9 txn: poll out 8@2`],
    ['valid', 'two outputs in one transaction', `${GROUP} | 1 txn: send out 7@0 a@0, send out 8@1 a@0, commit a@1 | 9 txn: poll out 7@0 8@1`],
    ['processed-twice', 'two owners that commit the same record', `${GROUP} | 2 begins | 1 txn: assigned a, poll a 1@0, commit | 2 txn: assigned a, poll a 1@0, commit`],
    ['valid', 'a repeat after another consumer set the offset back', `${OWNED} | 1 txn: poll a 2@1, commit | 3 txn: poll a 1@0, commit | 2 txn: assigned a, poll a 2@1, commit`],
    ['valid', 'a repeat by a transaction that lost the key midway', `${GROUP} | 1 txn: assigned a, poll | 1 begins | 2 txn: assigned a, poll a 1@0, commit | 1 txn: poll a 1@0, revoked a, poll, commit`],
    ['never-processed', 'an input whose only output was aborted', `${GROUP} | 1 fail txn: send out 7 a@0, commit a@1 | 1 txn: send out 8@2 a@1, commit a@2 | 9 txn: poll out 8@2`],
    ['never-processed', 'an input whose unknown output polls pass', `${GROUP} | 1 info txn: send out 7@0 a@0, commit a@1 | 2 txn: send out 8@2 a@1, commit a@2 | 9 txn: poll out 8@2`],
    ['unknown', 'an input whose unknown output may still come', `${GROUP} | 1 info txn: send out 7 a@0, commit a@1 | 2 txn: send out 8@2 a@1, commit a@2 | 9 txn: poll out 8@2`],
    ['valid', 'a committed offset beyond a gap', `${GROUP} | 1 txn: send out 7@0 a@0, send out 8@1 a@1, commit a@3 | 9 txn: poll out 7@0 8@1`],
  ],
}

describe.each(Object.entries(CASES))('the checker log, on %s,', (_, cases) => {
  it.each(cases)('says %s for %s, and its recheck agrees', (expected, _title, text) => {
    const history = historyOf(text)
    const { verdict, anomalies } = logChecker.check(history, FACTS, DEFAULT_BUDGET)
    expect(namesOf(anomalies) || verdict).toBe(expected)
    expect(namesOf(logChecker.twin(history, FACTS))).toBe(namesOf(anomalies))
  })
})

describe('the checker log, on transactions,', () => {
  it.each([
    ['info', true],
    ['fail', false],
  ])('blames a second output after the outcome %s on the fencing of offsets: %s', (type, isBlamed) => {
    const history = historyOf(
      `${GROUP} | 1 ${type} txn: send out 7 a@0 | 2 txn: send out 8@2 a@0 | 9 txn: poll out 7@0 8@2`,
    )
    const { anomalies } = logChecker.check(history, FACTS, DEFAULT_BUDGET)
    expect(anomalies.find(({ name }) => name === 'processed-twice').sentence.includes('check that offsets')).toBe(
      isBlamed,
    )
  })

  it('names both halves of a torn one, and the polls that prove it', () => {
    const history = historyOf(`0 info txn: send a 1@0, send b 2@0 | ${LATER}`)
    const { anomalies } = logChecker.check(history, FACTS, DEFAULT_BUDGET)
    expect(anomalies.find(({ name }) => name === 'torn-transaction')).toMatchObject({
      key: 'b',
      ops: [0, 1, 4, 5, 6, 7],
      sentence: expect.stringMatching(/1 in log 'a'.*2 at offset 0/),
    })
  })

  it.each([
    ['with', SENT],
    ['without', '0 txn: send a 1, send a 2, send a 3'],
  ])('is unknown if the final phase does not read records again that were acknowledged %s offsets', (_, sent) => {
    const facts = { ...FACTS, expectsFinalPhase: true }
    expect(logChecker.check(historyOf(`${sent} | ${READ}`), facts, DEFAULT_BUDGET).reason).toContain('3 acknowledged')
  })

  it('is unknown for a malformed step, and names its op', () => {
    expect(logChecker.check(historyOf(`${SENT} | 1 txn: seek a`), FACTS, DEFAULT_BUDGET).reason).toContain('op 3')
  })
})

it('judges many short logs, whatever the budget for searches', () => {
  const verdictOf = (keyOf) => {
    const sends = Array.from({ length: 100 }, (_, i) => `0 txn: send ${keyOf(i)} ${i}@${i}`)
    const polls = Array.from({ length: 100 }, (_, i) => `9 txn: poll ${keyOf(i)} ${i}@${i}`)
    const history = historyOf([...sends, ...polls].join(' | '))
    return logChecker.check(history, FACTS, { ...DEFAULT_BUDGET, bytes: 100_000 }).verdict
  }
  expect([verdictOf(() => 'a'), verdictOf((i) => `k${i}`)]).toEqual(['valid', 'valid'])
})
