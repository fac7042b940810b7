/** Skips tests that skew the wall clocks of containers, and gives the reason, if this machine does not allow that. */
import { describe } from 'vitest'
import { wallClockRefusal } from '../../harness/runtime/docker/wall-clock/probe.ts'
import { describeWithEngine } from './engine-gate.ts'

export function describeWithWallClocks(name: string, tests: () => void): void {
  const refusal = wallClockRefusal()
  if (refusal === undefined) describeWithEngine(name, tests)
  else describe.skip(`${name} (skipped: ${refusal})`, tests)
}
