import { describe, expect, it } from 'vitest'
import { Random } from '../../harness/core/random.ts'
import { scenarioFromOptions } from '../../harness/scenario/scenario-options.ts'
import { BUILT_IN_FAMILIES, faultFamily } from '../../nemesis/index.ts'
import { planFaults } from '../../nemesis/schedule/plan-faults.ts'
import { silencesLeader } from '../../nemesis/silences.ts'

const NODES = ['n1', 'n2', 'n3', 'n4', 'n5']

function renamed(family, more = {}) {
  return { ...family, type: 'mine', plan: (...given) => ({ ...family.plan(...given), type: 'mine' }), ...more }
}

function silences(family, parameters = {}) {
  const fault = family.plan(Random.stream(1, 'test'), 'leader')
  return silencesLeader(family, { ...fault, parameters: { ...fault.parameters, ...parameters } }, 'n2', NODES)
}

describe('a fault on the leader', () => {
  it.each(['kill', 'pause', 'power', 'graceful-stop', 'restart-storm', 'partition', 'halves', 'minority-third'])(
    'silences it if it is %s',
    (type) => expect(silences(faultFamily(type))).toBe(true),
  )

  it.each(['bridge', 'client-cut', 'cpu', 'packet', 'clock', 'wall-jump', 'disk'])(
    'does not silence it if it is %s',
    (type) => expect(silences(faultFamily(type))).toBe(false),
  )

  it('silences it by a one-way cut only if the others cannot hear it', () => {
    const by = (direction) => silences(faultFamily('one-way'), { direction })
    expect([by('outbound'), by('inbound')]).toEqual([true, false])
    expect(silences(faultFamily('partition'), { direction: 'inbound' })).toBe(true)
  })

  it('does not silence it if its steps start the server again', () => {
    const kill = faultFamily('kill')
    expect(silences({ ...kill, apply: (applied) => [...kill.apply(applied), ...kill.heal(applied)] })).toBe(false)
  })

  it('does not silence it if an even split leaves no side that could elect', () => {
    const halves = faultFamily('halves')
    const fault = halves.plan(Random.stream(1, 'test'), 'leader')
    expect(silencesLeader(halves, fault, 'n2', NODES.slice(0, 4))).toBe(false)
  })

  it('is judged alike under any name', () => {
    const aimed = BUILT_IN_FAMILIES.filter(({ targets }) => targets.includes('leader'))
    expect(aimed.map((family) => silences(renamed(family)))).toEqual(aimed.map((family) => silences(family)))
  })
})

describe('a random fault on the leader', () => {
  const first = (family, seed = 1) =>
    planFaults(scenarioFromOptions({ time: '20s' }, seed), [{ family, target: 'leader' }], {
      hasLeader: true,
      failsOver: true,
    })[0]
  const waits = (family) => first(family).awaitsFailoverNs !== undefined

  it('waits for the election if it silences the leader', () => {
    const families = [faultFamily('power'), renamed(faultFamily('pause')), faultFamily('cpu')]
    expect(families.map((family) => waits(family))).toEqual([true, true, false])
  })

  it('also waits if its family opts in', () => {
    const cpu = faultFamily('cpu')
    expect([renamed(cpu), renamed(cpu, { awaitsFailover: true })].map(waits)).toEqual([false, true])
  })

  it('cuts both directions at first, under any name', () => {
    const mine = renamed(faultFamily('partition'))
    const directions = Array.from({ length: 20 }, (_, seed) => first(mine, seed).fault.parameters.direction)
    expect(new Set(directions)).toEqual(new Set(['both']))
  })
})
