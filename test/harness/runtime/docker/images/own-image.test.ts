import { once } from 'node:events'
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { dirname, join } from 'node:path'
import { text } from 'node:stream/consumers'
import { expect, it, onTestFinished, vi } from 'vitest'
import { ownImage } from '../../../../../harness/runtime/docker/images/own-image.ts'
import { temporaryFolder } from '../../../../support/ordeal-command.ts'

/**
 * Starts a fake engine that builds images. An image's id derives from its content, and each tag points to the newest
 * build.
 */
async function buildingEngine() {
  const ids = new Map<string, string>()
  const archives: string[] = []
  const server = createServer(async (request, response) => {
    const { pathname, searchParams } = new URL(request.url ?? '', 'http://engine')
    if (pathname !== '/build') return response.end('{"Version":"1","ApiVersion":"1.41"}')
    const archive = await text(request)
    const id = `sha256:${/branch [ab]/.exec(archive)?.[0].replace(' ', '-')}`
    ids.set(searchParams.get('t') ?? '', id)
    archives.push(archive)
    response.end(`{"stream":"Step 1/1"}\n{"aux":{"ID":"${id}"}}\n{"stream":"Successfully built"}\n`)
  })
  const path = join(temporaryFolder(), 'engine.sock')
  await once(server.listen(path), 'listening')
  vi.stubEnv('DOCKER_HOST', `unix://${path}`)
  onTestFinished(() => {
    server.close()
    server.closeAllConnections()
    vi.unstubAllEnvs()
  })
  return { ids, archives }
}

function branch(name: string): string {
  const folder = join(temporaryFolder(), name)
  mkdirSync(folder)
  writeFileSync(join(folder, 'Dockerfile'), `FROM scratch\nLABEL code="branch ${name}"\n`)
  return join(folder, 'Dockerfile')
}

it('two branches that share an image tag each get the image that was built from their own code', async () => {
  const { ids, archives } = await buildingEngine()
  const build = (name: string) => ownImage({ name: 'mykv', ownImage: { dockerfile: branch(name) } }, () => {})
  const [a, b] = [await build('a'), await build('b')]
  expect(ids.get('ordeal-own/mykv:latest')).toBe('sha256:branch-b')
  expect([a, b]).toEqual([
    { reference: 'sha256:branch-a', name: 'ordeal-own/mykv:latest' },
    { reference: 'sha256:branch-b', name: 'ordeal-own/mykv:latest' },
  ])
  expect(archives[0]).toContain('FROM scratch\nLABEL ordeal.image=mykv\nLABEL code="branch a"\n')
})

it('a build context includes a symlink to a folder, but not the files below the symlink', async () => {
  const { archives } = await buildingEngine()
  const dockerfile = branch('a')
  const runs = join(dirname(dockerfile), 'runs')
  mkdirSync(join(runs, 'one'), { recursive: true })
  writeFileSync(join(runs, 'one/record.json'), '{}')
  symlinkSync('one', join(runs, 'latest'))
  await ownImage({ name: 'mykv', ownImage: { dockerfile } }, () => {})
  expect(archives[0]?.match(/runs[\w/.]+/g)).toEqual(expect.arrayContaining(['runs/latest', 'runs/one/record.json']))
  expect(archives[0]).not.toContain('runs/latest/')
})
