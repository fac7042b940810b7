import { describe, expect, it } from 'vitest'
import { CrashWatch } from '../../../../harness/run/servers/crash-watch.ts'
import { ServerWatch } from '../../../../harness/run/servers/server-watch.ts'
import { saveLogs, ZERO_AT } from '../../core/crashes/saved-logs.ts'

const inNode = (message) => `Error: ${message}\n    at load (/src/store.js:4:2)\n`
const inJvm = (head, frame) => `ERROR gave up\n${head}\n\tat ${frame}(A.java:7)\n`
const FILE = inNode("ENOENT: no such file or directory, open '/data/vote'")
const SOCKET = inNode('connect ECONNREFUSED 198.18.0.3:7000')
const KILLED = 'LOG:  checkpointer process (PID 31) was terminated by signal 9: Killed\n'
const MISTAKE = 'TypeError: vote is undefined\n    at load (/src/store.js:4:2)\n'

const step = (second, port, action, nodes) => (watch) =>
  watch.note({ port, do: action, fault: 1, ...(nodes && { nodes }) }, second * 1e9, second * 1e9)
const op = (second, type) => (watch) => watch.noteOp({ process: 0, type, f: 'read', node: 'n1', time: second * 1e9 })
const fault = (f, nodes, from, to) => (watch) => {
  for (const [phase, second] of Object.entries({ planned: from, applied: from, healed: to }))
    watch.noteOp({ process: 'nemesis', type: 'info', f, time: second * 1e9, value: { fault: 1, phase, nodes } })
}
const at = (second, text) =>
  text.replaceAll(/^(?=.*\n)/gm, `${new Date(Date.parse(ZERO_AT) + second * 1e3).toISOString()} `)

/** Returns what a history of 200 s with these actions makes of a report that n1 logs at this second. */
function judged(text, second, actions, crashes, zeroAt = ZERO_AT) {
  const watch = new ServerWatch({ scenario: {} }, ['n1', 'n2'], true, crashes)
  for (const act of [op(1, 'ok'), ...actions, op(200, 'ok')]) act(watch)
  const { found, expected = {} } = watch.findings(saveLogs({ n1: at(second, text), n2: '' }), undefined, zeroAt).crashes
  return [...found.map(() => 'crash'), ...Object.keys(expected)].join()
}

const failingDisk = (node) => [step(10, 'disk', 'fail-write', [node]), step(60, 'disk', 'reset')]
const wipe = (node) => [
  step(10, 'data', 'wipe', [node]),
  fault('wipe', [node], 10, 11),
  step(11, 'process', 'start', [node]),
]

describe('damage to a node', () => {
  it.each([
    ['a wipe explains a crash before its node has served for long', 50, [...wipe('n1'), op(30, 'ok')], true],
    ['a wipe explains no crash once its node has served for long', 50, [...wipe('n1'), op(45, 'ok')], false],
    ['a wipe explains no crash a minute after the start', 80, wipe('n1'), false],
    ['a flipped bit explains a crash at any later time', 150, [fault('bit-flip', ['n1'], 10, 11)], true],
  ])('%s', (_, second, actions, isExplained) =>
    expect(judged(MISTAKE, second, actions)).toBe(isExplained ? 'beyond-promises' : 'crash'),
  )
})

describe("gunicorn's worker", () => {
  const timeout = '[1] [CRITICAL] WORKER TIMEOUT (pid:30)\n'
  const killed = (pid) => `[1] [ERROR] Worker (pid:${pid}) was sent SIGKILL! Perhaps out of memory?\n`
  const aborted =
    '[30] [ERROR] Error handling request /\nTraceback (most recent call last):\n' +
    '  File "app.py", line 4, in view\n'.repeat(40) +
    '  File "gunicorn/workers/base.py", line 203, in handle_abort\n    sys.exit(1)\nSystemExit: 1\n'

  it.each([
    ['that timed out', timeout + killed(30), 'timeout'],
    ['that timed out and printed its stack', timeout + aborted + killed(30), 'timeout'],
    ['that was killed after another had timed out', timeout + killed(31), 'crash,timeout'],
    ['that was killed without a timeout', killed(30), 'crash'],
  ])('%s', (_, text, outcome) => expect(judged(text, 20, [])).toBe(outcome))
})

describe('an error of a file', () => {
  it.each([
    ['without a fault', 20, [], 'crash'],
    ['at the start of the cluster', -1, [], 'crash'],
    ['soon after a wipe', 20, wipe('n1'), 'io'],
    ['long after a wipe', 100, wipe('n1'), 'crash'],
    ['after a kill', 20, [step(19, 'process', 'kill', ['n1'])], 'crash'],
    ['after a power loss', 20, [step(19, 'process', 'power', ['n1'])], 'crash'],
    ['on a slow disk', 20, [step(19, 'disk', 'slow', ['n1'])], 'crash'],
    ['before its disk fails', 9, failingDisk('n1'), 'crash'],
    ['while its disk fails', 55, failingDisk('n1'), 'io'],
    ['soon after its disk has failed', 70, failingDisk('n1'), 'io'],
    ['long after its disk has failed', 100, failingDisk('n1'), 'crash'],
    ['while the disk of another node fails', 20, failingDisk('n2'), 'crash'],
  ])('%s', (_, second, actions, outcome) => expect(judged(FILE, second, actions)).toBe(outcome))
})

describe('an error of a socket', () => {
  const partition = [fault('partition', ['n2'], 10, 60)]

  it.each([
    ['without a fault', 20, [], 'crash'],
    ['at the start of the cluster', -1, [], 'connection'],
    ['at the stop of the cluster', 201, [], 'connection'],
    ['after the kill of a peer', 20, [step(19, 'process', 'kill', ['n2'])], 'connection'],
    ['before a partition', 9, partition, 'crash'],
    ['late in a partition', 59, partition, 'connection'],
    ['long after a partition', 100, partition, 'crash'],
    ['after a client has given up', 20, [op(19, 'info')], 'connection'],
    ['before a client gives up', 20, [op(21, 'info')], 'crash'],
  ])('%s', (_, second, actions, outcome) => expect(judged(SOCKET, second, actions)).toBe(outcome))

  it('is explained by the time between two tests on one cluster, but not by the second test', () => {
    const later = new Date(Date.parse(ZERO_AT) + 300e3).toISOString()
    const inSecondTest = (second) => {
      const crashes = new CrashWatch({ scenario: {} }, ['n1', 'n2'])
      const first = new ServerWatch({ scenario: {} }, ['n1', 'n2'], true, crashes)
      for (const act of [op(1, 'ok'), op(200, 'ok')]) act(first)
      first.findings(saveLogs({ n1: '', n2: '' }), undefined, ZERO_AT)
      return judged(SOCKET, second, [], crashes, later)
    }
    expect([20, 250, 350].map(inSecondTest)).toEqual(['crash', 'connection', 'crash'])
  })
})

describe('while a peer is missing', () => {
  it.each([
    [inJvm('java.io.IOException: the frame is cut short', 'store.network.Selector.poll'), 'connection'],
    [inJvm('java.io.EOFException', 'store.Follower.run'), 'connection'],
    [
      'Traceback (most recent call last):\n  File "ha.py", line 4, in run\netcd.EtcdConnectionFailed: none is left\n',
      'connection',
    ],
    [inNode('connect ENOENT /run/store.sock'), 'connection'],
    [inJvm('java.io.IOException: the checksum is wrong', 'store.Follower.run'), 'crash'],
    [inJvm('java.io.EOFException', 'store.SegmentReader.next'), 'crash'],
    [inJvm('java.nio.file.NotDirectoryException: /data/log', 'store.Follower.run'), 'crash'],
    ['panic: cannot read the snapshot: EOF\n', 'crash'],
    [KILLED, 'crash'],
  ])('%s is a %s', (text, outcome) => expect(judged(text, 20, [step(19, 'process', 'kill', ['n2'])])).toBe(outcome))
})

it.each([
  ['load explains a timeout', inNode('the request timed out'), [], 'timeout'],
  ['a kill on the node explains SIGKILL', KILLED, [step(19, 'inside', 'kill-named', ['n1'])], 'killed'],
  ['a wipe explains any crash of its node', MISTAKE, wipe('n1'), 'beyond-promises'],
  ['a wipe explains no crash of another node', MISTAKE, wipe('n2'), 'crash'],
  ['a disk fault explains no programming error', MISTAKE, failingDisk('n1'), 'crash'],
])('%s', (_, text, actions, outcome) => expect(judged(text, 20, actions)).toBe(outcome))

it.each([
  ['FATAL the lease is gone\n', 'partition', 0],
  ['FATAL the lease is gone\n', undefined, 1],
  [MISTAKE, 'partition', 1],
])('the last words %j before an exit with the cause %s make %i crashes', (text, cause, length) => {
  const exits = [{ node: 'n1', exitNs: 21e9, cause }]
  const { crashes } = new CrashWatch({ scenario: {} }, ['n1']).read(
    saveLogs({ n1: at(20, text) }),
    ZERO_AT,
    undefined,
    exits,
  )
  expect(crashes.found).toHaveLength(length)
})
