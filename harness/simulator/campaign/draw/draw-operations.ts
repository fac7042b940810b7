/**
 * Plans all reads, writes and compare-and-sets of a case in advance, in the format of workloads/register.ts. Each value
 * is written only once. A compare-and-set expects one of the last values planned for its register, so that some of them
 * succeed.
 */
import type { PlannedOperation } from '../../../core/case.ts'
import type { Random } from '../../../core/random.ts'
import { TURN } from '../turns.ts'
import { weighted } from './chances.ts'

export type OperationsInput = {
  readonly timeNs: number
  readonly workers: number
  /**
   * The last `readers` workers only read. They are never blocked by an unanswered write, so they can observe its
   * effect.
   */
  readonly readers: number
  /** The number of operations per second, for all workers together. */
  readonly rate: number
  /** The number of registers in use at the same time. */
  readonly keys: number
  /** The relative frequencies of reads, writes and compare-and-sets. */
  readonly mix: { readonly read: number; readonly write: number; readonly cas: number }
}

/** A register is replaced by a fresh one after this many operations, which keeps its history short enough to check. */
const OPERATIONS_PER_KEY = 30
/** A compare-and-set expects one of this many most recent values of the register, usually the latest. */
const REMEMBERED_VALUES = 3
const NS_PER_S = 1_000_000_000

type Register = { readonly name: string; operations: number; readonly given: number[] }

/** Returns about `rate` operations per second, in order of time. The gaps range from almost zero to twice the mean. */
export function drawOperations(input: OperationsInput, random: Random): readonly PlannedOperation[] {
  const operations: PlannedOperation[] = []
  const registers = Array.from({ length: input.keys }, (_, i) => fresh(i))
  let opened = input.keys
  let value = 0
  const gapNsMax = Math.floor((2 * NS_PER_S) / input.rate)
  for (let atNs = random.integer(0, gapNsMax); atNs < input.timeNs; atNs += random.integer(1, gapNsMax)) {
    const place = random.integer(0, registers.length - 1)
    const register = registers[place] as Register
    const f = drawFunction(input, register, random)
    const able = f === 'read' ? input.workers : input.workers - input.readers
    const common = { atNs, worker: random.integer(0, able - 1), key: register.name }
    if (f === 'read') operations.push({ ...common, f, value: null })
    else {
      value += 1
      operations.push({ ...common, f, value: f === 'write' ? value : [expected(register, random), value] })
      register.given.push(value)
    }
    register.operations += 1
    if (register.operations >= OPERATIONS_PER_KEY) registers[place] = fresh(opened++)
  }
  return operations
}

/** Plans only when each client acts, at the pace of `drawOperations`. The workload's generator decides what it does. */
export function drawTurns({ timeNs, workers, rate }: OperationsInput, random: Random): readonly PlannedOperation[] {
  const turns: PlannedOperation[] = []
  const gapNsMax = Math.floor((2 * NS_PER_S) / rate)
  for (let atNs = random.integer(0, gapNsMax); atNs < timeNs; atNs += random.integer(1, gapNsMax))
    turns.push({ atNs, worker: random.integer(0, workers - 1), f: TURN, value: null })
  return turns
}

function drawFunction({ mix }: OperationsInput, { given }: Register, random: Random): 'read' | 'write' | 'cas' {
  const f = weighted(random, [
    [mix.read, 'read'],
    [mix.write, 'write'],
    [mix.cas, 'cas'],
  ] as const)
  return f === 'cas' && given.length === 0 ? 'write' : f
}

function expected({ given }: Register, random: Random): number {
  const back = weighted(random, [
    [6, 1],
    [2, 2],
    [1, REMEMBERED_VALUES],
  ] as const)
  return given[Math.max(0, given.length - back)] as number
}

function fresh(number: number): Register {
  return { name: `k${number}`, operations: 0, given: [] }
}
