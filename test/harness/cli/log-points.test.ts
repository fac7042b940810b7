import { describe, expect, it } from 'vitest'
import { defineSystem } from '../../../harness/plugins/define-system.ts'
import { partsOfOptions } from '../../../harness/scenario/scenario-options.ts'
import { ordealHere } from '../../support/ordeal-command.ts'

const dryRun = (system, nemesis) => ordealHere(['run', '--system', system, '--nemesis', nemesis, '--dry-run'])

describe('--nemesis log-points', () => {
  it('states its limit in a dry run', async () => {
    expect((await dryRun('etcd', 'log-points')).stdout).toContain('has been tried, or for about 15 minutes')
  })

  it("replaces a system's own workload only if that one cannot show when writes succeed again", () => {
    const workloadOf = (system) => partsOfOptions({ system, nemesis: 'log-points' }).workload.name
    expect(['consul', 'kafka'].map(workloadOf)).toEqual(['register', 'log'])
  })

  it('refuses a workload that cannot show when writes succeed again', async () => {
    const args = 'run --system consul --workload leadership --nemesis log-points --dry-run'.split(' ')
    expect(await ordealHere(args)).toMatchObject({ exitCode: 2, stderr: expect.stringContaining("'leadership'") })
  })

  it.each([
    ['raft-kv', 'log-points', 'cannot hold the threads of raft-kv'],
    ['etcd', 'log-points,kill', 'runs alone'],
    ['etcd', 'log-points:power,kill', 'runs alone'],
  ])('is refused on %s with %s', async (system, nemesis, why) => {
    expect(await dryRun(system, nemesis)).toMatchObject({ exitCode: 2, stderr: expect.stringContaining(why) })
  })

  it.each([
    ['log-points', { functions: ['read', 'write', 'append'] }, 'list'],
    ['log-points', { functions: ['read', 'write', 'add'] }, 'plain-set'],
    ['log-points', {}, 'plain-register'],
    ['kill', { functions: ['read', 'write', 'append'] }, 'plain-register'],
  ])('overwrites nothing if the client declares a way: %s with %j runs %s', (nemesis, more, workload) => {
    const ownSystems = [defineSystem({ name: 'mine', image: 'mine', port: 1, client: () => ({}), ...more })]
    expect(partsOfOptions({ system: 'mine', ownSystems, nemesis }).workload.name).toBe(workload)
  })
})
