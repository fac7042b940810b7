import Docker from 'dockerode'
import { expect, it, onTestFinished, vi } from 'vitest'
import { findUnusedImages, labelStages } from '../../../../../harness/runtime/docker/images/unused-images.ts'
import { FakeEngine } from '../../../../support/fake-engine.ts'

it('every stage of a Dockerfile is labelled, so that leftover build stages are recognised as ordeal’s', () => {
  const dockerfile = [
    'ARG BASE',
    'FROM ${BASE} AS build',
    'RUN sort <<< \\',
    'FROM x',
    '',
    'from scratch',
    'COPY a /',
    '',
  ]
  expect(labelStages(dockerfile.join('\n'), 'links').split('\n')).toEqual([
    ...dockerfile.slice(0, 2),
    'LABEL ordeal.image=links',
    ...dockerfile.slice(2, 6),
    'LABEL ordeal.image=links',
    ...dockerfile.slice(6),
  ])
})

it.each([
  ['FROM a \\\n# why\n  AS b\nRUN c', 'FROM a \\\n# why\n  AS b\nLABEL ordeal.image=x\nRUN c'],
  ['RUN a \\\n# why\nFROM b', 'RUN a \\\n# why\nFROM b'],
  ['# escape=`\nRUN a `\nFROM b', '# escape=`\nRUN a `\nFROM b'],
])('no label is inserted inside a multi-line Dockerfile instruction: %j', (dockerfile, labelled) => {
  expect(labelStages(dockerfile, 'x')).toBe(labelled)
})

it('unused images built from a user’s Dockerfile are found even after a newer build took their tag', async () => {
  const engine = new FakeEngine()
  const labels = { 'ordeal.image': 'mykv' }
  engine.images = [
    { id: 'new', tag: 'ordeal-own/mykv:latest', labels, layers: ['a'] },
    { id: 'old', labels, layers: ['b'] },
    { id: 'foreign', tag: 'mykv:latest', layers: ['c'] },
  ]
  vi.stubEnv('DOCKER_HOST', await engine.listen())
  onTestFinished(() => {
    engine.close()
    vi.unstubAllEnvs()
  })
  const unused = await findUnusedImages(new Docker())
  expect(unused.map(({ name }) => name)).toEqual(['ordeal-own/mykv:latest', 'old'])
})
