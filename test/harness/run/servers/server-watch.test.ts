import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { isApplication } from '../../../../harness/run/servers/applications.ts'
import { ServerWatch } from '../../../../harness/run/servers/server-watch.ts'
import { temporaryFolder } from '../../../support/ordeal-command.ts'
import { saveLogs } from '../../core/crashes/saved-logs.ts'

const on = (port, what, more = {}) => ({ port, do: what, nodes: ['n1'], ...more })
const STEPS = {
  kill: on('process', 'kill'),
  killOther: on('process', 'kill', { nodes: ['n2'] }),
  start: on('process', 'start'),
  pause: on('process', 'pause'),
  hold: on('lines', 'hold', { fault: 0 }),
  free: on('lines', 'free', { fault: 0 }),
  resumeOther: on('process', 'resume', { nodes: ['n2'] }),
  pauseOther: on('process', 'pause', { nodes: ['n2'] }),
  resume: on('process', 'resume'),
  power: on('process', 'power', { fault: 1 }),
  stop: on('shutdown', 'request'),
  killNamed: on('inside', 'kill-named', { fault: 1 }),
  exec: on('inside', 'run', { fault: 1 }),
  command: on('exec', 'run'),
  upgrade: on('version', 'next', { fault: 1, nodes: ['n2', 'n1'] }),
  slow: on('disk', 'slow', { fault: 1 }),
  fill: on('disk', 'fill', { fault: 1 }),
  flip: on('disk', 'flip', { fault: 1 }),
  repair: { port: 'disk', do: 'reset', fault: 1 },
  wipe: on('data', 'wipe', { fault: 1 }),
  backup: on('data', 'backup', { fault: 1 }),
  drift: on('clock', 'set'),
  steady: on('clock', 'reset'),
  skew: on('wall-clock', 'set', { fault: 1 }),
  remove: on('admin', 'members', { fault: 1, nodes: ['n2'] }),
  add: on('admin', 'members', { fault: 1, nodes: ['n1', 'n2'] }),
  cut: { port: 'links', do: 'drop', fault: 1, grudge: { n2: ['n1'] } },
  join: { port: 'links', do: 'restore', fault: 1 },
}

/** Tells the watch a story about n1, one word a second. Capitals are events. An action returns after the events in its brackets. */
function watchAfter(story, { scenario = {}, system = {}, event = {}, isReal = true, canWatch = true } = {}) {
  const log = new ServerWatch({ scenario, system, workload: { checkers: [] } }, ['n1', 'n2'], isReal)
  const [watchers, tasks] = [{}, []]
  let nowNs = 0
  log.begin({
    nowNs: () => nowNs,
    spawn: (task) => tasks.push(task),
    watch: ({ on }, notify) => Boolean(Object.assign(watchers, { [on]: notify })) && canWatch,
  })
  const events = {
    EXIT: () => watchers.exit({ node: 'n1', ...event }),
    INSIDE: () => watchers.exit({ node: 'n1', hasRestartPolicy: true, isInside: true }),
    GONE: () => watchers.exit({ node: 'n2' }),
    BACK: () => watchers.start({ node: 'n2' }),
    LEFT: () => watchers.exit({ node: 'n1', wasNonVoter: () => true }),
    UP: () => watchers.start({ node: 'n1', ...event }),
    OK: () => log.noteOp({ type: 'ok', process: 0, node: 'n1', time: nowNs }),
    READY: () => Array.from({ length: 3 }, () => tasks.at(-1).next({})),
    LATER: () => (nowNs += 60e9),
    END: () => log.end(),
  }
  for (const part of story.split(' ')) {
    const [words, beganNs] = [part.match(/\w+/g), nowNs + 1e9]
    for (const word of words) {
      nowNs += 1e9
      if (!(word in STEPS)) events[word]()
    }
    if (words[0] in STEPS) log.note(STEPS[words[0]], beganNs, nowNs)
  }
  return log
}

const causes = (story, options) =>
  watchAfter(story, options)
    .end()
    .filter(({ node }) => node === 'n1')
    .map(({ cause }) => cause ?? '?')
    .join(' ')

describe('the cause of an exit', () => {
  it.each([
    ['is a kill, a power loss or a stop', 'kill[EXIT] start[UP] power[EXIT] start[UP] stop[EXIT]', 'kill kill kill'],
    ['is a kill, however late it is reported', 'kill start LATER EXIT UP', 'kill'],
    ['is not the kill before the restart', 'kill[EXIT] start[UP,EXIT]', 'kill ?'],
    ['is not a second kill of the same life', 'kill[EXIT] kill start[UP] EXIT', 'kill ?'],
    ['is not a kill that found the server dead', 'EXIT kill start[UP] EXIT', '? ?'],
    ['is not the kill of another node', 'killOther EXIT', '?'],
    ['is no pause, partition, backup, skew or step exec', 'pause cut backup skew exec EXIT kill start', '?'],
    ['is the kill of one of its processes', 'OK killNamed EXIT start[UP] EXIT', 'kill ?'],
    ['is not the kill of a process that it survived', 'killNamed start LATER OK EXIT', '?'],
    ['is an upgrade that replaced the server', 'upgrade[EXIT,UP,EXIT]', 'kill ?'],
    ['is not the upgrade of another node', 'upgrade[EXIT] kill start[UP]', '?'],
    ['is a command that a start heals', 'command EXIT command start[UP]', 'command'],
    ['is not a command that it survived', 'command command start LATER OK EXIT', '?'],
    ['is a slow disk only once', 'slow EXIT UP OK EXIT', 'disk ?'],
    ['is a full disk as long as it is full', 'fill EXIT UP OK EXIT repair UP LATER OK EXIT', 'disk disk ?'],
    ['is a disk that was just repaired', 'fill repair OK EXIT', 'disk'],
    ['is damage, however late it is read', 'flip repair LATER OK EXIT', 'data'],
    [
      'is a wipe until the node serves again',
      'OK kill[EXIT] wipe start[UP] EXIT UP EXIT UP OK EXIT',
      'kill data data ?',
    ],
    ['is not a wipe that it has long survived', 'kill[EXIT] wipe start[UP] LATER OK EXIT', 'kill ?'],
    ['is not a fault of long ago, even if no client has called it since', 'OK fill repair LATER LATER EXIT', '?'],
    ['is a command that has just made its supervisor restart it', 'exec INSIDE UP LATER OK INSIDE', 'command ?'],
    ['is its monotonic clock', 'drift LATER OK EXIT', 'clock'],
    ['is not a clock that has long been right', 'drift steady LATER OK EXIT', '?'],
    [
      'is a removal for as long as the node is not a voter',
      'OK remove add LATER OK LEFT UP OK kill[LEFT] start[UP] LATER OK LEFT',
      'membership kill membership',
    ],
    ['is not a removal once the node votes again', 'remove add LEFT UP kill[EXIT] start[UP] EXIT', 'membership kill ?'],
    ['is not the removal of a replica, whose server should go on', 'remove EXIT add', '?'],
    ['is not sought after the end of the run', 'END EXIT', ''],
  ])('%s', (_, story, expected) => {
    expect(causes(story)).toBe(expected)
  })

  it('is a removal in a simulation, until the node has come back', () => {
    const simulated = (story) => causes(story, { isReal: false })
    expect(simulated('OK remove add LATER EXIT UP EXIT')).toBe('membership membership')
    expect(simulated('remove add LATER OK EXIT')).toBe('?')
  })

  it('is a kill even if the clock of the engine dates the exit before it', () => {
    expect(causes('LATER kill[EXIT]', { event: { agoNs: 5e9 } })).toBe('kill')
  })

  it('is a partition if the system declares that', () => {
    expect(causes('cut EXIT join UP LATER OK EXIT', { system: { exitsWhenCutOff: true } })).toBe('partition ?')
  })

  it('is the hold of a thread wherever a pause would be', () => {
    const options = { system: { exitsWhenCutOff: true } }
    expect(causes('hold LATER free EXIT UP OK EXIT', options)).toBe('partition ?')
    expect([causes('hold free LATER OK EXIT', options), causes('hold EXIT')]).toEqual(['?', '?'])
  })

  it('is the pause of that node if the system declares that it exits when it is cut off', () => {
    const options = { system: { exitsWhenCutOff: true } }
    expect(causes('pause LATER resume EXIT UP OK EXIT', options)).toBe('partition ?')
    expect([causes('pause resume LATER OK EXIT', options), causes('pauseOther EXIT', options)]).toEqual(['?', '?'])
  })

  it.each([
    ['pause resume EXIT', true],
    ['cut EXIT', true],
    ['cut join LATER OK EXIT', false],
    ['pauseOther EXIT', false],
  ])('is missing after "%s", and the advice names exitsWhenCutOff: %s', (story, isNamed) => {
    const [{ reason }] = watchAfter(story).findings().results
    expect(reason.includes('`exitsWhenCutOff: true`')).toBe(isNamed)
  })
})

describe('a restart policy', () => {
  const event = { hasRestartPolicy: true }

  it.each([
    ['a start while a peer is dead', 'OK GONE kill[EXIT] start[UP] EXIT UP READY EXIT', 'kill starting starting'],
    ['a start while a peer is cut off', 'OK cut kill[EXIT] start[UP] EXIT', 'kill starting'],
    ['no server that has served since its start', 'OK GONE EXIT UP READY OK EXIT', '? ?'],
    ['no death in the recovery from a kill', 'OK kill[EXIT] start[UP] EXIT', 'kill ?'],
    ['no start after the peer has come back', 'OK killOther[GONE] BACK kill[EXIT] start[UP] EXIT', 'kill ?'],
  ])('of a server excuses %s', (_, story, expected) => {
    expect(causes(story, { event })).toBe(expected)
  })

  const application = { role: 'api', application: true }
  const withDatabase = { roles: [application, { role: 'db', clients: false }] }
  it.each([
    ['each exit while its database is dead', 'OK killOther[GONE] EXIT UP LATER EXIT', 'application application'],
    ['an exit that is reported before that of the database', 'OK killOther[EXIT,GONE]', 'application'],
    ['an exit just after its database has come back', 'OK pauseOther resumeOther OK EXIT', 'application'],
    ['an exit after its own pause', 'OK pause resume EXIT', 'application'],
    ['an exit while its database may still be starting', 'EXIT', 'application'],
    ['no exit without a fault', 'OK EXIT', '?'],
    ['no exit long after a fault', 'OK cut join LATER EXIT', '?'],
    ['no death in the recovery from its own kill', 'OK GONE BACK OK kill[EXIT] start[UP] EXIT', 'kill ?'],
  ])('of an application excuses %s', (_, story, expected) => {
    expect(causes(story, { scenario: withDatabase, event })).toBe(expected)
  })

  it.each([
    ['an application whose replica is away', [application, application]],
    ['a server whose application is away', [{ role: 'db', application: false }, application]],
    ['an application whose dashboard is away', [application, { role: 'ui', kind: 'bystander' }]],
  ])('does not excuse the start of %s', (_, roles) => {
    expect(causes('OK GONE cut kill[EXIT] start[UP] EXIT', { scenario: { roles }, event })).toBe('kill ?')
  })

  const ending = (how, ...lines) => ({ ...event, ending: { how, lines } })
  const found = (watch, logs) => watch.findings(logs).results.flatMap(({ doubts }) => doubts.map(({ code }) => code))

  it.each([
    ['exit code 1', 'cannot reach n2', []],
    ['SIGABRT', 'replaying the log', ['unexpected-exit']],
    ['exit code 139', 'the connection to n2 was refused, so I try again', ['unexpected-exit']],
    ['exit code 139', 'Unhandled exception. NpgsqlException: the database system is starting up', []],
  ])('judges %s after "%s", while a peer starts, as %j', (how, line, codes) => {
    const watch = watchAfter('OK killOther[GONE] kill[EXIT] start[UP] EXIT', { event: ending(how, line) })
    expect(found(watch)).toEqual(codes)
  })

  it('does not excuse an assertion that fails while a peer starts', () => {
    const watch = watchAfter('OK killOther[GONE] kill[EXIT] start[UP] EXIT', { event: ending('exit code 1') })
    const logs = saveLogs({ n1: 'AssertionError: the log has a gap\n    at replay (/src/store.js:4:2)\n', n2: '' })
    expect(found(watch, logs)).toEqual(['crash'])
  })

  it("finds .NET's uncaught error above a long stack, in a log with whole seconds", () => {
    const lines = ['Unhandled exception. SocketException: Connection refused', ...Array(90).fill('   at Db.Open()')]
    const logs = saveLogs({ n1: lines.map((line) => `1970-01-01T00:00:05Z ${line}\n`).join(''), n2: '' })
    const ended = { ...event, ending: { how: 'exit code 139', stamps: { fromMs: 5_100, toMs: 5_900 } } }
    expect(found(watchAfter('OK killOther[GONE] EXIT', { scenario: withDatabase, event: ended }), logs)).toEqual([])
  })

  it.each([
    ['an application', { node: 'n1', ...ending('exit code 1') }, []],
    ['an application by a signal', { node: 'n1', ...ending('exit code 139') }, ['unexpected-exit']],
    ['a database that needs nothing', { node: 'n2', ...ending('exit code 1') }, ['unexpected-exit']],
    ['a database beside a job', { node: 'n2', ...ending('exit code 1'), mayAwaitJob: true }, []],
  ])('judges the exit of %s while the cluster starts', (_, exit, codes) => {
    const watch = new ServerWatch({ scenario: withDatabase }, ['n1', 'n2'], true)
    watch.noteEarlier([{ ...exit, isAtStart: true }])
    expect([found(watch), watch.findings().exits.length, watch.isDown(exit.node)]).toEqual([codes, codes.length, false])
  })

  it('is like a supervisor inside the node, which may also follow a replica', () => {
    const scenario = { roles: [application, application] }
    expect([causes('OK GONE INSIDE', { scenario }), causes('OK INSIDE', { scenario })]).toEqual(['application', '?'])
  })

  it('is needed to excuse an application, but not a bystander', () => {
    expect(causes('OK GONE EXIT', { scenario: withDatabase })).toBe('?')
    expect(causes('EXIT', { scenario: { roles: [{ role: 'ui', kind: 'bystander' }] } })).toBe('bystander')
  })

  const [db, worker] = [
    { role: 'db', clients: false },
    { role: 'worker', clients: false, needed: 'unknown' },
  ]
  it.each([
    ['a service in front of a database', [{ role: 'api' }, db], [], ['api']],
    ['a consumer', [{ role: 'api' }, db, worker], ['eventually'], ['api', 'worker']],
    ['no member of a store', [{ role: 'kv1' }, { role: 'kv2', clients: false }, worker], [], []],
    ['no service that says otherwise', [{ role: 'api', application: false }, db], [], []],
  ])('takes %s for an application', (_, roles, checkers, expected) => {
    const subject = { scenario: { roles, attached: { compose: 'compose.yaml' } }, workload: { checkers } }
    expect(roles.filter((role) => isApplication(subject, role)).map(({ role }) => role)).toEqual(expected)
  })
})

describe('the findings on servers', () => {
  const liveness = { healedNs: 0, steps: [{ node: 'n1', timeNs: 60e9, reason: 'it is silent' }] }
  const doubts = (watch, logs) => watch.findings(logs, liveness).results.flatMap((result) => result.doubts)

  it('have the restart of a stuck server, with its last lines', () => {
    const log = watchAfter('LATER kill[EXIT] start[UP]', { event: { ending: { lines: ['alarm'] } } })
    expect(doubts(log)).toMatchObject([{ code: 'needed-restart', log: { node: 'n1', lines: ['alarm'] } }])
  })

  it('do not call a dead server stuck', () => {
    expect(doubts(watchAfter('EXIT LATER kill start[UP]'))).toMatchObject([{ code: 'unexpected-exit' }])
    const excused = watchAfter('flip EXIT LATER kill start[UP]').findings(undefined, liveness)
    const exits = [{ node: 'n1', timeNs: 2e9, excuse: 'data', restartNs: 66e9 }]
    expect(excused).toEqual({ results: [], exits, notChecked: [] })
  })

  it('have the exit of a server outside containers', () => {
    expect(causes('EXIT kill start[UP]', { scenario: { attached: { servers: ['127.0.0.1:1'] } } })).toBe('?')
  })

  it('say if exits could not be seen', () => {
    const log = watchAfter('kill', { canWatch: false })
    expect(log.findings().notChecked).toEqual([expect.stringContaining('exited')])
  })

  it('quote a long log up to the panic that ended this life', () => {
    const folder = temporaryFolder()
    const at = (ms, line, times = 1) => `${new Date(ms).toISOString()} ${line}\n`.repeat(times)
    const life = at(2_000, 'serving') + at(3_000, 'panic: bad index') + at(3_000, 'goroutine 7 [select]:', 3_000)
    mkdirSync(join(folder, 'n1'))
    writeFileSync(join(folder, 'n1/server.log'), at(0, 'earlier', 50_000) + life + at(4_000, 'later', 50_000))
    const log = watchAfter('EXIT', { event: { ending: { stamps: { fromMs: 1_000, toMs: 3_000.5 } } } })
    expect(doubts(log, folder)[0].log.lines).toEqual(['serving', 'panic: bad index'])
  })
})
