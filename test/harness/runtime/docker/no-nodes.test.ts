/** Measuring a fault on an empty list of nodes must not confirm that the fault is in force. */
import { expect, it } from 'vitest'
import { CpuPort } from '../../../../harness/runtime/docker/ports/cpu-port.ts'
import { ExecPort } from '../../../../harness/runtime/docker/ports/exec-port.ts'
import { processPort } from '../../../../harness/runtime/docker/ports/process-port.ts'
import { MonotonicClockPort } from '../../../../harness/runtime/docker/wall-clock/monotonic-clock-port.ts'

it.each([
  ['process', () => processPort([]).measure({ port: 'process', nodes: [], state: 'dead' })],
  ['exec', () => new ExecPort([]).measure({ port: 'exec', nodes: [], command: ['true'] })],
  ['cpu', () => new CpuPort([]).measure({ port: 'cpu', nodes: [], percent: 5 })],
  ['clock', async () => new MonotonicClockPort(new Map()).measure({ port: 'clock', nodes: [], ratePpm: 100 })],
])('the port %s does not confirm a fault for an empty list of nodes', async (_, measure) => {
  expect((await measure()).holds).toBe(false)
})
