import { describe, expect, it } from 'vitest'
import type { RunRecord } from '../../../harness/core/results/record.ts'
import { ordealHere, temporaryFolder } from '../../support/ordeal-command.ts'

const run = (nemesis: string, ...args: string[]) =>
  ordealHere(['run', '--nemesis', nemesis, '--rate', '20', '--seed', '1', '--out', temporaryFolder(), ...args])
const recordOf = async (nemesis: string, ...args: string[]) =>
  JSON.parse((await run(nemesis, '--system', 'raft-kv', '--json', ...args)).stdout) as RunRecord

describe('--nemesis aimed', () => {
  it('strikes until the run ends, and repeats from its seed', async () => {
    const { verdict, steps = [] } = await recordOf('aimed', '--time', '40s')
    expect(verdict).toBe('valid')
    expect(steps.at(-1)?.beganNs).toBeGreaterThan(28e9)
    expect((await recordOf('aimed', '--time', '40s')).steps).toEqual(steps)
  })

  it('reports the moments that it hit', async () => {
    const { stdout } = await run('aimed', '--system', 'raft-kv', '--time', '30s')
    expect(stdout).toMatch(/aimed at +[a-z ]+ \(\d+\)/)
  })

  it('is unknown if no aimed fault was in force', async () => {
    const { verdict, reasons } = await recordOf('aimed', '--time', '1s')
    expect(verdict).toBe('unknown')
    expect(reasons.join()).toContain('no aimed fault was in force')
  })

  it('uses only the moments that a real system shows and the faults that it tolerates', async () => {
    const stepsOn = async (...args: string[]) => (await run('aimed', '--time', '10m', '--dry-run', ...args)).stdout
    const often = await stepsOn('--system', 'etcd', '--set', 'snapshots=often')
    expect(often).toContain('snapshot"')
    expect(often).toContain('members ')
    expect(often).not.toMatch(/power |the mark/)
    expect(await stepsOn('--system', 'etcd')).not.toContain('snapshot"')
    expect(await stepsOn('--system', 'rabbitmq', '--workload', 'queue')).not.toContain('members ')
  })

  it('also cuts the power of a real system as aimed:power', async () => {
    const { stdout } = await run('aimed:power', '--system', 'etcd', '--time', '10m', '--dry-run')
    expect(stdout).toMatch(/power /)
  })
})

describe('the trigger `mark`', () => {
  it('fires at the node that passes the mark', async () => {
    const plan = '[{ transfer: follower }, { when: { mark: leader elected }, pause: it, for: 1s }]'
    const { faults } = await recordOf(plan)
    expect(faults).toHaveLength(2)
    expect(faults[1]?.nodes).toEqual(faults[0]?.nodes)
  })

  it.each([
    ['raft-kv', "Did you mean 'leader elected'?"],
    ['etcd', 'Only simulated systems have coverage marks.'],
  ])('is refused if %s has no such mark', async (system, hint) => {
    const { exitCode, stderr } = await run(
      '[{ when: { mark: leader electd }, kill: it }]',
      '--system',
      system,
      '--dry-run',
    )
    expect(exitCode).toBe(2)
    expect(stderr).toContain(hint)
  })
})
