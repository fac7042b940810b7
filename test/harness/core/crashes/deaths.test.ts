/** These lines follow the format strings in their vendors' sources. */
import { describe, expect, it } from 'vitest'
import { whatCrashed } from '../../../../harness/core/crash.ts'
import { crashesIn, readLogs } from './saved-logs.ts'

const described = (...lines) => crashesIn(`${lines.join('\n')}\n`).map(whatCrashed)
const REDIS = '12:S 01 Jan 2027 00:00:05.000 #'
const STACK = '[{votes,count,1,[{file,"votes.erl"},{line,4}]}]'
const mongodb = (msg, attr) => JSON.stringify({ s: 'F', c: 'ASSERT', msg, attr })

describe('a death by a signal or by lack of memory', () => {
  it.each([
    [
      '2027-01-01 00:00:05 UTC [9] LOG:  WAL writer process (PID 30) was terminated by signal 6: Aborted',
      'SIGABRT in WAL writer process',
    ],
    [`${REDIS} Valkey 9.0.0 crashed by signal: 8, si_code: 1`, 'SIGFPE in Valkey'],
    [`${REDIS} Background saving terminated by signal 9`, 'SIGKILL in Background saving'],
    [
      '2027/01/01 00:00:05 [notice] 1#1: worker process 30 exited on signal 11 (core dumped)',
      'SIGSEGV in worker process',
    ],
    ['270101  0:00:05 [ERROR] mariadbd got signal 11 ;', 'SIGSEGV in mariadbd'],
    ['[ERROR] Worker (pid:30) was sent SIGKILL! Perhaps out of memory?', 'SIGKILL in Worker'],
    ['/start.sh: line 4:    30 Segmentation fault      (core dumped) store', 'SIGSEGV in start.sh'],
    ['binary_alloc: Cannot reallocate 4096 bytes of memory (of type "binary").', 'out of memory'],
    ['# There is insufficient memory for the Java Runtime Environment to continue.', 'out of memory'],
    ['memory allocation of 64 bytes failed', 'out of memory'],
  ])('is read from %s', (line, what) => expect(described(line)).toEqual([what]))

  it.each([
    'LOG:  WAL writer process (PID 30) was terminated by signal 15: Terminated',
    'worker process 30 exited on signal 1',
    'received signal 64',
    'INFO installed handlers for SIGSEGV and signal 6',
    'Runtime terminating during boot (terminating)',
  ])('is not %s', (line) => expect(readLogs({ n1: `${line}\n` }).crashes).toBeUndefined())

  it('is not counted again if the server has just logged why it dies', () => {
    const lines = [
      `${REDIS} Guru Meditation: Unknown set type #t_set.c:8`,
      `${REDIS} Redis 6.0.0 crashed by signal: 11`,
    ]
    expect(described(...lines)).toEqual(['Unknown set type in t_set.c'])
  })
})

describe('a crash that its server may survive', () => {
  const calls = (panic) => ['api.rescue', panic, 'api.(*Votes).Count'].join('\n\t/src/api.go:4\n')

  it.each([
    [`Runtime terminating during boot ({badarg,${STACK}})`, 'badarg in votes:count'],
    [`** gen_event handler votes crashed.\n** Reason == {badarith,${STACK}}`, 'badarith in votes:count'],
    [
      `Generic event handler votes crashed. Installed: bus. Last event: a. State: b. Reason: {badarg,${STACK}}.`,
      'badarg in votes:count',
    ],
    [`error: Generic server votes terminating. Reason: {badarg,${STACK}}. Last message: a.`, 'badarg in votes:count'],
    [
      'crasher:\n  exception error: no else clause matching 3\n  in function  votes:count/1',
      'else_clause in votes:count',
    ],
    [
      'CRASH REPORT Process <0.9.0> exited with reason: no match of right hand value 3 in votes:count/1 line 4',
      'badmatch in votes:count',
    ],
    [
      JSON.stringify({ level: 'error', panic: 'no votes', stacktrace: calls('runtime.gopanic') }),
      'no votes in api.Votes.Count',
    ],
    [
      JSON.stringify({ level: 'ERROR', msg: 'panic', err: 'no votes', stack: calls('panic({0x1, 0x2})') }),
      'no votes in api.Votes.Count',
    ],
    [
      JSON.stringify({ level: 3, full_message: 'store.VoteException: 2\n\tat store.Votes.count(Votes.java:4)' }),
      'VoteException in Votes.count',
    ],
    ['{"severity":"critical","message":"the vote is lost"}', 'the vote is lost'],
    ['{"short_message":"the vote is lost","level":1}', 'the vote is lost'],
    ['2027-01-01 00:00:05,000 CRITICAL: the vote is lost', 'the vote is lost'],
    ['VoteLost: term 3\n    at count (/src/votes.js:4:2)', 'VoteLost in count of votes.js'],
    ['Fatal glibc error: arena.c:8 (get): assertion failed: size > 0', 'assertion size > 0 in get of arena.c'],
    ['Fatal glibc error: cannot get entropy', 'Fatal glibc error: cannot get entropy'],
  ])('is read from %s', (text, what) => expect(described(text)).toEqual([what]))

  it("is counted once for each of MongoDB's failed invariants, whatever fatal lines follow", () => {
    const death = (expr) => [
      mongodb('Invariant failure', { expr, file: 'src/mongo/votes.cpp' }),
      mongodb('\n\n***aborting after invariant() failure\n\n'),
      mongodb('Writing fatal message', { message: 'Got signal: 6 (Aborted).\n' }),
    ]
    expect(described(...death('term'), ...death('vote'))).toEqual([
      'Invariant failure term in votes.cpp',
      'Invariant failure vote in votes.cpp',
    ])
  })
})
