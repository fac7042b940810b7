import { describe, expect, it } from 'vitest'
import { firstClockFault } from '../../checkers/leadership/finding.ts'
import { FAMILIES_WITH_STEP } from '../../harness/core/faults/built-in.generated.ts'
import { takesStep } from '../../harness/core/faults/conduct.ts'
import { HistoryBuilder } from '../../harness/core/history/history-builder.ts'
import { Random } from '../../harness/core/random.ts'
import { BUILT_IN_FAMILIES, faultFamily, MISHAPS } from '../../nemesis/index.ts'
import { ownFamiliesOf } from '../../nemesis/own-families.ts'

const nodes = ['n1', 'n2', 'n3', 'n4', 'n5']

function faultsOf(family) {
  return Array.from({ length: 20 }, (_, id) => {
    const fault = family.plan(Random.stream(id, 'test'), family.targets[0])
    return { family, applied: { id, fault, hit: fault.target === 'all' ? nodes : ['n2'], nodes } }
  })
}

describe('the steps of a fault family', () => {
  it.each(Object.entries(FAMILIES_WITH_STEP))('include %s in exactly the listed families', (kind, listed) => {
    const takes = ({ family, applied }) => family.apply(applied).some((step) => `${step.port} ${step.do}` === kind)
    const families = [
      ...BUILT_IN_FAMILIES,
      ...MISHAPS.filter(({ needs }) => needs.some((port) => ['data', 'disk', 'server'].includes(port))),
    ]
    expect(families.filter((family) => faultsOf(family).every(takes)).map(({ type }) => type)).toEqual(listed)
  })

  it('are not recorded for a built-in family', () => {
    expect(ownFamiliesOf(BUILT_IN_FAMILIES.flatMap(faultsOf))).toBeUndefined()
  })

  it.each(BUILT_IN_FAMILIES)('identify a renamed copy of $type', (family) => {
    // Two families draw other parameters than an earlier one, but turn them into the same steps.
    const sameAs = { 'one-way': 'partition', netem: 'packet' }[family.type] ?? family.type
    expect(ownFamiliesOf(faultsOf({ ...family, type: 'mine' }))).toEqual({ mine: { sameAs } })
  })

  it('count for a family that is no copy, even under the name of a built-in one', () => {
    const pause = faultFamily('pause')
    const apply = (applied) => [{ do: 'wait', ms: 5 }, ...pause.apply(applied)]
    const own = ownFamiliesOf(faultsOf({ ...pause, type: 'graceful-stop', apply }))
    expect(['process pause', 'process kill'].map((kind) => takesStep('graceful-stop', own, kind))).toEqual([
      true,
      false,
    ])
  })

  it.each([
    [{ steps: ['clock jump'] }, [], true],
    [{ steps: ['wall-clock set'] }, [], false],
    [{ steps: ['wall-clock set'] }, ['wall-jump', 'wall-drift', 'wall-strobe'], true],
    [{ sameAs: 'wall-jump' }, ['wall-jump'], true],
    [{ sameAs: 'wall-drift' }, ['wall-jump'], false],
  ])('decide whether %j excuses a short lease that may end under %j', (mine, mayEndUnder, excuses) => {
    const builder = new HistoryBuilder()
    builder.add({ index: 0, time: 0, process: 'nemesis', type: 'info', f: 'mine', value: { phase: 'planned' } })
    expect(firstClockFault(builder.finish(), { mine }, mayEndUnder) === 0).toBe(excuses)
  })
})
