/**
 * Tests whether this machine can skew containers' wall clocks, by patching a child process once. This takes about 10 ms
 * and runs only if clock faults are requested, or for `ordeal doctor`. Whether the engine's processes are visible shows
 * only once a cluster has started.
 */
import { spawn } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { lineOf, TRUE_TIME } from './control-block.ts'
import { ProcessClock } from './process-clock.ts'
import { type Machine, refusalOf, unfitMachine } from './refusal.ts'

/** A machine to test. `tryOut` patches a clock and throws if that fails. Tests substitute their own. */
export type ProbedMachine = Machine & { readonly tryOut: () => void }

const LOAD_WAIT_MS = 2_000

let known: { readonly refusal: string | undefined } | undefined

/** Returns the reason why wall clocks cannot be skewed here, or undefined if they can. The result is cached. */
export function wallClockRefusal(): string | undefined {
  known ??= { refusal: probe(thisMachine()) }
  return known.refusal
}

export function probe(machine: ProbedMachine): string | undefined {
  const unfit = unfitMachine(machine)
  if (unfit !== undefined) return unfit
  try {
    machine.tryOut()
    return undefined
  } catch (error) {
    return refusalOf(error)
  }
}

function thisMachine(): ProbedMachine {
  return {
    platform: process.platform,
    architecture: process.arch,
    capabilities: effectiveCapabilities(),
    dockerHost: process.env['DOCKER_HOST'],
    tryOut: tryOnChild,
  }
}

function effectiveCapabilities(): bigint {
  try {
    const hex = /^CapEff:\s*([0-9a-f]+)$/m.exec(readFileSync('/proc/self/status', 'latin1'))?.[1]
    return BigInt(`0x${hex ?? '0'}`)
  } catch {
    return 0n // Assume no capabilities. Only Linux reports them, and other systems are refused anyway.
  }
}

/**
 * Waits until the child has mapped its vDSO. `spawn` returns earlier, as soon as execve has closed the child's pipes.
 */
function waitUntilLoaded(pid: number): void {
  const never = new Int32Array(new SharedArrayBuffer(4))
  for (let ms = 0; ms < LOAD_WAIT_MS && !readFileSync(`/proc/${pid}/maps`, 'latin1').includes('[vdso]'); ms++)
    Atomics.wait(never, 0, 0, 1)
}

/**
 * Sets a child process's clock an hour ahead, reads it back and restores it. The child exits by itself if it is not
 * killed.
 */
function tryOnChild(): void {
  const child = spawn(process.execPath, ['-e', 'setTimeout(() => {}, 5_000)'], { stdio: 'ignore' })
  try {
    if (child.pid === undefined) throw new Error('no process could be started to try it on')
    waitUntilLoaded(child.pid)
    const clock = ProcessClock.open(child.pid)
    try {
      const nowUs = Date.now() * 1_000
      const wall = lineOf([{ offsetUs: 3_600_000_000, ratePpm: 0, periodUs: 0, sinceUs: nowUs }], nowUs)
      clock.set({ wall, monotonic: TRUE_TIME })
      if (clock.read().wall.off !== wall.off) throw new Error('what was written into a process did not stay there')
      clock.revert()
    } finally {
      clock.close()
    }
  } finally {
    child.kill('SIGKILL')
  }
}
