import { appendFileSync, readFileSync, truncateSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { because } from '../../harness/core/doubts/doubt.ts'
import { HistoryBuilder } from '../../harness/core/history/history-builder.ts'
import { undecided } from '../../harness/core/verdict.ts'
import { recordOf } from '../../harness/run/attempt/judge-attempt.ts'
import { failureOfRun } from '../../harness/suite/judged-run.ts'
import { scenarioText } from '../../harness/vitest/failure-text.ts'
import { tryJunit } from '../../reports/guarantees-junit.ts'
import { htmlReport } from '../../reports/html/page.ts'
import { scriptReport } from '../../reports/html/script/page.ts'
import { junitReport } from '../../reports/junit.ts'
import { withQuotes } from '../../reports/quote-logs.ts'
import { guaranteesText } from '../../reports/text/guarantees.ts'
import { textReport } from '../../reports/text/run.ts'
import { writeReports } from '../../reports/write.ts'
import { finished } from '../nemesis/scenarios/outside/attempts.ts'
import { losingRun } from '../support/losing-run.ts'
import { folderWithLogs, stamped, steadily, ZERO } from '../support/server-logs.ts'

/** A fault lasts from 8 s to 35 s. The write that is lost begins at 9 s, and the read that misses it ends at 61.5 s. */
const HISTORY = withFault(losingRun().history)
const WITNESS = [9e9, 61e9].map((timeNs) =>
  [...HISTORY.ops()].findIndex(({ time, type }) => time === timeNs && type === 'invoke'),
)
const LOSS = {
  ...losingRun().record,
  zeroAt: ZERO,
  results: [resultWith({ name: 'lost-write', ops: WITNESS, key: 'k7' })],
}
const ATTEMPT = recordOf(
  finished('committed-write-not-overwritten:longer-older-log', { set: ['bug=log-check-by-length'] }),
)

function withFault(history) {
  const fault = (time, phase) => {
    const value = { fault: 0, phase, target: 'one', nodes: ['n3'], detail: null }
    return { time, process: 'nemesis', type: 'info', f: 'kill', value }
  }
  const builder = new HistoryBuilder()
  const ops = [...history.ops(), fault(8e9, 'applied'), fault(35e9, 'healed')].sort((a, b) => a.time - b.time)
  for (const [index, op] of ops.entries()) builder.add({ ...op, index })
  return builder.finish()
}

function resultWith(anomaly) {
  return {
    checker: 'set-full',
    verdict: 'invalid',
    anomalies: [{ sentence: 'it broke', ops: [], ...anomaly }],
    stats: {},
  }
}

function runWith(...doubts) {
  return { ...LOSS, verdict: 'unknown', results: [undecided('servers', ...doubts)] }
}

function stallWith(sign, suspects) {
  const outage = { nodes: ['n1', 'n2', 'n3'], seconds: 20, untilNs: 60e9 }
  const stall = { status: 'found', sentence: 'nobody served', sign, suspects, outage }
  const results = [resultWith({ name: 'majority-stalled' })]
  return {
    ...ATTEMPT,
    zeroAt: ZERO,
    sequence: undefined,
    damage: undefined,
    stall,
    results,
    violations: ['majority-stalled'],
  }
}

const quoting = (record, logs) => withQuotes(folderWithLogs(logs), record, HISTORY)
const linesOf = (record, logs) => quoting(record, logs).quotes?.[0].lines
const textsOf = (record, logs) => linesOf(record, logs)?.map(({ text }) => text)

describe('the lines for an anomaly', () => {
  it('lie between its first operation and the one that contradicts it, and are of kinds that the fault-free start lacks', () => {
    const n1 = [
      [-1, 'opened 3 files'],
      [8.5, 'too early'],
      [20, 'opened 4 files'],
      [30, 'dropped a batch'],
      [63, 'too late'],
    ]
    expect(textsOf(LOSS, { n1, n2: [[1, 'elected in term 1']], n3: [[25, 'elected in term 2']] })).toEqual([
      'dropped a batch',
    ])
  })

  it('are the three rarest, with their repeats counted', () => {
    const times = (count, text) => Array.from({ length: count }, (_, i) => [20 + i, `${text} ${i}`])
    const n1 = [...times(9, 'retrying'), ...times(3, 'redialled'), ...times(2, 'resent'), [40, 'gave up']]
    expect(linesOf(LOSS, { n1 }).map(({ text, count }) => [text, count])).toEqual([
      ['gave up', 1],
      ['resent 0', 2],
      ['redialled 0', 3],
    ])
  })

  it('rank higher if other nodes lack them', () => {
    const n2 = [
      [21, 'lost a peer'],
      [30, 'reset a cursor'],
      [31, 'reset a cursor'],
    ]
    expect(linesOf(LOSS, { n1: [[20, 'lost a peer']], n2 })).toMatchObject([
      { node: 'n2', text: 'reset a cursor', alsoOn: [] },
      { node: 'n1', text: 'lost a peer', alsoOn: ['n2'] },
    ])
  })

  it('rank higher if they name its key', () => {
    const n1 = [
      [20, 'closed a socket'],
      [21, '[partition=k77-0] cut to offset 1'],
      [22, '[partition=k7-0] cut to offset 2'],
    ]
    expect(textsOf(LOSS, { n1 })).toEqual(['[partition=k7-0] cut to offset 2', 'closed a socket'])
  })

  it('are not called new if the fault-free start has every kind', () => {
    const n1 = [1, 20].map((seconds) => [seconds, 'took a snapshot'])
    expect(linesOf(LOSS, { n1 })).toMatchObject([{ timeNs: 20e9, reason: 'rare' }])
  })

  it('come from the time before it, if the nodes logged nothing meanwhile', () => {
    expect(textsOf(LOSS, { n1: [[8.5, 'lost a peer']] })).toEqual(['lost a peer'])
  })

  it('are whole messages, and no stack frames', () => {
    const header = '2026-08-05 14:13:32.500123+00:00 [error] <0.9.0>'
    const report = ['crasher:', 'initial call: wal:init/1', 'exception exit: full'].map((text) => `${header}   ${text}`)
    const trace = ['java.io.IOException: closed', '\tat a.B.c(B.java:1)', '\tat a.B.d(B.java:2)']
    expect(textsOf(LOSS, { n1: [...report, ...trace].map((text) => [20, text]) })).toEqual([
      '[error] <0.9.0>   crasher: initial call: wal:init/1 exception exit: full',
      'java.io.IOException: closed',
    ])
  })

  it('have no times if the log has none', () => {
    const record = quoting(LOSS, { n1: 'ping 1\nping 2\nskipped an entry\nping 3\n' })
    expect(record.quotes[0].lines[0]).toEqual({
      node: 'n1',
      text: 'skipped an entry',
      reason: 'rare',
      count: 1,
      alsoOn: [],
    })
    expect(textReport(record, HISTORY, { colour: false })).toContain('In logs without times')
  })

  it('are found on both sides of a line of a gigabyte, which is not read', () => {
    const folder = folderWithLogs({ n1: [[10, 'dumping the state']] })
    truncateSync(join(folder, 'nodes/n1/server.log'), 1e9)
    appendFileSync(join(folder, 'nodes/n1/server.log'), `\n${stamped(50, 'dropped a batch')}`)
    expect(withQuotes(folder, LOSS, HISTORY).quotes).toMatchObject([
      { isPartial: true, lines: [{ text: 'dumping the state' }, { text: 'dropped a batch' }] },
    ])
  })

  it('are absent from a valid run, and from one without logs', () => {
    expect(linesOf({ ...LOSS, verdict: 'valid' }, { n1: [[20, 'lost a peer']] })).toBeUndefined()
    expect(linesOf(LOSS, {})).toBeUndefined()
  })
})

describe('the lines for a system that stopped working', () => {
  const calls = (to) => steadily(0, to, (i) => `served request ${i}`)

  it('are the last ones of a node that hangs, even if its other threads still log', () => {
    const n2 = [...calls(60), [1, 'locking the log'], [38, 'sent a batch'], [39, 'locking the log'], [61, 'stopping']]
    expect(linesOf(stallWith('hang', ['n2']), { n1: [[45, 'lost a peer']], n2 }).slice(0, 2)).toMatchObject([
      { node: 'n2', timeNs: 39e9, text: 'locking the log', reason: 'ceased' },
      { node: 'n2', text: 'sent a batch' },
    ])
  })

  it('include the last line of each node that hangs', () => {
    const log = (seconds) => [...calls(30), [seconds, 'locking the log']]
    expect(linesOf(stallWith('hang', ['n1', 'n3']), { n1: log(39), n3: log(41) }).slice(0, 2)).toMatchObject([
      { node: 'n1', text: 'locking the log', reason: 'last' },
      { node: 'n3', text: 'locking the log', reason: 'last' },
    ])
  })

  it('call no line the last one if another follows it, even one that only continues it', () => {
    const n2 = [
      [20, 'waiting for the lock'],
      [59, '  still waiting'],
    ]
    expect(linesOf(stallWith('hang', ['n2']), { n2 })[0]).toMatchObject({
      text: 'waiting for the lock',
      reason: 'ceased',
    })
  })

  it('leave out the last line of a node that is only quiet', () => {
    const logs = { n1: [[5, 'compacted']], n3: steadily(40, 60, () => 'event=retry index=7') }
    expect(textsOf(stallWith('lagging', ['n3']), logs)).toEqual(['event=retry index=7'])
  })

  it('come from all of a log without timestamps, even if one line begins with a time', () => {
    const n2 = 'serving\n2026-08-05T14:13:20Z has its own time\nlocking the log\n'
    expect(textsOf(stallWith('hang', ['n2']), { n2 })[0]).toBe('locking the log')
  })

  it('are those of the stall that outlasted the faults, if an attempt had two', () => {
    const record = { ...stallWith('hang', ['n1']), closingStall: stallWith('hang', ['n2']).stall }
    expect(textsOf(record, { n1: [[38, 'sent a batch']], n2: [[39, 'locking the log']] })[0]).toBe('locking the log')
  })

  it('are what a node that stays behind keeps repeating, in its most frequent wording, and not what all nodes repeat', () => {
    const asking = steadily(40, 60, (i) => `[${i % 4 === 3 ? 'other' : 'main'}-thread] asking for entry 7`)
    const n3 = [...calls(60), ...asking, [50, 'compacted']]
    const n1 = [...calls(60), ...steadily(36, 60, () => 'peer is slow')]
    const behind = runWith(because('replica-behind', 'n3 still differed from n1 and n2'))
    for (const record of [behind, stallWith('lagging', ['n3'])])
      expect(linesOf(record, { n1, n3 })[0]).toMatchObject({
        node: 'n3',
        text: '[main-thread] asking for entry 7',
        reason: 'repeated',
      })
  })

  it('begin with the lines about the queue that stays behind, although they came before the last fault', () => {
    const n1 = [
      [20, "failed to start '%2F_k49'"],
      [21, "failed to start '%2F_k4'"],
    ]
    const behind = runWith({ ...because('replica-behind', 'n3 lags'), key: 'k4' })
    expect(textsOf(behind, { n1, n3: steadily(36, 60, () => 'a user logged in') })).toEqual([
      "failed to start '%2F_k4'",
      'a user logged in',
    ])
  })

  it('call no burst a repetition', () => {
    const n1 = [60, 60.01, 60.02].map((seconds) => [seconds, 'lost a peer'])
    expect(linesOf(runWith(because('replica-behind', 'n1 lags')), { n1 })).toMatchObject([{ reason: 'new', count: 3 }])
  })

  it('leave out what the nodes log while ordeal stops them', () => {
    const n1 = [
      [65, 'compacted'],
      [80, 'lost a peer'],
    ]
    expect(textsOf(runWith(because('replica-behind', 'n1 lags')), { n1 })).toEqual(['compacted'])
  })

  it('end before ordeal restarts a stuck node, and replace the end of its log', () => {
    const doubt = { ...because('needed-restart', 'n2 was stuck'), log: { node: 'n2', lines: ['the mere end'] } }
    const liveness = {
      healedNs: 35e9,
      withinMs: 15_000,
      steps: [{ node: 'n2', timeNs: 50e9, do: 'restart', reason: '' }],
    }
    const n2 = [...steadily(36, 50, () => 'waiting for a lease'), ...steadily(51, 61, () => 'replaying')]
    const text = textReport(quoting({ ...runWith(doubt), liveness }, { n2 }), HISTORY, { colour: false })
    expect(text.match(/waiting for a lease|replaying|the mere end/g)).toEqual(['waiting for a lease'])
  })

  it('show both a node that repeats itself and one that fell silent, if the finding names neither', () => {
    const logs = { n1: steadily(36, 61, (i) => `candidate in term ${i}`), n2: [[20, 'locking the log']] }
    expect(linesOf(runWith(because('not-recovered', 'no lease ended')), logs)).toMatchObject([
      { node: 'n1', reason: 'repeated', count: 250 },
      { node: 'n2', reason: 'last' },
    ])
  })

  it('do not replace the last lines of a server that exited', () => {
    expect(linesOf(runWith(because('unexpected-exit', 'n1 exited')), { n1: [[40, 'bye']] })).toBeUndefined()
  })
})

describe('the chosen lines', () => {
  const logs = { n2: [[39, 'dropped <a> batch']] }
  const firstCard = (page) => page.split('<section class="card banner')[1].split('</section>')[0]
  const QUOTED = /n2 at 39\.000 s.*dropped (<|&lt;)a(>|&gt;) batch/s

  it.each([
    ['an anomaly', LOSS],
    ['a finding', runWith(because('not-recovered', 'n2 took no write'))],
  ])('of %s are in every report of a run', (_, judged) => {
    const record = quoting(judged, logs)
    expect(textReport(record, HISTORY, { colour: false })).toMatch(QUOTED)
    expect(firstCard(htmlReport(record, HISTORY))).toMatch(QUOTED)
    expect(junitReport(record)).toMatch(QUOTED)
    expect(scenarioText(record, HISTORY, 'runs/1')).toMatch(QUOTED)
    expect(failureOfRun(record, HISTORY).witness).toMatch(QUOTED)
  })

  it('are in every report of an attempt, whose page quotes no guarantee for a stall', () => {
    const record = quoting(stallWith('hang', ['n2']), logs)
    const top = firstCard(scriptReport(record, HISTORY))
    expect(guaranteesText(record.plan, [[{ record, folder: '.' }]], false)).toMatch(QUOTED)
    expect(tryJunit(record)).toMatch(QUOTED)
    expect(top.match(/nobody served|dropped &lt;a&gt; batch|Promised/g)).toEqual([
      'nobody served',
      'dropped &lt;a&gt; batch',
    ])
    expect(scriptReport(ATTEMPT, HISTORY)).toContain('Promised')
  })

  it('push no other row out of the terminal', () => {
    const long = ['one', 'two', 'three'].map((word) => [39, `${word} ${'and so on '.repeat(30)}`])
    const rowsOf = (record) => textReport(record, HISTORY, { colour: false }).split('\n')
    expect(rowsOf(quoting(LOSS, { n1: long }))).toEqual(expect.arrayContaining(rowsOf(LOSS)))
  })

  it('are added when the reports of an earlier release are written again', () => {
    const folder = folderWithLogs(logs)
    expect(writeReports(folder, LOSS, HISTORY)).toEqual([])
    expect(firstCard(readFileSync(join(folder, 'report.html'), 'utf8'))).toMatch(QUOTED)
  })
})
