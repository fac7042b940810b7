import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { prefixed } from '../../../harness/execute/observer.ts'
import { Waits } from '../../../harness/execute/waits.ts'
import { Progress } from '../../../harness/run/drive/progress.ts'
import { Stopwatch } from '../../../harness/run/stopwatch.ts'
import { workloadNamed } from '../../../harness/workloads/index.ts'

describe('the waits of a run in a suite', () => {
  beforeEach(() => void vi.useFakeTimers())
  afterEach(() => void vi.useRealTimers())

  function followed() {
    const [all, urgent] = [[], []]
    const onProgress = (text, isUrgent) => {
      all.push(text())
      if (isUrgent) urgent.push(text())
    }
    return { all, urgent, waits: new Waits(prefixed({ onProgress }, () => 'etcd · ')) }
  }

  it('are announced once after two seconds, and then show how long they have lasted', () => {
    const { all, urgent, waits } = followed()
    waits.begin('looking for the images')
    vi.advanceTimersByTime(1_750)
    expect(all).toEqual([])
    waits.observer.onStep('waiting for n1 to answer')
    vi.advanceTimersByTime(2_500)
    waits.observer.onStep('waiting for n1 to answer')
    vi.advanceTimersByTime(2_500)
    waits.stop()
    vi.advanceTimersByTime(5_000)
    expect(urgent).toEqual(['etcd · waiting for n1 to answer, 2 s'])
    expect(all.at(-1)).toBe('etcd · waiting for n1 to answer, 5 s')
  })

  it('leave the line to a build that reports its own progress', () => {
    const { all, waits } = followed()
    waits.begin('looking for the images')
    waits.observer.onProgress(() => 'building')
    vi.advanceTimersByTime(5_000)
    expect(all).toEqual(['etcd · building'])
  })

  it('include those of the phases, and the checks are announced at once', () => {
    const { urgent, waits } = followed()
    const status = { phase: 'final', mainNs: 20e9, ok: 1, fail: 0, info: 2, inForce: [], waitsFor: 'the final reads' }
    waits.begin('starting the cluster')
    for (let second = 20; second < 25; second++) {
      waits.show({ ...status, timeNs: second * 1e9 })
      vi.advanceTimersByTime(1_000)
    }
    waits.show({ ...status, phase: 'checking' })
    expect(urgent).toEqual([
      'etcd · final 22 s · waiting for the final reads · 1 ok, 0 fail, 2 unknown',
      'etcd · checking',
    ])
  })
})

describe('the status of a run on real servers', () => {
  const phase = (name) => ({ process: 'nemesis', type: 'info', f: 'phase', value: { phase: name }, time: 0 })
  const drain = (type, held) => ({ process: 0, type, f: 'drain', value: { ready: 0, held }, time: 0 })
  const HELD = '10 messages that the broker still holds for a consumer'

  it.each([
    [undefined, 19, [phase('main'), drain('invoke')], []],
    ['the last operations to end', 21, [phase('main'), drain('invoke')], []],
    ['a step of a fault to end', 21, [phase('main'), drain('invoke'), drain('ok', 0)], []],
    ['the faults to be healed', 21, [phase('recovery')], ['kill n1']],
    ['the cluster to recover', 21, [phase('recovery')], []],
    ['the final reads', 21, [phase('main'), drain('ok', 10), phase('final')], []],
    [HELD, 21, [phase('final'), drain('ok', 10), drain('invoke')], []],
    ['the final reads', 21, [phase('final'), drain('ok', 10), drain('ok', 0)], []],
  ])('waits for %s at %i s of 20 (case %#)', (waitsFor, seconds, ops, faults) => {
    const progress = new Progress(
      () => 20e9,
      { inForce: () => faults },
      () => undefined,
      workloadNamed('queue').awaited,
    )
    for (const op of ops) progress.note(op)
    const status = progress.statusAt(seconds * 1e9)
    expect([status.waitsFor, status.timeNs]).toEqual([waitsFor, seconds * 1e9])
  })
})

describe('a stopwatch', () => {
  it('gives each moment to one stage, and 0 to a stage that never began', () => {
    const times = [100, 350, 1350]
    const stopwatch = new Stopwatch(['start', 'main', 'checks'], () => times.shift())
    stopwatch.begin('checks')
    expect(stopwatch.stop()).toEqual({ startMs: 250, mainMs: 0, checksMs: 1000 })
  })
})
