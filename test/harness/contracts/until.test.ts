import { getEventListeners } from 'node:events'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { sleep, until } from '../../../harness/contracts/until.ts'

describe('until', () => {
  beforeEach(() => void vi.useFakeTimers())
  afterEach(() => void vi.useRealTimers())

  it('returns the first truthy value', async () => {
    const answers = [undefined, undefined, 'n2', 'n3']
    const waiting = until({ withinMs: 1_000 }, async () => answers.shift())
    await vi.runAllTimersAsync()
    expect(await waiting).toBe('n2')
  })

  it('looks for the last time at the deadline, and returns what it then sees', async () => {
    const left = []
    const waiting = until({ withinMs: 250 }, (leftMs) => left.push(leftMs) === 0)
    await vi.runAllTimersAsync()
    expect(await waiting).toBe(false)
    expect(left).toEqual([250, 150, 50, 0])
  })

  it('looks as often as it has tries, however long each takes, and does not pause after the last', async () => {
    const look = vi.fn(() => sleep(60_000))
    const beganMs = performance.now()
    const waiting = until({ tries: 3, everyMs: 10 }, look)
    await vi.runAllTimersAsync()
    await waiting
    expect(look).toHaveBeenCalledTimes(3)
    expect(performance.now() - beganMs).toBe(180_020)
  })

  it('looks once although it has no time', async () => {
    expect(await until({ withinMs: -5 }, () => 'there')).toBe('there')
  })

  it('rejects with the reason of the signal in the middle of a pause', async () => {
    const ending = new AbortController()
    const waiting = until({ withinMs: Infinity, everyMs: 60_000, signal: ending.signal }, () => false)
    await vi.advanceTimersByTimeAsync(10)
    ending.abort(new Error('the test has ended'))
    await expect(waiting).rejects.toThrow('the test has ended')
    expect(vi.getTimerCount()).toBe(0)
  })

  it.each([
    [1_900, []],
    [9_000, ['waiting for n1']],
  ])('shows its text at most once, and only after two seconds: a wait of %i ms', async (withinMs, expected) => {
    const shown = []
    const progress = { text: 'waiting for n1', show: (text) => shown.push(text) }
    const waiting = until({ withinMs, progress }, () => false)
    await vi.runAllTimersAsync()
    await waiting
    expect(shown).toEqual(expected)
  })

  it('leaves no listener on a signal that outlives a sleep', async () => {
    const { signal } = new AbortController()
    await Promise.all([sleep(10, signal), vi.runAllTimersAsync()])
    expect(getEventListeners(signal, 'abort')).toEqual([])
  })
})

it.each([
  [false, 1],
  [true, 0],
])('a pause with inBackground: %s has %i timers that keep the process alive', async (inBackground, count) => {
  const timers = () => process.getActiveResourcesInfo().filter((each) => each === 'Timeout').length
  const before = timers()
  const waiting = until({ tries: 2, everyMs: 1, inBackground }, () => false)
  await Promise.resolve() // The pause begins once the first look has been awaited.
  expect(timers() - before).toBe(count)
  await waiting
})
