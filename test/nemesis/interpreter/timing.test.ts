import { describe, expect, it } from 'vitest'
import { plan } from '../../../harness/contracts/plan.ts'
import { staged } from './stage.ts'

describe('the steps of a plan', () => {
  it('begin at their times, and the run ends five seconds after the last', async () => {
    const { done, verdict, endMs } = await staged([
      { at: '5s', kill: 'n1' },
      { at: '8s', pause: 'n2' },
      { at: '12s', heal: 'all' },
    ])
    expect(done).toEqual(['5000 kill n1', '8000 pause n2', '12000 start n1', '12000 resume n2'])
    expect({ verdict, endMs }).toEqual({ verdict: 'valid', endMs: 17_000 })
  })

  it('wait for the `for` of the step before, unless they have a time or it runs in the background', async () => {
    const first = { pause: 'n1', for: '3s' }
    const killed = async (...steps) => (await staged(steps)).done.find((line) => line.includes('kill'))
    expect(await killed(first, { kill: 'n2', after: '1s' })).toBe('4000 kill n2')
    expect(await killed(first, { kill: 'n2', at: '1s' })).toBe('1000 kill n2')
    expect(await killed({ ...first, background: true }, { kill: 'n2' })).toBe('0 kill n2')
  })

  it('run side by side, and the next step waits for the longest', async () => {
    const parallel = [{ pause: 'n1', for: '1s' }, [{ wait: '1s' }, { pause: 'n2', for: '2s' }]]
    const { done } = await staged([{ parallel }, { kill: 'n3' }])
    expect(done.slice(-2)).toEqual(['3000 resume n2', '3000 kill n3'])
  })

  it('repeat for a count, for a time, or until the run ends', async () => {
    const kills = async (step, options) =>
      (await staged([{ kill: 'n1', for: '1s', ...step }], options)).done.flatMap((line) =>
        line.includes('kill') ? Number.parseInt(line, 10) : [],
      )
    expect(await kills({ times: 3 })).toEqual([0, 1000, 2000])
    expect(await kills({ every: '2s', during: '5s' })).toEqual([0, 2000, 4000])
    expect(await kills({ every: '3s', times: 'forever' }, { timeMs: 7_000 })).toEqual([0, 3000, 6000])
  })

  it('leave a fault without `for` to the end of the run', async () => {
    expect(await staged([{ kill: 'n1' }])).toMatchObject({ done: ['0 kill n1'], atEnd: ['start n1'], verdict: 'valid' })
  })

  it('are the same in TypeScript, where a verb returns its nodes', async () => {
    const script = plan(function* (t) {
      const { node } = yield* t.kill('leader', { at: '1s' })
      yield* t.pause(node === 'n2' ? 'n3' : 'n1', { for: '1s' })
    })
    expect((await staged(script, { leaders: { 0: 'n2' } })).done).toEqual([
      '1000 kill n2',
      '1000 pause n3',
      '2000 resume n3',
    ])
  })
})

describe('a measurement', () => {
  it('delays no other step, but only the heal of its own fault', async () => {
    const steps = [
      { kill: 'n1', for: '100ms' },
      { at: '50ms', pause: 'n2' },
    ]
    const { done, recorded } = await staged(steps, { takesMs: { measure: 700 } })
    expect(done).toEqual(['0 kill n1', '50 pause n2', '700 start n1'])
    expect(recorded).toContain('700 verified kill n1')
  })

  it('is repeated if it failed while another step acted', async () => {
    const options = { takesMs: { measure: 100 }, holds: (_, ms) => ms > 100 }
    expect((await staged([{ isolate: 'n1' }, { at: '50ms', kill: 'n2' }], options)).verdict).toBe('valid')
    expect((await staged([{ isolate: 'n1' }], options)).reason).toContain("no measurement confirmed 'isolate n1' on n1")
  })

  it('of a pause ends before a kill of the same node begins', async () => {
    const { done } = await staged([{ pause: 'n1' }, { kill: 'n1' }], { takesMs: { measure: 30 } })
    expect(done).toEqual(['0 pause n1', '30 kill n1'])
  })
})

describe('a flap', () => {
  const flap = { cut: ['n1', 'n2'], flap: '100ms', for: '1s' }

  it('keeps its rhythm although each step takes time, and is one fault in the history', async () => {
    const { done, recorded, steps } = await staged([flap], { takesMs: { drop: 30, restore: 30, measure: 20 } })
    expect(done.filter((line) => line.includes('drop'))).toEqual(
      [0, 200, 400, 600, 800].map((ms) => `${ms} drop n1>n2,n2>n1`),
    )
    expect(recorded).toEqual([
      '0 planned cut',
      '30 applied cut n1,n2',
      '50 verified cut n1,n2',
      '1030 healed cut n1,n2',
    ])
    expect(steps[0].flaps).toEqual({ count: 5, confirmed: 5, lastMeasured: [850] })
  })

  it('ends when another step heals it', async () => {
    const { done } = await staged([flap, { at: '250ms', heal: 'cut' }])
    expect(done.slice(-2)).toEqual(['200 drop n1>n2,n2>n1', '250 restore'])
  })

  it('yields to a heal although it is behind', async () => {
    const { done } = await staged(
      [
        { ...flap, for: '4s' },
        { at: '1s', heal: 'all' },
      ],
      { takesMs: { drop: 130, restore: 130 } },
    )
    expect(Number.parseInt(done.at(-1), 10)).toBeLessThan(1_200)
  })

  it('makes the run unknown if its first measurement uses up its time', async () => {
    expect((await staged([flap], { takesMs: { measure: 1_100 } })).reason).toContain('flapped only 1 of 5 times')
  })

  it('makes the run unknown if it falls behind', async () => {
    const { reason } = await staged([{ ...flap, for: '10s' }], { takesMs: { drop: 1_000 } })
    expect(reason).toMatch(/a flap of 'cut .*' was due at .* late/)
  })
})

describe('the verdict on a plan', () => {
  const late = (extra) => [{ kill: 'n1' }, { at: '1s', pause: 'n2', ...extra }]

  it('is unknown if a step is more than two seconds late, and the record has both times', async () => {
    expect((await staged(late(), { takesMs: { kill: 3_000 } })).verdict).toBe('valid')
    const { verdict, reason, steps } = await staged(late(), { takesMs: { kill: 3_001 } })
    expect(verdict).toBe('unknown')
    expect(reason).toContain("'pause n2' was due at 1 s and began 2.001 s late")
    expect(steps[1]).toMatchObject({ plannedNs: 1e9, beganNs: 3_001e6 })
  })

  it('follows the tolerance that the user gives', async () => {
    expect((await staged(late({ tolerance: '3s' }), { takesMs: { kill: 3_001 } })).verdict).toBe('valid')
  })

  it('is unknown if the end of the run cuts off a step, but not if it shortens a fault', async () => {
    const ending = (step) => staged([{ kill: 'n1' }, { after: '9s', ...step }], { timeMs: 5_000 })
    expect((await ending({ pause: 'n2' })).reason).toContain("the run ended before 'pause n2'")
    expect((await ending({ heal: 'all' })).reason).toContain("the run ended before 'heal all'")
    expect(await staged([{ kill: 'n1', for: '9s' }], { timeMs: 5_000 })).toMatchObject({
      verdict: 'valid',
      atEnd: ['start n1'],
    })
  })
})

describe('a slow step in the background', () => {
  const command = { exec: 'follower', command: 'sleep 6', background: true, as: 'busy' }
  const options = { takesMs: { run: 6_000 } }

  it('lets the next step hit its node while its command runs, and the run waits for its end', async () => {
    const { done, verdict, endMs } = await staged([command, { after: '500ms', pause: 'busy', for: '1s' }], options)
    const node = done[0].split(' ')[2]
    expect(done).toEqual([`0 run ${node}`, `500 pause ${node}`, `1500 resume ${node}`])
    expect({ verdict, endMs }).toEqual({ verdict: 'valid', endMs: 11_000 })
  })

  it('does not hold up the next step with the waits between its restarts', async () => {
    const storm = { 'restart-storm': 'n1', rounds: 2, down: '1s', up: '1s', for: '5s', background: true }
    const { done } = await staged([storm, { after: '500ms', pause: 'n2' }])
    expect([done[1], done.at(-1)]).toEqual(['500 pause n2', '5000 start n1'])
  })

  it('flaps only after its first injection has ended', async () => {
    const { done } = await staged([{ ...command, exec: 'n1', flap: '1s', for: '3s' }], { takesMs: { run: 2_500 } })
    expect(done).toEqual(['0 run n1', '2500 run n1'])
  })
})

describe('a group of steps', () => {
  it('makes the run unknown if it begins too late for its `at`', async () => {
    const steps = [
      { exec: 'n1', command: 'sleep 6' },
      { at: '1s', steps: [{ pause: 'n2', for: '1s' }] },
    ]
    const { verdict, reason } = await staged(steps, { takesMs: { run: 6_000 } })
    expect([verdict, reason]).toEqual(['unknown', expect.stringContaining('was due at 1 s and began 5 s late')])
  })

  it('is refused if its rounds cannot keep its `every`', async () => {
    const steps = [{ every: '1s', times: 3, steps: [{ pause: 'n2', for: '4s' }] }]
    await expect(staged(steps)).rejects.toThrow('the group of steps was due at 1 s')
  })
})

describe('a key that would have no effect', () => {
  it.each([
    [{ exec: 'n1', command: 'sleep 6', within: '1s' }, 'has no such wait'],
    [{ steps: [{ kill: 'leader' }], within: '1s' }, 'has no such wait'],
    [{ disk: 'n1', mishap: 'fail-sync', delay: '1s' }, "'delay' of 'disk' has no effect"],
    [{ power: 'n1', seed: 7 }, "'seed' of 'power' has no effect"],
    [{ 'bit-flip': 'n1', truncate: 7, records: 3 }, "'records' of 'bit-flip' has no effect"],
  ])('is refused in %j', async (step, message) => {
    await expect(staged([step])).rejects.toThrow(message)
  })

  it.each(['one', 'n2'])('does not include `within` on a step that kills %s', (kill) => {
    return expect(staged([{ at: '1s', kill, within: '10s', for: '1s' }])).resolves.not.toHaveProperty(
      'reason',
      expect.any(String),
    )
  })
})
