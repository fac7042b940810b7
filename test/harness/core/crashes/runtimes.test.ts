import { readdirSync } from 'node:fs'
import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { whatCrashed } from '../../../../harness/core/crash.ts'
import { crashesIn, LOGS, readLogs, sample, stamped } from './saved-logs.ts'

const CRASHES = {
  'erlang-boot': 'badarith in store:ratio',
  'erlang-clause': 'function_clause in store:pick',
  'erlang-elixir': 'KeyError in Store.handle_cast',
  'erlang-one-line': 'badkey in map_get',
  'erlang-server': 'badkey in map_get',
  'erlang-spawn': 'badarith in store:ratio',
  'etcd-wal': 'failed to read WAL, cannot be repaired in etcdserver.openWALFromSnapshot',
  'go-deadlock': 'all goroutines are asleep - deadlock in main.main',
  'go-http': 'nil pointer dereference in main.store.apply',
  'go-index': 'index out of range … with length in main.store.apply',
  'go-nil': 'nil pointer dereference in main.store.apply',
  'go-own': 'tocommit … is out of range … Was the log corrupted in main.main',
  'go-race': 'data race in main.main',
  'jvm-logged': 'IndexOutOfBoundsException in Store.main',
  'jvm-npe': 'NullPointerException in Store.close',
  'jvm-own': 'Store$LogGap in Store.lambda$main',
  'jvm-segv': 'SIGSEGV in libjvm.so',
  'native-asan': 'heap-use-after-free in apply',
  'native-assert': 'assertion timeout > 5 in commit of store.cc',
  'native-free': 'free: double free detected in tcache',
  'native-throw': 'std::out_of_range: vector::_M_range_check',
  'native-tsan': 'data race in main',
  'native-ubsan': 'signed integer overflow in store.cc:12',
  'node-assert': 'AssertionError in store.mjs',
  'node-json': 'TypeError in apply of store.mjs',
  'node-logged': 'TypeError in apply of store.mjs',
  'node-reject': 'the log has a gap at in store.mjs',
  'node-type': 'TypeError in apply of store.mjs',
  'python-group': 'ExceptionGroup in <module> of store.py',
  'python-handler': 'AttributeError in <module> of store.py',
  'python-segv': 'Segmentation fault in <module> of store.py',
  'python-thread': 'KeyError in apply of store.py',
  'rabbitmq-deleted-queue':
    'bad_return_from_state_function (delete_and_terminate) in gen_statem:loop_state_callback_result',
  'rabbitmq-json': 'function_clause in thoas_encode:value',
  'rabbitmq-proplists': 'function_clause in proplists:get_keys',
  'rabbitmq-start': 'case_clause in rabbit_khepri:check_cluster_consistency',
  'rabbitmq-wal': 'cannot_extend in ra_range:extend',
  'rust-backtrace': 'called Option::unwrap on a None value in store.rs:4',
  'rust-deep': 'stack overflow',
  'rust-index': 'index out of bounds in store.rs:3',
}
const FILES = readdirSync(LOGS).map((file) => file.replace('.log', ''))
const described = (text) => crashesIn(text).map((crash) => `${whatCrashed(crash)} ×${crash.counts.n1}`)
const namesIn = (text) => crashesIn(text).map(({ name }) => name)

const crasher = (reason) =>
  `  crasher:\n    exception error: ${reason}\n      in function  log:append/1 (log.erl, line 7)\n`

describe('the real output of a program', () => {
  it.each(FILES.filter((name) => !name.startsWith('expected-')))('in %s.log is one crash', (name) => {
    expect(described(sample(name))).toEqual([`${CRASHES[name]} ×1`])
  })

  it.each(FILES.filter((name) => name.startsWith('expected-')))('in %s.log is only counted', (name) => {
    const { found, expected } = readLogs({ n1: sample(name) }).crashes
    expect([found, Object.values(expected)]).toEqual([[], [1]])
  })

  it.each(Object.keys(CRASHES))('in %s.log keeps its name under timestamps, colours, CRLF and other lines', (name) => {
    const text = sample(name)
    const around = 'INFO serving\n'.repeat(3)
    const variants = [stamped(text), text.replaceAll('\n', '\r\n'), text.replaceAll(/^.+$/gm, '\u001b[31m$&\u001b[0m')]
    for (const variant of [...variants, around + text + around]) expect(namesIn(variant)).toEqual(namesIn(text))
    expect(described(text + around + text)).toEqual([`${CRASHES[name]} ×2`])
  })

  it("lends the stack of a failed start only to the application's report of the same error", () => {
    const [stack, report] = sample('rabbitmq-start').split(/^(?=.*crasher:)/m)
    expect(described(stack + report.replace('case_clause', 'badmatch'))).toEqual([
      'badmatch in application_master:init ×1',
    ])
    expect(described(`${stack}${crasher('{case_clause,7}')}${report}${report}`)).toEqual([
      'case_clause in log:append ×1',
      `${CRASHES['rabbitmq-start']} ×1`,
      'case_clause in application_master:init ×1',
    ])
  })

  it('can be cut or mixed anywhere without an error', () => {
    const piece = fc.tuple(fc.constantFrom(...FILES), fc.nat(3_000), fc.nat(1_500))
    const property = fc.property(fc.array(piece, { minLength: 1, maxLength: 20 }), (pieces) => {
      const text = pieces.map(([name, from, length]) =>
        sample(name)
          .slice(from % sample(name).length)
          .slice(0, length),
      )
      for (const { name } of crashesIn(text.join('\n'))) expect(name).toMatch(/^crash(-[a-z\d]+)*-[\da-f]{6}$/)
    })
    fc.assert(property, { seed: 1, numRuns: 100 })
  })
})

describe('the name of a crash', () => {
  it.each([
    ['rabbitmq-wal', 'crash-cannot-extend-in-ra-range-extend-f66dda'],
    ['etcd-wal', 'crash-failed-to-read-wal-cannot-be-in-etcdserver-open-walfrom-snapshot-f6d591'],
    ['jvm-npe', 'crash-null-pointer-exception-in-store-close-17235d'],
    ['go-nil', 'crash-nil-pointer-dereference-in-main-store-apply-f4e501'],
    ['python-thread', 'crash-key-error-in-apply-of-store-py-89bfea'],
  ])('in %s.log stays %s, because suites list it', (name, expected) => {
    expect(namesIn(sample(name))).toEqual([expected])
  })

  it.each([
    'rabbitmq-wal',
    'etcd-wal',
    'go-index',
    'go-own',
    'jvm-logged',
    'native-asan',
    'node-reject',
    'python-thread',
  ])('in %s.log depends on no value, address or line number', (name) =>
    expect(namesIn(sample(name).replaceAll(/(?<![a-z#\d])[1-8]/gi, '9'))).toEqual(namesIn(sample(name))),
  )

  it('has nothing of the value that an Erlang clause did not match', () => {
    const [first, second] = [17, 18].map((n) => namesIn(crasher(`no case clause matching {gap,${n}}`)))
    expect(first).toEqual([expect.stringMatching(/^crash-case-clause-in-log-append-/)])
    expect(second).toEqual(first)
  })

  it('differs if another function has called the one that crashed', () => {
    const text = sample('rabbitmq-wal')
    expect(new Set(namesIn(text + text.replace('write_data', 'recover'))).size).toBe(2)
  })

  it("is the same whichever of a race's accesses came first", () => {
    const swapped = sample('go-race').replaceAll(
      /main\.(vote|main)\(/g,
      (_, f) => `main.${f === 'vote' ? 'main' : 'vote'}(`,
    )
    expect(namesIn(swapped)).toEqual(namesIn(sample('go-race')))
  })
})

const trace = (head) => `${head}\n\tat store.Replica.apply(Replica.java:7)\n`
const goPanic = (message) => `panic: ${message}\n\ngoroutine 1 [running]:\nmain.apply()\n\t/src/main.go:7 +0x1d\n`

/** etcd 3.6 applies entries in a job, whose scheduler recovers from a panic and raises its own. */
const raisedAgain = (error) =>
  [
    JSON.stringify({ level: 'panic', msg: 'failed to save snapshot', error, stacktrace: 'store.save' }),
    JSON.stringify({ level: 'panic', msg: 'execute job failed', stacktrace: 'job.run\nruntime.gopanic\nstore.save' }),
    'panic: failed to save snapshot [recovered]\n\tpanic: execute job failed\n\ngoroutine 1 [running]:',
    'go.uber.org/zap.(*Logger).Panic(0x1)\n\tlogger.go:285\npanic(0x1)\n\tpanic.go:860\nstore.save()\n\tstore.go:7\n',
  ].join('\n')

describe('a report', () => {
  it('is the first panic alone, if a handler raises another', () => {
    expect(crashesIn(raisedAgain('the index is 0'))).toMatchObject([{ error: 'failed to save snapshot' }])
    const { crashes } = readLogs({ n1: raisedAgain('no space left on device') })
    expect(crashes).toEqual({ found: [], expected: { io: 1 } })
  })

  it("is the handler's panic if the first one was not logged, whatever the line before it says", () => {
    const lines = raisedAgain('').split('\n').with(0, '{"level":"info","msg":"applied","key":"panic"}')
    expect(crashesIn(lines.join('\n'))).toMatchObject([{ error: 'execute job failed' }])
  })

  it.each([
    '{"level":"fatal","msg":"the log has a gap","time":1}',
    '{"msg": "the log has a gap", "severity": "PANIC"}',
    '{"level":60,"pid":1,"msg":"the log has a gap"}',
    'time="2027-01-01T00:00:00Z" level=fatal msg="the log has a gap"',
    '2027-01-01T00:00:00.000Z\tFATAL\tthe log has a gap\t{"index": 7}',
    '2027/01/01 00:00:00 [FATAL] the log has a gap',
    '2027-01-01 00:00:00.000 UTC [7] PANIC:  the log has a gap',
    'F0101 00:00:00.000000       7 log.go:12] the log has a gap',
  ])('is a crash if its line is %s', (line) => {
    expect(crashesIn(`${line}\n`)).toMatchObject([{ error: 'the log has a gap' }])
  })

  it.each([
    ['is an error of one session', '2027-01-01 00:00:00.000 UTC [7] FATAL:  the database system is starting up'],
    ['has another level in its field', 'level=info msg="it will PANIC if the log has a gap"'],
    ['only names a level', '{"level":"info","msg":"level=fatal is set"}\nINFO the level is now FATAL'],
    ['only speaks of a panic', 'INFO no need to panic\ngoroutine 1 [running]:\nmain.dump()\n\t/src/main.go:7'],
    ['is a dump of threads', trace('"main" #1 prio=5\n   java.lang.Thread.State: RUNNABLE')],
    ['is a stack that Node was asked for', 'Trace: here\n    at apply (/src/store.js:2:3)'],
  ])('is not even counted if it %s', (_, text) => expect(readLogs({ n1: `${text}\n` }).crashes).toBeUndefined())

  it.each([
    goPanic('send on closed channel'),
    goPanic('election timeout must exceed the heartbeat'),
    trace('WARN retrying\njava.lang.NullPointerException: the socket timed out, and is null'),
    trace('INFO retrying\njava.lang.IllegalStateException: the epoch went back'),
    trace('ERROR cannot apply\nstore.LogGapException: 7'),
    trace('INFO serving\nException in thread "main" store.LogGapException: 7'),
    '{"level":"fatal","msg":"the data is corrupt, so the server is shutting down","error":"crc mismatch"}\n',
    sample('erlang-server').replace(/=CRASH REPORT.*/s, '') + sample('expected-erlang-file'),
    crasher('no case clause matching {follower,election_timeout}'),
    crasher('{shutdown,{failed_to_start_child,wal,{badmatch,{error,corrupt}}}}'),
    trace('java.io.EOFException') + trace('ERROR cannot apply java.lang.NullPointerException'),
    trace('java.lang.AssertionError: impossible') + trace('Caused by: java.io.IOException: Broken pipe'),
    trace('INFO became leader\njava.lang.RuntimeException: the log has a gap'),
    'Error: read ECONNRESET\n    at f (/a.js:1:1)\n  TypeError: x is undefined\n    at g (/a.js:2:1)\n',
    sample('expected-etcd-full-disk').replace(/.*\n/, (line) => `${line}panic: failed to save snapshot\n\n`),
    JSON.stringify({ level: 'ERROR', stack_trace: trace('java.lang.NullPointerException').padEnd(20_000, 'x') }),
    '** Reason for termination = error:badarg\n** Stacktrace =\n**  [{log,append,1,[]}]\n',
    'TRAP: failed Assert("index > 0"), File: "log.c", Line: 1, PID: 7\n',
  ])('is a crash although it resembles an expected one: %s', (text) => expect(crashesIn(text)).toHaveLength(1))

  it.each([
    ['timeout', goPanic('rpc error: context deadline exceeded')],
    ['io', crasher('{write_failure,[{k0,{{badmatch,{error,enospc}},[{segment,write,2,[]}]}}]}')],
    ['io', trace('java.lang.InternalError: a fault occurred in an unsafe memory access operation')],
    ['io', crasher('{bad_return_value,{badmatch,{error,enospc}}}')],
    ['io', crasher('no match of right hand side value {file_error,"/data/meta.dets",eio}')],
    ['io', crasher('bad generator {error,{premature_eof,"names.dets"}}')],
    ['connection', crasher('no match of right hand side value noconnect')],
    ['connection', crasher('{coordinator_unavailable,{resource,<<"/">>,queue,<<"k0">>}}')],
    ['shutdown', '{"level":"fatal","msg":"listener failed","error":"server is stopping"}\n'],
    ['shutdown', trace('ERROR stopped\njava.lang.InterruptedException')],
    ['shutdown', 'Traceback (most recent call last):\n  File "a.py", line 1, in <module>\nKeyboardInterrupt\n'],
    ['handled', `${trace('ERROR no\njava.util.concurrent.CompletionException')}Caused by: store.NotLeaderException\n`],
    ['handled', trace('WARN retrying\nstore.NotLeaderException: ask n2')],
    ['connection', 'TypeError: fetch failed\n    at f (/a.js:1:1) {\n  [cause]: Error: connect ECONNREFUSED\n}\n'],
  ])('is counted as %s: %s', (kind, text) => {
    expect(readLogs({ n1: text }).crashes).toEqual({ found: [], expected: { [kind]: 1 } })
  })

  it.each([
    ['', 'RuntimeException', 5, 0],
    ['', 'RuntimeException', 20, 1],
    ['', 'NullPointerException', 5, 1],
    ['INFO serving\n', 'RuntimeException', 5, 1],
  ])('after an error of the disk and %j, with a %s in second %i, makes %i crashes', (between, type, second, length) => {
    const ofDisk = stamped(trace('ERROR cannot read\njava.io.IOException: Input/output error') + between, 5)
    expect(crashesIn(ofDisk + stamped(trace(`ERROR giving up\njava.lang.${type}`), second))).toHaveLength(length)
  })

  it('keeps its frames if another thread logs between them', () => {
    for (const name of ['go-nil', 'jvm-logged', 'python-thread']) {
      const mixed = sample(name).replaceAll(/^\s.*\n/gm, '$&12:00:00 INFO serving\n')
      expect(namesIn(mixed)).toEqual(namesIn(sample(name)))
    }
  })
})
