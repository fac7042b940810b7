/** Tests a signal that arrives while the engine is creating a temporary container. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import Docker from 'dockerode'
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest'
import { imageTag } from '../../../../harness/runtime/docker/images/image-tag.ts'
import { LINKS_IMAGE } from '../../../../harness/runtime/docker/images/links-image.ts'
import { packagesOf } from '../../../../harness/runtime/docker/images/packages.ts'
import { undoAll } from '../../../../harness/runtime/host/cleanup.ts'
import { FakeEngine } from '../../../support/fake-engine.ts'
import { SHIM, temporaryFolder } from '../../../support/ordeal-command.ts'

let engine: FakeEngine
let address: string
let names: string[]
beforeEach(async () => {
  engine = new FakeEngine()
  engine.images = [{ id: 'i', tag: imageTag(LINKS_IMAGE), layers: [] }]
  address = await engine.listen()
  names = []
})
afterEach(() => {
  engine.close()
  vi.unstubAllEnvs()
})

/** Calls `act` when a container is being created. */
function whenCreated(act: () => void): void {
  engine.onRequest = (request) => {
    if (request.startsWith('POST /containers/create'))
      setTimeout(() => {
        names.push(...engine.containers.map(({ name }) => name))
        act()
      })
  }
}

it.each([
  ['doctor', []],
  ['run', ['--system', 'etcd', '--nemesis', 'all', '--time', '1s']],
])(
  'ordeal %s removes its temporary link-test container if SIGTERM arrives during its creation',
  async (command, options) => {
    const cwd = temporaryFolder()
    const env = { ...process.env, DOCKER_HOST: address }
    const child = spawn(process.execPath, [SHIM, command, ...options], {
      cwd,
      env,
      stdio: ['ignore', 'ignore', 'pipe'],
    })
    onTestFinished(() => void child.kill('SIGKILL'))
    let output = ''
    child.stderr.on('data', (text) => (output += String(text)))
    whenCreated(() => child.kill('SIGTERM'))
    expect(await once(child, 'close'), output).toEqual([143, null])
    expect(engine.containers).toEqual([])
    expect(names).toEqual([expect.stringMatching(/^ordeal-links-\d+-command-[0-9a-f]{8}$/)])
  },
)

it('the temporary container that lists an image’s packages is removed by a cleanup during its creation', async () => {
  vi.stubEnv('DOCKER_HOST', address)
  const left = Promise.withResolvers<number>()
  whenCreated(() => void undoAll().then(() => left.resolve(engine.containers.length)))
  const listing = packagesOf(new Docker(), 'i').catch(() => [])
  expect(await left.promise).toBe(0)
  await listing
  expect(names).toEqual([expect.stringMatching(/^ordeal-images-packages-[0-9a-f]{8}$/)])
})
