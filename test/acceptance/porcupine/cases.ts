/**
 * Cases for the speed and memory of porcupine-ts. Times are the best of several runs in a warm process, and are
 * meaningless on a busy machine. The cases that use Porcupine's test data need Go and its module proxy.
 */

import { scriptCase } from '../support/script-case.ts'
import { CASES as againstGo } from './against-go.ts'
import { CASES as correctness } from './correctness.ts'

const UNPARTITIONED_MS = 1_000
/**
 * These are the time limits in milliseconds, by 'OPERATIONS CLIENTS'. RESIDENT_MB is the memory limit for all of them.
 */
const REGISTER_MS = new Map([
  ['100000 5', 100],
  ['1000000 5', 2_000],
  ['10000 20', 50],
])
const RESIDENT_MB = 600
/** A history that is ten times as long may take the linearizability search at most this many times as many steps. */
const STEPS_TIMES = 10.5
/**
 * These time limits apply to 3 000 operations of which half have an unknown outcome. The search may overrun its 10 s
 * deadline slightly, because it reads the clock only periodically.
 */
const UNKNOWN_MS = { decider: 100, search: 10_100 }
/**
 * This time limit applies to a million operations of 20 clients, for the models in DECIDED. Other models are only
 * reported.
 */
const DECIDED_MS = 1_000
const DECIDED = ['register', 'cas-register', 'versioned-register', 'fifo-queue', 'owner-mutex', 'counter']

const isQuick = ({ operations, clients, bestMs, residentMb }) =>
  bestMs <= REGISTER_MS.get(`${operations} ${clients}`) && residentMb <= RESIDENT_MB

export const CASES = {
  ...againstGo,
  'kv-all-keys': scriptCase(
    'porcupine/measure-kv.ts',
    ['keys', 'c50-bad.txt'],
    ({ rows, undecided, unshown }) => rows.length === 10 && undecided + unshown === 0,
  ),
  'kv-unpartitioned': scriptCase('porcupine/measure-kv.ts', ['whole', 'c10-ok.txt', 'c10-bad.txt'], (figures) => {
    const { rows, undecided, unshown, violate } = figures
    const isRight = rows.length === 2 && undecided + unshown === 0 && violate.join() === 'c10-bad.txt'
    return isRight && rows.every(({ ms }) => ms <= UNPARTITIONED_MS)
  }),
  'cas-register-time': scriptCase(
    'porcupine/measure-cas-register.ts',
    ['time'],
    ({ wrong, rows }) => wrong === 0 && rows.every(isQuick),
  ),
  'cas-register-growth': scriptCase(
    'porcupine/measure-cas-register.ts',
    ['growth'],
    ({ wrong, most }) => wrong === 0 && most <= STEPS_TIMES,
  ),
  'cas-register-mean-growth': scriptCase(
    'porcupine/measure-cas-register.ts',
    ['mean-growth'],
    ({ wrong, most }) => wrong === 0 && most <= STEPS_TIMES,
  ),
  'unknown-decider': scriptCase(
    'porcupine/measure-unknown.ts',
    ['decider'],
    ({ wrong, undecided, declined, msMost }) => wrong + undecided + declined === 0 && msMost <= UNKNOWN_MS.decider,
  ),
  'unknown-search': scriptCase(
    'porcupine/measure-unknown.ts',
    ['search'],
    ({ wrong, msMost }) => wrong === 0 && msMost <= UNKNOWN_MS.search,
  ),
  'decider-speed': scriptCase('../bench/porcupine/deciders.ts', ['--json'], ({ rows }) => {
    const judged = rows.filter(({ model }) => DECIDED.includes(model))
    return judged.length === DECIDED.length && judged.every(({ ms, crashed }) => ms <= DECIDED_MS && crashed > 0)
  }),
  ...correctness,
}
