import { describe, expect, it } from 'vitest'
import { silence, standstill } from '../../../../../harness/runtime/docker/ports/process-port.ts'

describe('a server that the engine reports as paused', () => {
  it('is confirmed as paused if it used no CPU time between two readings', () => {
    expect(silence(5_000_000, 5_000_000)).toBe('paused, silent: no processor time for 200 ms')
  })

  it('is not confirmed as paused if it used any CPU time, or its CPU time could not be read', () => {
    expect(silence(5_000_000, 5_000_001)).toBe('paused according to the engine, but it used 1 ns of a processor')
    expect(silence(undefined, 5_000_000)).toContain('could not be read')
    expect(silence(5_000_000, undefined)).toContain('could not be read')
  })
})

it('a server under SIGSTOP is confirmed as paused only if none of its threads runs', () => {
  expect(standstill({ stopped: 9, running: 0 })).toMatch(/^paused, silent/)
  expect(standstill({ stopped: 8, running: 1 })).toBe('partly paused: 1 of 9 threads are not stopped')
})
