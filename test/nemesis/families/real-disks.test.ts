import { describe, expect, it } from 'vitest'
import { completeParameters } from '../../../harness/core/plan/parameters.ts'
import { Random } from '../../../harness/core/random.ts'
import { familyOn } from '../../../nemesis/families/real-files.ts'
import { faultFamily } from '../../../nemesis/index.ts'
import { planWritten } from '../../support/disk-runs.ts'
import { ordealHere, temporaryFolder } from '../../support/ordeal-command.ts'

const TYPES = ['power', 'disk', 'lying-disk', 'bit-flip', 'full-disk']
const nodes = ['n1', 'n2', 'n3']
const draws = (family) => Array.from({ length: 80 }, (_, seed) => family.plan(Random.stream(seed, 'test'), 'one'))
const applied = (fault) => ({ id: 7, fault, hit: ['n2'], nodes })

function stepOf(type, given) {
  const family = familyOn('containers', faultFamily(type))
  const [drawn] = draws(family)
  const [step] = family.apply(applied({ ...drawn, parameters: completeParameters(family, given, drawn.parameters) }))
  return step
}

function kindsDrawn(runtime, type) {
  const family = familyOn(runtime, faultFamily(type))
  const steps = draws(family).flatMap((fault) => family.apply(applied(fault)))
  return new Set(steps.map((step) => [step.do, step.call, 'tornSeed' in step && 'torn'].filter(Boolean).join(' ')))
}

describe('random disk faults', () => {
  it.each([
    ['power', ['power'], ['power torn']],
    ['disk', ['slow', 'fail-sync'], ['slow read', 'slow write', 'fail-read', 'fail-write']],
    ['bit-flip', ['flip'], ['truncate']],
  ])('of %s are of more kinds on containers than in the simulator', (type, both, more) => {
    expect(kindsDrawn('sim', type)).toEqual(new Set(both))
    expect(kindsDrawn('containers', type)).toEqual(new Set([...both, ...more]))
  })

  it.each(TYPES)('of %s on containers are repeated exactly by the plan that their run writes', (type) => {
    const family = familyOn('containers', faultFamily(type))
    for (const { parameters: given } of draws(family))
      for (const { parameters: drawn } of draws(family).slice(0, 10))
        expect(JSON.stringify(completeParameters(family, given, drawn))).toBe(JSON.stringify(given))
  })
})

describe('a disk fault in a plan for containers', () => {
  const on = { fault: 7, nodes: ['n2'] }

  it.each([
    ['power', {}, { port: 'process', do: 'power' }],
    ['power', { torn: true, seed: 5 }, { port: 'process', do: 'power', tornSeed: 5 }],
    ['disk', {}, { do: 'slow', delayUs: 200_000 }],
    ['disk', { mishap: 'slow-read', delay: '3ms' }, { do: 'slow', call: 'read', delayUs: 3_000 }],
    ['disk', { mishap: 'fail-write', files: '*.wal' }, { do: 'fail-write', files: '*.wal' }],
    ['lying-disk', { files: 'db' }, { do: 'lie', files: 'db' }],
    ['bit-flip', { records: 2, seed: 9 }, { do: 'flip', records: 2, seed: 9 }],
    ['bit-flip', { truncate: 100, seed: 9 }, { do: 'truncate', bytes: 100, seed: 9 }],
    ['full-disk', {}, { do: 'fill' }],
  ])('%s with %j does just what it says', (type, given, step) => {
    expect(stepOf(type, given)).toEqual({ port: 'disk', ...on, ...step })
  })

  it.each([{ files: '' }, { files: 3 }, { mishap: 'melt' }])('is refused with %j', (given) => {
    expect(() => stepOf('disk', given)).toThrow("a fault of the family 'disk' needs")
  })
})

describe('the simulator', () => {
  it.each([
    ['{ power: all, torn: false }', "'torn' needs real files"],
    ['{ lying-disk: n1, files: log }', "'files' needs real files"],
    ['{ disk: n1, mishap: fail-read }', 'reads and writes take no time and cannot fail'],
    ['{ full-disk: n1 }', 'simulated disks have no size'],
    ['{ when: { file: log, call: sync }, power: it }', 'raft-kv is simulated'],
  ])('refuses the step %s before the run, and says why', async (step, why) => {
    const { exitCode, stderr } = await ordealHere(['run', '--nemesis', planWritten(step), '--dry-run'])
    expect([exitCode, stderr.replaceAll(/\s+/g, ' ')]).toEqual([2, expect.stringContaining(why)])
    expect(stderr).toContain('plan.yaml:1')
  })

  it('never draws a full disk, even beyond promises', async () => {
    const args = '--nemesis all --beyond-promises --time 60s --rate 1 --seed 1 --json --out'.split(' ')
    const { scenario } = JSON.parse((await ordealHere(['run', ...args, temporaryFolder()])).stdout)
    expect(scenario.nemeses).toContainEqual({ family: 'bit-flip' })
    expect(scenario.nemeses).not.toContainEqual({ family: 'full-disk' })
  })
})
