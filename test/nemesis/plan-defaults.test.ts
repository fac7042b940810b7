import { describe, expect, it } from 'vitest'
import { GOOD } from '../../harness/core/faults/link-quality.ts'
import { completeParameters } from '../../harness/core/plan/parameters.ts'
import { Random } from '../../harness/core/random.ts'
import { cut } from '../../nemesis/families/cut.ts'
import { BUILT_IN_FAMILIES, faultFamily, knownFamily } from '../../nemesis/index.ts'

const nodes = ['n1', 'n2', 'n3']
const draws = (family) =>
  Array.from({ length: 40 }, (_, seed) => family.plan(Random.stream(seed, 'test'), family.targets[0]).parameters)
const completed = (family, given) => draws(family).map((drawn) => completeParameters(family, given, drawn))

describe('the parameters that a step of a plan leaves out', () => {
  it.each([
    ['partition', {}, { direction: 'both' }],
    ['rate', { bitsPerSecond: 8_000 }, { direction: 'both', bitsPerSecond: 8_000 }],
    ['packet', { loss: '20%' }, { ...GOOD, direction: 'both', lossPpm: 200_000 }],
    ['packet', { reorder: '5%' }, { ...GOOD, direction: 'both', reorderPpm: 50_000, reorderUs: 50_000 }],
    ['netem', { delay: '1ms', direction: 'inbound' }, { ...GOOD, direction: 'inbound', delayUs: 1_000, jitterUs: 0 }],
    ['disk', {}, { mishap: 'slow', delayUs: 200_000 }],
    ['disk', { mishap: 'fail-sync' }, { mishap: 'fail-sync', delayUs: 0 }],
  ])('do not depend on the seed for %s with %j', (type, given, expected) => {
    for (const parameters of completed(faultFamily(type), given)) expect(parameters).toEqual(expected)
  })

  it.each(['packet', 'netem'])('degrade the links in some way for %s', (type) => {
    for (const parameters of completed(faultFamily(type), { direction: 'inbound' }))
      expect(parameters).not.toMatchObject(GOOD)
  })

  it.each(BUILT_IN_FAMILIES)('add nothing to a fault of $type that a run wrote down', (family) => {
    for (const given of draws(family))
      for (const parameters of completed(family, given)) expect(JSON.stringify(parameters)).toBe(JSON.stringify(given))
  })
})

describe('the family cut', () => {
  const applied = (parameters) => ({ id: 7, fault: { type: 'cut', target: 'all', parameters }, hit: nodes, nodes })

  it.each([
    [
      { from: ['n1'], to: ['n2'], oneWay: false },
      { n1: ['n2'], n2: ['n1'] },
    ],
    [{ from: ['n1', 'n3'], to: ['n2'], oneWay: true }, { n2: ['n1', 'n3'] }],
    [
      { from: ['n1'], to: nodes, oneWay: true },
      { n2: ['n1'], n3: ['n1'] },
    ],
  ])('drops and measures exactly the packets of %j', (parameters, grudge) => {
    expect(cut.apply(applied(parameters))).toEqual([{ port: 'links', do: 'drop', fault: 7, grudge }])
    expect(cut.verify(applied(parameters))).toEqual([{ port: 'links', grudge }])
  })

  it('refuses a node that the cluster does not have', () => {
    expect(() => cut.apply(applied({ from: ['n9'], to: ['n1'], oneWay: true }))).toThrow("needs 'from'")
  })

  it('is known to reports, but cannot be requested as a random family', () => {
    expect(knownFamily('cut')).toBe(cut)
    expect(() => faultFamily('cut')).toThrow("unknown nemesis 'cut'")
  })
})
