import { describe, expect, it } from 'vitest'
import { declaredBy } from '../../../../harness/contracts/declared-by.ts'
import { scenarioFromOptions } from '../../../../harness/scenario/scenario-options.ts'
import { whyOfUncovered } from '../../../../harness/suite/exploration/excuses.ts'
import { occurrencesIn } from '../../../../harness/suite/exploration/occurrences.ts'
import { eventsIn } from '../../../../harness/suite/exploration/seen-events.ts'
import { etcd } from '../../../../systems/etcd/system.ts'
import { kafka } from '../../../../systems/kafka/system.ts'
import { rabbitmq } from '../../../../systems/rabbitmq/system.ts'
import { killOf, losingRun } from '../../../support/losing-run.ts'
import { folderWithLogs } from '../../../support/server-logs.ts'

const S = 1e9
const NAME = 'crash-panic-in-apply-abcdef'
const DOWN = { code: 'not-recovered', sentence: 'n1 did not come back' }
const EXITED = { code: 'unexpected-exit', sentence: 'n1 exited, and no fault explains that' }

const faultOf = (type, seconds) => ({ ...killOf('n1', 1000 * seconds, 1000 * seconds + 2000), type })
const crashAt = (seconds, more) => ({
  found: [
    {
      name: NAME,
      error: 'panic',
      frames: ['apply'],
      counts: { n1: 1 },
      first: { node: 'n1', timeNs: seconds * S, lineNumber: 7, lines: ['panic: boom'] },
      ...more,
    },
  ],
})
const exitsAt = (...times) => times.map((seconds) => ({ node: 'n1', timeNs: seconds * S }))
const doubting = (...doubts) => ({
  verdict: 'unknown',
  results: [{ checker: 'servers', verdict: 'unknown', anomalies: [], stats: {}, doubts }],
})
const violating = (...names) => ({
  verdict: 'invalid',
  results: [
    {
      checker: 'watch',
      verdict: 'invalid',
      stats: {},
      anomalies: names.map((name) => ({ name, sentence: `It was ${name}.`, ops: [] })),
    },
  ],
})

function found(changes, scenario = {}, system = etcd, known = {}) {
  const { record, history } = losingRun([])
  const tested = { ...record.scenario, settings: { fsync: 'on', reads: 'linearizable' }, ...scenario }
  const base = { ...record, scenario: tested, declared: declaredBy({ system }, tested), verdict: 'valid', results: [] }
  const run = { ...base, ...changes }
  const failing = run.crashes?.found.filter((each) => !each.isOfObservation && tested.failsOnCrash !== false) ?? []
  const ofCrashes = failing.flatMap(({ name }) => doubting({ code: 'crash', name, sentence: 'it crashed' }).results)
  return occurrencesIn({ history, record: { ...run, results: [...run.results, ...ofCrashes] } }, system, known)
}
const namesIn = (...run) => found(...run).map(({ name }) => name)

describe('the findings of one run', () => {
  it('are none in a valid run, or in one that only tested too little', () => {
    expect([namesIn({}), namesIn(doubting({ code: 'fault-missing', sentence: 'no kill came' }))]).toEqual([[], []])
  })

  it('are its anomalies, the way in which it stayed down, and its crashes, the worst first', () => {
    const { results } = losingRun().record
    const stuck = doubting(
      { code: 'replica-behind', sentence: 'n3 lags' },
      { code: 'needed-restart', sentence: 'n2 hung' },
    )
    const all = found({ verdict: 'invalid', results: [...stuck.results, ...results], crashes: crashAt(5) })
    expect(all.map(({ name }) => name)).toEqual(['lost-element', 'needed-restart', NAME])
    expect(all).toMatchObject([
      { group: 'any-loss' },
      { rows: [{ text: 'n2 hung.' }, { text: 'n3 lags.' }] },
      { evidence: 'nodes/n1/server.log:7:\npanic: boom' },
    ])
  })

  it('include a lesser anomaly and a loss behind a worse one, but not what comes with a loss', () => {
    expect(namesIn(violating('event-before-start', 'missing-event'))).toEqual(['missing-event', 'event-before-start'])
    expect(namesIn(violating('missed', 'unexpected'))).toEqual(['unexpected', 'missed'])
    expect(namesIn(violating('stale-read', 'states-differ', 'lost-write'))).toEqual(['lost-write'])
  })

  it.each([
    ['are one if a crash passes its error on to other processes', {}, 1],
    ['stay apart if the same error comes much later', { timeNs: 40 * S }, 2],
    ['stay apart if the same error comes on another node', { node: 'n2' }, 2],
    ['stay apart if the same error has another stack', { lines: ['{panic,[{wal,write,2,[]}]}'] }, 2],
    ['stay apart if the later crash also came alone on another node', { counts: { n1: 1, n3: 1 } }, 2],
  ])('%s', (_, { counts = { n1: 1 }, ...place }, count) => {
    const [crash] = crashAt(14, { frames: ['log:apply'] }).found
    const lines = ['{panic,', '  [{log,', '    apply,2,[]}]}']
    const first = { ...crash.first, timeNs: 15 * S, lineNumber: 90, lines, ...place }
    const later = { ...crash, name: 'crash-panic-in-init-123456', counts, first }
    const names = namesIn({ crashes: { found: [crash, later] } })
    expect([names[0], names.length]).toEqual([NAME, count])
  })

  it.each([
    ['are one if an exit without a stack is passed on', 'exception exit: {panic,{error,torn}}', 1],
    ['stay apart if the later exit has another reason inside', 'exception exit: {panic,{error,gone}}', 2],
    ['stay apart if the first exit has a stack that the second lacks', 'exception exit: {panic,[{erlang,hd,1,[]}]}', 2],
    ['stay apart if the first error was no exit', 'exception error: {panic,{error,torn}}', 2],
  ])('%s', (_, reason, count) => {
    const [{ first, ...crash }] = crashAt(14, { frames: ['log:apply'] }).found
    const own = ['crasher:', reason, 'in function log:apply/2'].map((line) => `14.0 [error] <0.7.0> ${line}`)
    const exit = { ...crash, first: { ...first, lines: own } }
    const place = { timeNs: 15 * S, lineNumber: 90, lines: ['exception exit: {{panic,{error,', 'torn}},{gen,call}}'] }
    const later = { ...crash, name: 'crash-panic-in-init-123456', first: { ...first, ...place } }
    expect(namesIn({ crashes: { found: [exit, later] } })).toHaveLength(count)
  })

  it.each([
    ['include the exit of another server that ended with the same crash', 1, 1, 29, [NAME]],
    ['include its exits if it logged the crash twice for each', 4, 2, 29, [NAME]],
    ['keep that exit apart if it came long after the crash', 1, 1, 15, [EXITED.code, NAME]],
    ['keep that exit apart if that server did not have the crash', 0, 1, 29, [EXITED.code, NAME]],
    ['keep its exits apart if one came without the crash', 1, 2, 29, [EXITED.code, NAME]],
    ['keep that exit apart if its last lines have another error', 1, 1, 29, [EXITED.code, NAME], 'out of memory'],
  ])('%s', (_, reports, exitCount, seconds, names, line = 'panic: boom') => {
    const other = { ...EXITED, sentence: 'n2 exited', log: { node: 'n2', lines: [line] } }
    const crashes = crashAt(14, reports > 0 && { counts: { n1: 1, n2: reports }, firstOnOthersNs: { n2: seconds * S } })
    const exits = [...exitsAt(14.2), ...Array(exitCount).fill({ node: 'n2', timeNs: 30 * S })]
    expect(namesIn({ ...doubting(EXITED, other), crashes, exits })).toEqual(names)
  })

  it('include the exit of another server if the name of the error leaves out parts of the logged line', () => {
    const lines = ['panic: tocommit(12) is out of range [lastIndex(3)]']
    const other = { ...EXITED, sentence: 'n2 exited', log: { node: 'n2', lines } }
    const error = 'tocommit … is out of range …'
    const crashes = crashAt(14, { error, counts: { n1: 1, n2: 1 }, firstOnOthersNs: { n2: 29 * S } })
    const exits = [...exitsAt(14.2), { node: 'n2', timeNs: 30 * S }]
    expect(namesIn({ ...doubting(EXITED, other), crashes, exits })).toEqual([NAME])
  })

  it.each([
    ['posix', 14, true],
    ['posix', 1, undefined],
    ['ext4', 14, undefined],
  ])('on %s, with a crash at %i s, say whether a strict power loss came before', (rules, seconds, isAfter) => {
    const power = faultOf('power', 5)
    const run = { crashes: crashAt(seconds), faults: [power], disks: { powerLosses: [{ fault: power.fault }] } }
    expect(found(run, { settings: { 'file-system': rules } })[0].isAfterStrictLoss).toBe(isAfter)
  })

  it('include no crash if the user has turned failOnCrash off', () => {
    expect(found({ crashes: crashAt(14) }, { failsOnCrash: false })).toEqual([])
  })

  it('are one if a crash ended its server, which then stayed down', () => {
    const [only, ...others] = found({ ...doubting(EXITED, DOWN), crashes: crashAt(14), exits: exitsAt(14.2) })
    expect([only.name, only.headline, only.rows.length, others]).toEqual([
      NAME,
      'A server crashed and exited: panic in apply',
      3,
      [],
    ])
    expect(only.rank).toBeLessThan(found({ crashes: crashAt(14) })[0].rank)
  })

  it.each([
    ['n1 is not in the ISR, which is [n2, n3]', [NAME]],
    ['n3 still differed from n1 and n2', [DOWN.code, NAME]],
    ['n1, n2 and n3 took no write', [DOWN.code, NAME]],
  ])('count "%s" as a part of the crash of n1 only if it is about n1 alone', (sentence, names) => {
    expect(namesIn({ ...doubting(EXITED, { ...DOWN, sentence }), crashes: crashAt(14), exits: exitsAt(14.2) })).toEqual(
      names,
    )
  })

  it('keep a failure apart from a worse one that is known', () => {
    const run = doubting(DOWN, { code: 'replica-behind', sentence: 'n3 did not catch up' })
    const namesWith = (known) => found(run, {}, etcd, known).map(({ name }) => name)
    expect([namesWith({}), namesWith({ [DOWN.code]: 'by design' })]).toEqual([
      [DOWN.code],
      [DOWN.code, 'replica-behind'],
    ])
  })

  it('keep a failure apart from a crash during the faults, after which the server was started again', () => {
    const run = { ...doubting(EXITED, DOWN), crashes: crashAt(14), exits: [{ ...exitsAt(14.2)[0], restartNs: 20 * S }] }
    const healedAt = (seconds) => namesIn({ ...run, timings: { mainMs: 1000 * seconds } })
    expect([healedAt(30), healedAt(10)]).toEqual([[DOWN.code, NAME], [NAME]])
  })

  it.each([
    ['came after the exit', crashAt(20), exitsAt(14)],
    ['came long before the exit', crashAt(1), exitsAt(14)],
    ['came once, and the server exited twice', crashAt(14), exitsAt(14.2, 40)],
    ['is one of observation', crashAt(14, { isOfObservation: true }), exitsAt(14.2)],
  ])('stay apart if the crash %s', (_, crashes, exits) => {
    expect(namesIn({ ...doubting(EXITED, DOWN), crashes, exits })).toEqual([DOWN.code, EXITED.code, NAME])
  })

  it.each([
    ['busy-machine', undefined],
    ['disk-died', 'Ordeal was in trouble.'],
  ])('list a silent system apart after %s, and an exit too unless ordeal only stood still', (code, ofExit) => {
    const all = found(doubting(DOWN, EXITED, { code, sentence: 'Ordeal was in trouble' }))
    expect(all.map(({ unspecified }) => unspecified)).toEqual(['Ordeal was in trouble.', ofExit])
  })

  it('list a silent system apart if the machine was overloaded, but not an exit', () => {
    const all = found({ ...doubting(EXITED, DOWN), overload: 'its load was 20 on 2 processors' })
    expect(all.map(({ name, unspecified }) => [name, unspecified])).toEqual([
      [DOWN.code, expect.stringContaining('The machine was overloaded (its load was 20 on 2 processors)')],
      [EXITED.code, undefined],
    ])
  })

  it('include a cluster that stood still during a sweep', () => {
    const stalled = {
      ...doubting({ code: 'plan-not-followed', sentence: 'no write for 90 s' }),
      faults: [faultOf('kill', 3)],
    }
    expect([
      namesIn({ ...stalled, logPoints: { ended: 'stuck' } }),
      namesIn({ ...stalled, logPoints: { ended: 'run' } }),
    ]).toEqual([[DOWN.code], []])
  })
})

describe('a finding is unspecified', () => {
  const whyOf = (changes, ...rest) => found(changes, ...rest)[0].unspecified

  it('after a fault that no promise covers, but not before it, or after a promised one', () => {
    const after = (type, seconds) =>
      whyOf({ ...doubting(EXITED), exits: exitsAt(10), faults: [faultOf(type, seconds)] })
    expect(after('full-disk', 5)).toBe('The promises of etcd do not cover full-disk, which came before it.')
    expect(after('wipe', 5)).toContain('wipe')
    expect([after('full-disk', 15), after('power', 5), after('hold', 5)]).toEqual([undefined, undefined, undefined])
  })

  it('but never a crash, which counts until tries have shown that it needs such a fault', () => {
    const [crash] = found({ crashes: crashAt(10), faults: [faultOf('clock', 5), faultOf('kill', 6)] })
    expect([crash.unspecified, crash.uncovered]).toEqual([undefined, ['clock']])
    const why = (hits, tries, misses) => {
      const parts = [
        ['kill at 1 s', 9],
        ['clock at 2 s', misses],
      ].map(([text, tries]) => ({ kind: 'fault', text, without: { hits: 0, tries } }))
      return whyOfUncovered(['clock'], { runs: { hits, tries }, counts: { parts } }, etcd)
    }
    expect(why(3, 3, 2)).toBe('The promises of etcd do not cover clock, without which it came in none of 2 tries.')
    expect([why(3, 3, 1), why(1, 6, 6), why(0, 2, 30)]).toEqual([undefined, undefined, undefined])
  })

  it('if the system stayed down after such a fault, although a server had exited earlier', () => {
    expect(
      whyOf({ ...doubting(DOWN), exits: [{ ...exitsAt(5)[0], excuse: 'membership' }], faults: [faultOf('disk', 20)] }),
    ).toContain('disk')
  })

  it('after such a fault of another node only if it is more than a crash or an exit', () => {
    const faults = [{ ...faultOf('disk', 5), nodes: ['n2'] }]
    expect(whyOf({ faults, crashes: crashAt(10) })).toBeUndefined()
    expect(whyOf({ faults, ...doubting(EXITED), exits: exitsAt(10) })).toBeUndefined()
    expect(whyOf({ faults, ...doubting(DOWN) })).toContain('disk')
  })

  it('if its guarantee is', () => {
    expect(whyOf(violating('lease-ended-early'))).toContain('does not say whether this holds')
  })

  it.each([
    ['kill', 1_000, expect.stringContaining('a replica that was away')],
    ['pause', 3_000, undefined],
    ['kill', 3_000, expect.stringContaining('a replica that was away')],
    ['kill', 15_000, undefined],
    ['packet', 1_000, expect.stringContaining('a replica that was away')],
    ['slow', 1_000, undefined],
  ])('only if the fault that the guarantee names was long enough (%s, %i ms)', (type, ms, why) => {
    const set = ['topic.cleanup.policy=compact', `topic.delete.retention.ms=${ms}`]
    const scenario = scenarioFromOptions({ system: 'kafka', set }, 1)
    expect(whyOf({ ...violating('aborted-read'), faults: [faultOf(type, 5)] }, scenario, kafka)).toEqual(why)
  })

  it.each([
    [8, expect.stringContaining('a replica that was away')],
    [8, undefined, 'n2'],
    [12, undefined],
  ])(
    'after two short faults only if the replica had no time between them (the second at %i s)',
    (seconds, why, node = 'n1') => {
      const set = ['topic.cleanup.policy=compact', 'topic.delete.retention.ms=3000']
      const faults = [faultOf('pause', 5), { ...faultOf('partition', seconds), nodes: [node] }]
      const scenario = scenarioFromOptions({ system: 'kafka', set }, 1)
      expect(whyOf({ ...violating('aborted-read'), faults }, scenario, kafka)).toEqual(why)
    },
  )

  it("by Raft's promises, if the system declares none", () => {
    const after = (type) => whyOf({ ...doubting(DOWN), faults: [faultOf(type, 5)] }, {}, { ...etcd, promises: [] })
    expect([after('power'), after('wall-jump'), after('disk')]).toEqual([
      undefined,
      undefined,
      expect.stringMatching(/^Raft's promises/),
    ])
  })
})

describe('a known bug is named', () => {
  const bugsOf = (name, scenario) => found(violating(name), scenario)[0].bugs.join()

  it('only for its symptom, on a version that has it', () => {
    expect(bugsOf('event-before-start', { version: '3.5.16' })).toBe(
      'a watch gets events or progress from before its start (etcd-io/etcd#20221)',
    )
    expect(bugsOf('reordered-event', { version: '3.5.16' })).toBe('')
    expect(bugsOf('event-before-start', { version: '3.7.3' })).toBe('')
    expect(bugsOf('event-before-start', { version: '3.5.16', upgradeTo: '3.6.17' })).toBe('')
  })

  it('only if the run had the faults that it needs', () => {
    expect(bugsOf('missing-event', { version: '3.5.16' })).toBe('')
  })

  it('by the name of its crash', () => {
    const crashes = crashAt(1, { name: 'crash-cannot-extend-in-ra-range-extend-f66dda' })
    expect(found({ crashes }, {}, rabbitmq)[0].bugs).toEqual([expect.stringContaining('write-ahead log')])
  })
})

it('finds the events of a run in the log of any node, and in its record', () => {
  const { record } = losingRun([])
  const directory = folderWithLogs({ n2: [[1, 'applying snapshot 7']] })
  const run = { directory, record: { ...record, effort: { failovers: 0, restarts: 1 } } }
  expect(eventsIn(run, { installed: /applying snapshot \d/, compacted: 'compaction' })).toEqual([
    'installed',
    'a killed server started again',
  ])
})
