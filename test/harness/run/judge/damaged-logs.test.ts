import { describe, expect, it } from 'vitest'
import { raftLog } from '../../../../checkers/raft/raft-log.ts'
import { HistoryBuilder } from '../../../../harness/core/history/history-builder.ts'
import { withoutDamage } from '../../../../harness/run/judge/damaged-logs.ts'

const place = { file: '0.wal', offset: 8 }
const CORRUPT = [{ type: 'corruption', what: 'a checksum is wrong', place }]
const state = (term) => ({ type: 'hard-state', term, commit: 0, place })
const TERM_BACK = [state(2), state(1), { type: 'end', state: 'clean', place }]

const fault = (type, node, applied, parameters = {}) => ({ type, nodes: [node], parameters, phases: { applied } })
const failedSync = (atNs) => fault('disk', 'n1', atNs, { mishap: 'fail-sync' })

const OWN = { rot: { sameAs: 'bit-flip' }, shorten: { steps: ['disk truncate'] }, crawl: { steps: ['disk slow'] } }

function verdictOf(faults, events) {
  const raft = withoutDamage({ members: [{ node: 'n1', events }], atRest: true }, faults, OWN)
  return raftLog.check(new HistoryBuilder().finish(), { inside: { raft, logged: () => undefined } }).verdict
}

describe('a log that a fault has damaged', () => {
  it.each([
    ['a flipped bit', [fault('bit-flip', 'n1', 1)], CORRUPT],
    ['a lying disk and a power loss', [fault('lying-disk', 'n1', 1), fault('power', 'n1', 2)], TERM_BACK],
    ['a failed sync and a power loss', [failedSync(1), fault('power', 'n1', 2)], CORRUPT],
    ['a renamed bit-flip', [fault('rot', 'n1', 1)], CORRUPT],
    ['a user’s fault that cuts a file short', [fault('shorten', 'n1', 1)], CORRUPT],
    ['a torn write', [fault('power', 'n1', 1, { torn: true })], CORRUPT],
  ])('is not held against the system after %s', (_, faults, events) => {
    expect(verdictOf(faults, events)).toBe('not-applicable')
  })

  it.each([
    ['damage on another node', [fault('bit-flip', 'n2', 1)], CORRUPT],
    ['damage that was never applied', [fault('bit-flip', 'n1', undefined)], CORRUPT],
    ['a lying disk without a later power loss', [fault('power', 'n1', 1), fault('lying-disk', 'n1', 2)], TERM_BACK],
    ['a user’s fault that only slows the disk', [fault('crawl', 'n1', 1)], CORRUPT],
    ['a failed sync alone', [failedSync(1)], CORRUPT],
    ['a power loss that was not torn', [fault('power', 'n1', 1, { torn: false })], CORRUPT],
    ['a torn write that left the log readable', [fault('power', 'n1', 1, { torn: true })], TERM_BACK],
  ])('is still checked after %s', (_, faults, events) => {
    expect(verdictOf(faults, events)).toBe('invalid')
  })
})
