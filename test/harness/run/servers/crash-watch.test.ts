import { describe, expect, it } from 'vitest'
import { CrashWatch } from '../../../../harness/run/servers/crash-watch.ts'
import { ServerWatch } from '../../../../harness/run/servers/server-watch.ts'
import { membersOf } from '../../../../harness/runtime/docker/compose/project-config.ts'
import { nodesOfProject } from '../../../../harness/runtime/docker/compose/project-nodes.ts'
import { systemNamed } from '../../../../systems/lookup.ts'
import { readLogs, sample, saveLogs, stamped, ZERO_AT } from '../../core/crashes/saved-logs.ts'

const WAL = sample('rabbitmq-wal')
const NAME = 'crash-cannot-extend-in-ra-range-extend-f66dda'
const LENIENT = { failsOnCrash: false }

describe('a crash in the logs', () => {
  it('is one finding for all nodes, with the earliest report', () => {
    const { crashes } = readLogs({ n1: stamped(WAL + WAL, 9), n2: stamped(`serving\n${WAL}`, 4, '.250000000') })
    expect(crashes.found).toMatchObject([
      {
        name: NAME,
        process: 'ra_log_wal',
        counts: { n1: 2, n2: 1 },
        firstOnOthersNs: { n1: 9e9 },
        first: { node: 'n2', timeNs: 4.25e9, lineNumber: 2 },
      },
    ])
  })

  it.each([stamped(WAL, 4, ''), WAL])('has no time if the log has no exact timestamps', (n1) => {
    expect(readLogs({ n1 }).crashes.found[0].first).not.toHaveProperty('timeNs')
  })

  it('is a doubt unless the user turns that off', () => {
    expect(readLogs({ n1: WAL }, { scenario: LENIENT }).doubts).toEqual([])
    expect(readLogs({ n1: WAL }).doubts).toEqual([
      {
        code: 'crash',
        name: NAME,
        sentence: 'n1 logged a crash: cannot_extend in ra_range:extend',
        advice: expect.stringContaining(`--known ${NAME}=REASON`),
      },
    ])
  })

  it('fails nothing if only observation reaches its code', () => {
    const n1 = sample('rabbitmq-json') + sample('rabbitmq-proplists') + WAL
    const { crashes, doubts } = readLogs({ n1 }, { system: systemNamed('rabbitmq') })
    expect(crashes.found.map(({ isOfObservation }) => isOfObservation)).toEqual([true, true, undefined])
    expect(doubts).toMatchObject([{ name: NAME }])
  })

  it('does not count in a service that is not under test', () => {
    const roles = [{ role: 'kv' }, { role: 'ui', kind: 'bystander' }]
    expect(readLogs({ n1: WAL, n2: WAL }, { scenario: { roles } }).crashes.found[0].counts).toEqual({ n1: 1 })
  })

  it.each([
    ['wipe', stamped(WAL, 3), 1],
    ['wipe', stamped(WAL, 4, '.500000000'), 0],
    ['wipe', stamped(WAL, 4, ''), 0],
    ['wipe', WAL, 1],
    ['own', stamped(WAL, 9), 0],
    ['power', stamped(WAL, 9), 1],
  ])('counts only before a fault beyond the promises (%s, case %#)', (f, n1, count) => {
    const watch = new ServerWatch({ scenario: {}, families: [{ type: 'own', beyondPromises: true }] }, ['n1'], true)
    for (const [phase, time] of [
      ['planned', 4.2e9],
      ['applied', 5e9],
    ])
      watch.noteOp({ process: 'nemesis', type: 'info', f, time, value: { fault: 1, phase, nodes: ['n1'] } })
    const { crashes } = watch.findings(saveLogs({ n1 }), undefined, ZERO_AT)
    expect([crashes.found.length, crashes.expected?.['beyond-promises'] ?? 0]).toEqual([count, 1 - count])
  })

  const exit = (reason) =>
    `  crasher:\n    exception exit: ${reason}\n      in function  log:flush/1 (log.erl, line 7)\n`
  const GIVES_UP = exit('{segment_writer_segment_write_failure,rabbit@n1}')
  it.each([
    ['an exit that the system declares', GIVES_UP, 7, [], 0],
    ['a fatal line that it declares', ' ** FATAL ** Cannot create table\n', 7, [], 0],
    ['a late exit', GIVES_UP, 11, [], 1],
    ['an exit of the next server process', GIVES_UP, 7, [{ node: 'n1', exitNs: 6e9 }], 1],
    ['the same, if the last line was stamped after the exit', GIVES_UP, 7, [{ node: 'n1', exitNs: 4.99e9 }], 1],
    ['any other exit', exit('badarg'), 7, [], 1],
    ['any other fatal line', '{"level":"fatal","msg":"range failed to find revision pair"}\n', 7, [], 1],
    ['an error of the program', WAL, 7, [], 1],
  ])('after an error of a failing disk counts unless the server only gives up: %s', (_, text, second, ends, count) => {
    const n1 = stamped(`${sample('expected-rabbitmq-disk-error')}serving\n`, 5) + stamped(text, second)
    const failing = [{ nodes: ['n1'], fromNs: 0, toNs: Infinity, failsFiles: true }]
    const watch = new CrashWatch({ scenario: {}, system: systemNamed('rabbitmq') }, ['n1'])
    expect(watch.read(saveLogs({ n1 }), ZERO_AT, undefined, ends, failing).crashes.found).toHaveLength(count)
  })

  it("does not count if RabbitMQ's worker for dead letters stops for lack of a leader", () => {
    const n1 = exit('{error,ra_command_failed}') + exit('{function_clause,{error,ra_command_failed}}')
    const { found } = readLogs({ n1 }, { system: systemNamed('rabbitmq') }).crashes
    expect(found).toMatchObject([{ error: 'function_clause' }])
  })

  it('may hide in a log that a node lacks, so the run does not pass if the user has asked for that log', () => {
    const doubtsUnder = (scenario) => new CrashWatch({ scenario }, ['n1']).read(saveLogs({}), ZERO_AT).doubts
    expect([doubtsUnder({}), doubtsUnder({ failsOnCrash: true })]).toMatchObject([[], [{ code: 'missing-evidence' }]])
  })

  it('may hide in a log that was saved only in part', () => {
    const watch = new ServerWatch({ scenario: {} }, ['n1'], true)
    watch.noteUnsavedLogs('the engine hung up')
    expect(watch.findings(saveLogs({ n1: 'serving\n' })).results).toMatchObject([
      { doubts: [{ code: 'missing-evidence' }] },
    ])
  })

  it('is found behind a very long line', () => {
    expect(readLogs({ n1: `${'é{'.repeat(200_000)}\n${WAL}` }).crashes.found).toMatchObject([
      { first: { lineNumber: 2 } },
    ])
  })

  it('is only counted after a hundred others, and then no name accepts it', () => {
    const n1 = Array.from({ length: 130 }, (_, i) => sample('jvm-own').replaceAll('main', `f${i}`)).join('')
    const { crashes, doubts } = readLogs({ n1 })
    expect([crashes.found.length, crashes.unlisted]).toEqual([100, 30])
    expect(doubts.at(-1)).toEqual({ code: 'crash', sentence: 'the servers logged more than 100 different crashes' })
  })
})

describe("the user's patterns", () => {
  const n1 = `serving\nchecksum (crc) mismatch in a backup\nchecksum (crc) mismatch at 7\nINDEX 9 went back\n${WAL}`

  it('fail a run even if failOnCrash is off, unless the line is ignored', () => {
    const logs = { fail: ['(crc) mismatch', /index \d+ went/gi, '/never/'], ignore: ['backup', '/ra_range/'] }
    const { crashes, doubts } = readLogs({ n1 }, { scenario: LENIENT, system: { logs } })
    expect(doubts.map(({ sentence }) => sentence)).toEqual([
      'n1 logged a line that matches "(crc) mismatch"',
      'n1 logged a line that matches /index \\d+ went/i',
    ])
    expect(crashes).toMatchObject({ found: [{ first: { lineNumber: 3 } }, {}], expected: { ignored: 2 } })
  })

  const rolesOf = (logs) => {
    const config = { services: { a: { image: 'kv', 'x-ordeal': { logs } }, b: { image: 'kv' } } }
    return nodesOfProject(config, membersOf(config), { chosen: [], withPort: [], without: [] }).roles
  }

  it('in a compose file apply to their own service', () => {
    const { crashes } = readLogs({ a: n1, b: n1 }, { scenario: { roles: rolesOf({ fail: ['/went \\w+/'] }) } })
    expect(crashes.found.find(({ isOfPattern }) => isOfPattern).counts).toEqual({ a: 1 })
  })

  it.each([{ fail: ['/(/'] }, { ignore: [''] }, { fail: ['/x*/'] }, { fail: 'text' }, { fails: [] }])(
    'are refused as %j',
    (logs) => expect(() => rolesOf(logs)).toThrow('invalid x-ordeal.logs'),
  )
})
