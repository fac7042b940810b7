/** Tests the choice of a way to the nodes, as far as it needs no engine. test/containers/tunnel/ has the rest. */
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { createServer } from 'node:net'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { expectedWay, openWay } from '../../../../harness/runtime/docker/routes.ts'
import { LINUX, needs } from '../../../support/prerequisites.ts'

const docker = { listNetworks: async () => [{ Id: 'f'.repeat(64) }] }
const wayOn = (traits) => expectedWay({ docker, traits: { name: 'Podman 5.0.0', ...traits } })

afterEach(() => vi.unstubAllEnvs())

describe('the expected way to the nodes', () => {
  it.each([
    ['', { isRootless: true }, 'tunnel', 'because the engine is rootless'],
    ['', { isRemote: true }, 'tunnel', 'because the engine is remote'],
    ['auto', { isVirtual: true }, 'tunnel', 'because the engine runs in a virtual machine'],
    ['always', {}, 'tunnel', 'because ORDEAL_TUNNEL=always asks for it'],
    ['never', { isRemote: true }, 'own route', 'ORDEAL_TUNNEL=never forbids the tunnel'],
  ])('with ORDEAL_TUNNEL=%s on an engine with %o is: %s', async (choice, traits, way, words) => {
    vi.stubEnv('ORDEAL_TUNNEL', choice)
    expect(await wayOn(traits)).toEqual({ way, sentence: expect.stringContaining(words) })
  })

  it.each(['', 'never'])('with ORDEAL_TUNNEL=%s on a local engine is direct', needs(LINUX), async (choice) => {
    vi.stubEnv('ORDEAL_TUNNEL', choice)
    // Docker counts as local only where its bridge exists, whereas Podman needs none.
    const isPodman = !existsSync('/sys/class/net/docker0')
    expect(await wayOn({ isPodman })).toEqual({ way: 'direct', sentence: expect.stringContaining('directly') })
  })

  it('is refused for an unknown value of ORDEAL_TUNNEL', async () => {
    vi.stubEnv('ORDEAL_TUNNEL', 'allways')
    await expect(wayOn({})).rejects.toMatchObject({ code: 'BAD_TUNNEL', hint: expect.stringContaining("'always'") })
  })
})

describe('the user’s own route', () => {
  const open = (addresses) => {
    vi.stubEnv('ORDEAL_TUNNEL', 'never')
    return openWay({ docker }, { network: 'f'.repeat(64), gateway: '198.19.0.1', addresses: () => addresses })
  }

  it('is accepted if a node takes a connection or refuses it', async () => {
    const server = createServer((socket) => socket.destroy())
    await once(server.listen(0, '127.0.0.1'), 'listening')
    const { port } = server.address()
    const way = await open(['127.0.0.1'])
    await expect(way.confirm(port)).resolves.toBeUndefined()
    server.close()
    await expect(way.confirm(port)).resolves.toBeUndefined()
    expect(way).toMatchObject({ source: '198.19.0.1', facts: {} })
  })

  it('is an error of the environment if no node answers', async () => {
    await expect((await open([])).confirm(1)).rejects.toMatchObject({ code: 'NODES_UNREACHABLE', exitCode: 3 })
  })
})
