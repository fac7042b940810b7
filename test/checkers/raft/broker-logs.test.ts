import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { compose } from '../../../checkers/compose.ts'
import { logChecker } from '../../../checkers/log/log.ts'
import { brokerLogs } from '../../../checkers/raft/brokers/broker-logs.ts'
import { summarizeLogs } from '../../../checkers/raft/summarize-logs.ts'
import { DEFAULT_BUDGET } from '../../../harness/contracts/checker.ts'
import { checkersOf } from '../../../harness/execute/checkers-of-run.ts'
import { loggedWriteSentence } from '../../../reports/diagnosis/logged-write.ts'
import { forged, memberLog } from '../../support/raft-evidence.ts'

const send = (value, type = 'ok', offset = value) => ({ f: 'send', value, type, seen: [offset, value] })
const poll = (...records) => ({ f: 'poll', value: 'beginning', seen: { from: 0, next: records.length + 1, records } })
const publish = (value, type) => ({ f: 'publish', value, type, seen: value })
const drain = (value) => ({
  f: 'drain',
  value: null,
  seen: { deliveries: [[value, 0, 0, 1]], ended: 'idle', ready: 0, held: 0 },
})

/** Returns a run whose log k has this notation on each node. `memberLog` would name its key 'r/k'. */
function run(ops, notations, atRest = true, edit = () => {}) {
  const { history } = forged({ roles: {}, numbers: {}, moments: {}, logs: {}, ops }).evidence
  const members = notations.map((each, i) =>
    JSON.parse(JSON.stringify(memberLog(`n${i + 1}`, each)).replaceAll('r/k', 'k')),
  )
  edit(members)
  const logged = ({ f, key, value }) => (f === 'send' || f === 'publish' ? { key, value: String(value) } : undefined)
  const inside = { raft: { members: [], atRest }, logs: new Map([['k', { members, atRest }]]), logged }
  const schema = ops.some(({ f }) => f === 'publish') ? { publish: {}, consume: {} } : { send: {}, poll: {} }
  return { history, facts: { schema, requestedFaults: [], expectsFinalPhase: false, inside } }
}

/** Checks the run, and that the recheck finds exactly the same anomalies. */
function check(...given) {
  const { history, facts } = run(...given)
  const result = brokerLogs.check(history, facts, DEFAULT_BUDGET)
  const namesOf = (found) => [...new Set(found.map(({ name, key }) => `${name} ${key}`))].sort()
  expect(namesOf(brokerLogs.twin(history, facts))).toEqual(namesOf(result.anomalies))
  return result
}

const both = (log) => [log, log]

describe('broker-logs', () => {
  it.each([
    [
      'an acknowledged message',
      'ok',
      true,
      ["log 'k': n2 lacks the offsets 2 to 2, before wal, although n1 has the acknowledged write of 2 at 2"],
    ],
    ['only a message that was never acknowledged', 'info', true, []],
    ['an acknowledged message, in files that were copied while it ran', 'ok', false, []],
  ])('judges a node whose log skips %s', (_, type, atRest, sentences) => {
    const skip = ([, { events }]) => events.splice(1, 2, { ...events[2], skipsFrom: 2 })
    const { anomalies } = check([send(1), send(2, type), send(3)], both('E1:1=1 E1:2=2 E1:3=3'), atRest, skip)
    expect(anomalies.map(({ sentence }) => sentence)).toEqual(sentences)
  })

  it('settles each send of unknown outcome', () => {
    const ops = [1, 2, 3, 4].map((value) => send(value, 'info'))
    expect(check(ops, ['E1:1=1 E1:2=2 E2:2=9 E2:3=4 H2,2', 'E1:1=1'])).toMatchObject({
      verdict: 'valid',
      stats: { sends: 4, unknownWrites: 4, committed: 1, superseded: 1, neverLogged: 1, cannotTell: 1 },
    })
  })

  it.each([
    ['what replaced it', both('E1:1=1 E2:2=3'), 'its offset 2 holds 3 of epoch 2 (n1, wal:8)'],
    ['the end of the logs', both('E1:1=1'), 'no log reaches its offset 2'],
    [
      'its overwritten entry',
      ['E1:1=1', 'E1:1=1 E1:2=2 E2:2'],
      'it was entry 2 of term 1 (n2, wal:8), which term 2 overwrote',
    ],
  ])('traces a lost message to %s', (_, logs, trace) => {
    const sentence = `log 'k': the write of 2 was acknowledged, but no node has it at the end: ${trace}`
    expect(check([send(1), send(2)], logs).anomalies).toEqual([
      { name: 'lost-write', key: 'k', sentence, ops: [2], whiteBox: true },
    ])
  })

  it.each([
    ['received-but-gone', 'a record was polled and is in no log', [send(1, 'info'), poll([0, 1])], both('')],
    [
      'received-but-gone',
      'a message was delivered and overwritten',
      [publish(1, 'info'), drain(1)],
      both('E1:1=1 E2:1 H2,1'),
    ],
    ['failed-write-committed', 'a failed send is committed', [send(1, 'fail')], both('E1:1=1 H1,1')],
    ['committed-entries-differ', 'the first records differ', [send(1)], ['E1:0=1 H1,0', 'E2:0=2 H2,0']],
    ['log-mismatch', 'one entry has two values', [send(1)], ['E1:1=1', 'E1:1=2']],
  ])('reports %s if %s', (name, _, ops, logs) => {
    expect(check(ops, logs).anomalies.map((each) => each.name)).toEqual([name])
  })

  it.each([
    ['only one node has a replica', [send(1)], ['E1:1=1', '', '']],
    ['a message was overwritten and appended again', [publish(1, 'ok'), drain(1)], both('E1:1=1 E2:1 E2:2=1 H2,2')],
    ['a message is stored twice', [send(1)], both('E1:1=1 E1:2=1 H1,2')],
    ['an unknown send was polled and is kept', [send(1, 'info'), poll([1, 1])], both('E1:1=1')],
    ['a failed send is in a transaction', [send(1, 'fail')], both('E1:1=?1 H1,1')],
    ['a failed send is not committed', [send(1, 'fail')], both('E1:1=1 H1,0')],
    ['a node that is behind has an uncommitted entry', [send(2)], ['E1:1=1 H1,0', 'E2:1=2 H2,1']],
  ])('is valid if %s', (_, ops, logs) => {
    expect(check(ops, logs).verdict).toBe('valid')
  })

  it.each([
    ['a node has deleted old entries', ['S5,1', ''], true],
    [
      'the whole log is not known to be committed as far as the gap reaches',
      ['S2,1 E1:3=7', 'E1:1=8 E1:2=9 H1,1'],
      true,
    ],
    ['each node has another gap', ['E1:1=8 S2,1 E1:3=7 H1,3', 'S1,1 E1:2=9 E1:3=7 H1,3'], true],
    ['the nodes were still running', both(''), false],
  ])('calls no message lost if %s', (_, logs, atRest) => {
    const result = check([send(1), send(2, 'info'), poll([2, 2])], logs, atRest)
    expect(result).toMatchObject({ verdict: 'not-applicable', stats: { cannotTell: 1 } })
  })

  it("judges as usual if what one node has deleted is committed in another node's whole log", () => {
    const logs = ['S2,1 E1:3=3 H1,3', 'E1:1=1 E1:2=2 H1,2']
    const sends = [send(1), send(2, 'info'), send(3)]
    expect(check([...sends, send(4, 'info')], logs)).toMatchObject({
      verdict: 'valid',
      stats: { committed: 1, neverLogged: 1, cannotTell: 0 },
    })
    expect(check([...sends, send(4)], logs).anomalies).toMatchObject([{ name: 'lost-write' }])
  })

  it('runs the checker `log` again only if a poll shows a record that is gone', () => {
    const again = vi.spyOn(logChecker, 'check')
    onTestFinished(() => again.mockRestore())
    // The record 2 is gone, and 2 is also the offset of the polled record.
    const sends = [send(7, 'ok', 2), send(2, 'info')]
    expect(check([...sends, poll([2, 7])], both('E1:1 E1:2=7')).stats.neverLogged).toBe(1)
    expect(again).not.toHaveBeenCalled()
    check([...sends, poll([2, 7], [3, 2])], both('E1:1 E1:2=7'))
    expect(again).toHaveBeenCalledOnce()
  })

  it('does not apply to messages for which no node has a log, as in a classic queue', () => {
    const { history, facts } = run([send(1)], both(''))
    const inside = { ...facts.inside, logs: new Map([['other', facts.inside.logs.get('k')]]) }
    expect(brokerLogs.check(history, { ...facts, inside }, DEFAULT_BUDGET).verdict).toBe('not-applicable')
  })

  it('says that it could not judge if no node has the log of one of the queues', () => {
    const { history, facts } = run([send(1), send(2)], both('E1:1=1'))
    const logged = ({ value }) => ({ key: value === 1 ? 'k' : 'other', value: String(value) })
    expect(compose(['broker-logs'], history, { ...facts, inside: { ...facts.inside, logged } })).toMatchObject([
      { verdict: 'not-applicable', isSkipped: true, reason: "'other': no node has its log" },
    ])
  })

  it('is not expected to judge a workload whose operations name no log', () => {
    const { history, facts } = run([{ f: 'emit', value: 1 }], both('E1:1=1'))
    expect(compose(['broker-logs'], history, facts)).toMatchObject([{ verdict: 'not-applicable', isSkipped: false }])
  })

  it("takes the place of etcd's white-box checkers in a run", () => {
    expect(checkersOf({ checkers: ['log'] }, run([], both('')).facts)).toEqual(['log', 'broker-logs'])
  })
})

describe("the summary of a broker's logs", () => {
  const summary = (logs) => {
    const { history, facts } = run([send(7, 'ok', 0)], logs)
    return summarizeLogs(facts.inside, history, { name: 'lost-write', key: 'k', sentence: '', ops: [0, 1] })
  }

  it('names the file and position of a message that clients missed although the nodes have it', () => {
    const final = summary(both('E1:0=7 E1:1=8'))
    expect(loggedWriteSentence(final.writes[0], final)).toBe(
      'By the end, the write k=7 was replicated to every node, as log entry 0 of term 1 (n1, wal:0).',
    )
  })

  it('shows the acknowledged offset of a record that no file has', () => {
    expect(summary(both('E2:0=8 E2:1=9 E2:2=10 E2:3=11'))).toMatchObject({ log: 'k', indexes: [0, 1] })
  })
})
