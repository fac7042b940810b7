/** Skips tests that skew the wall clocks of containers, and gives the reason, if this machine does not allow that. */
import { wallClockRefusal } from '../../harness/runtime/docker/wall-clock/probe.ts'
import { describeWithEngine } from './engine-gate.ts'

export function describeWithWallClocks(name: string, tests: () => void): void {
  describeWithEngine(name, tests, wallClockRefusal())
}
