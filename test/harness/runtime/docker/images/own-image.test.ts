import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, it } from 'vitest'
import { connectEngine } from '../../../../../harness/runtime/docker/engine/engine.ts'
import { buildOwnImage } from '../../../../../harness/runtime/docker/images/own-image.ts'
import { ImageEngine } from '../../../../support/image-engine.ts'
import { temporaryFolder } from '../../../../support/ordeal-command.ts'

function dockerfileOf(text: string): string {
  const path = join(temporaryFolder(), 'Dockerfile')
  writeFileSync(path, text)
  return path
}

async function build(dockerfile: string) {
  return buildOwnImage((await connectEngine()).docker, { dockerfile }, 'mykv', {})
}

it('two branches that share an image tag each get the image that was built from their own code', async () => {
  const { images, builds } = await ImageEngine.start()
  const idOfTag = () => images.get('ordeal-own/mykv:latest')?.Id
  const [a, first] = [await build(dockerfileOf('FROM scratch\nLABEL code=a\n')), idOfTag()]
  const [b, second] = [await build(dockerfileOf('FROM scratch\nLABEL code=b\n')), idOfTag()]
  expect(first).not.toBe(second)
  expect([a, b]).toEqual([first, second].map((reference) => ({ reference, name: 'ordeal-own/mykv:latest' })))
  expect(builds[0]?.archive).toContain('FROM scratch\nLABEL ordeal.image=mykv\nLABEL code=a\n')
})

it('a build context includes a symlink to a folder, but not the files below the symlink', async () => {
  const { builds } = await ImageEngine.start()
  const dockerfile = dockerfileOf('FROM scratch\n')
  const runs = join(dirname(dockerfile), 'runs')
  mkdirSync(join(runs, 'one'), { recursive: true })
  writeFileSync(join(runs, 'one/record.json'), '{}')
  symlinkSync('one', join(runs, 'latest'))
  await build(dockerfile)
  const archive = builds[0]?.archive
  expect(archive?.match(/runs[\w/.]+/g)).toEqual(expect.arrayContaining(['runs/latest', 'runs/one/record.json']))
  expect(archive).not.toContain('runs/latest/')
})

it('the images that a Dockerfile is based on come through the mirror, and nothing else is taken for one', async () => {
  const { registry, pulls, builds } = await ImageEngine.start({ ORDEAL_REGISTRY_MIRROR: 'm.test' })
  registry.set('m.test/library/node:24', 'node')
  const lines = ['from node:24 as Build', 'RUN psql -c SELECT * \\', '  FROM jobs', 'FROM build', 'FROM scratch']
  await build(dockerfileOf(lines.join('\n')))
  expect(pulls.map(({ name }) => name)).toEqual(['m.test/library/node:24'])
  expect(builds[0]?.archive).toContain('from m.test/library/node:24 as Build\n')
})

it('a stage that is named after its base image does not hide that image', async () => {
  const { registry, builds } = await ImageEngine.start({ ORDEAL_REGISTRY_MIRROR: 'm.test' })
  registry.set('m.test/library/node:latest', 'node')
  await build(dockerfileOf('FROM node AS node\nFROM node\n'))
  expect(builds[0]?.archive.match(/FROM .*/g)).toEqual(['FROM m.test/library/node AS node', 'FROM node'])
})

it.each(['build', 'never'])('with --get-images %s, a Dockerfile cannot make the engine pull', async (mode) => {
  const { pulls, builds } = await ImageEngine.start({ ORDEAL_GET_IMAGES: mode })
  await expect(build(dockerfileOf('FROM node:24\n'))).rejects.toMatchObject({ code: 'IMAGE_MISSING' })
  expect([pulls, builds]).toEqual([[], []])
})
