import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { consul } from '../../../systems/consul/system.ts'
import { temporaryFolder } from '../../support/ordeal-command.ts'
import { ROOT } from '../../support/source-files.ts'
import { scripted } from './server.ts'

async function server(name: string, state: string, term: number) {
  const raft = { state, term: String(term), last_log_index: '12', applied_index: '11' }
  return (await scripted(name, [200, { Stats: { raft, consul: { leader_addr: '' } } }])).node
}

describe('Consul', () => {
  it('is led by the claimant with the highest term, even if a server that is cut off has a higher one', async () => {
    const nodes = await Promise.all([
      server('n1', 'Leader', 2),
      server('n2', 'Leader', 3),
      server('n3', 'Candidate', 9),
    ])
    expect(await consul.leader?.(nodes, 30_000, {})).toBe('n2')
  })

  it('reports the status of the servers that answer', async () => {
    const nodes = [(await scripted('n1')).node, await server('n2', 'Candidate', 4)]
    expect(await consul.status?.(nodes, 30_000)).toEqual([{ node: 'n2', term: 4, lastIndex: 12, appliedIndex: 11 }])
  })

  it.each([
    ['1.7.3', 'consul:1.7.3'],
    ['1.15.10', 'hashicorp/consul:1.15.10'],
    ['2.0.0', 'hashicorp/consul:2.0.0'],
  ])('%s is published as %s', (version, image) => {
    expect(consul.vendorImage?.(version)).toBe(image)
  })

  it('refuses to build for a processor without a pinned build, and names the way out', () => {
    const script = join(ROOT, 'systems/consul/image/prepare.sh')
    const env = { ...process.env, ORDEAL_ARCHITECTURE: 'arm64' }
    const { status, stdout } = spawnSync('sh', [script, '1.7.3', temporaryFolder()], { env, encoding: 'utf8' })
    expect(status).toBe(1)
    expect(stdout).toMatch(/no build of Consul 1\.7\.3 for arm64.*\n.*--get-images pull/)
  })
})
