import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { prepareOnSystems } from '../../../../harness/execute/guarantees/prepare-on-systems.ts'
import { ordeal, temporaryFolder } from '../../../support/ordeal-command.ts'

const plansOf = (names, systems, options = {}, notes = []) =>
  prepareOnSystems(names, systems, options, 1, (note) => notes.push(note)).map(({ spec }) => spec)

describe('directed scenarios on a list of systems', () => {
  it('gives each system its own scenarios, in the order of the list', () => {
    const plans = plansOf([], ['rabbitmq', 'kafka'])
    expect(plans.map(({ system }) => system)).toEqual([...Array(4).fill('rabbitmq'), ...Array(6).fill('kafka')])
  })

  it('runs a named scenario where it can, and says where it cannot', () => {
    const notes = []
    expect(plansOf(['confirmed-message-survives'], ['etcd', 'rabbitmq'], {}, notes)).toMatchObject([
      { system: 'rabbitmq' },
    ])
    expect(notes).toEqual([expect.stringContaining('cannot run on etcd')])
    expect(() => plansOf(['confirmed-message-survives'], ['etcd', 'kafka'])).toThrow(/cannot run on etcd/)
  })

  it('passes a setting and a seed only to the systems that take them', () => {
    const options = { set: ['bug=apply-uncommitted', 'file-system=ext4'], seed: '7' }
    const [real, simulated] = plansOf(['leader-crash-after-commit:small'], ['etcd', 'raft-kv'], options)
    expect([real.settings.bug, real.seed, simulated.settings.bug, simulated.seed]).toEqual([
      undefined,
      undefined,
      'apply-uncommitted',
      7,
    ])
  })

  it.each([
    [{ set: ['nonsense=1'] }, /nonsense/],
    [{ seed: '7' }, /no seed fixes/],
    [{ version: '3.5.16' }, /--version belongs to one system/],
  ])('refuses %j, which fits no system or only one', (options, message) => {
    expect(() => plansOf([], ['etcd', 'kafka'], options)).toThrow(message)
  })

  it('takes the list as people type it, and writes a page whose links lead to the attempts', async () => {
    const out = join(temporaryFolder(), 'my runs')
    const args = ['guarantees', 'minority-write-rolled-back', '--system', 'kafka, raft-kv,', '--out', out]
    const { exitCode, stdout, stderr } = await ordeal(args)
    expect(exitCode, stderr).toBe(0)
    expect(stdout).toContain(`held, 0 failed and 0 gave no verdict.\nreport: ${join(out, 'guarantees.html')}`)
    const page = readFileSync(join(out, 'guarantees.html'), 'utf8')
    const links = new Set([...page.matchAll(/href="([^"#]+)/g)].map(([, link]) => decodeURIComponent(link)))
    expect([...links].map((link) => existsSync(join(out, link)))).toEqual([true, true, true])
  })
})
