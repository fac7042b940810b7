import { expect, it } from 'vitest'
import { connectEngine } from '../../../harness/runtime/docker/engine/engine.ts'
import { buildImage } from '../../../harness/runtime/docker/images/build-image.ts'
import { LINKS_IMAGE } from '../../../harness/runtime/docker/images/links-image.ts'
import { runLabels } from '../../../harness/runtime/docker/labels.ts'
import { withContainer } from '../../../harness/runtime/docker/with-container.ts'
import { writtenExtents } from '../../../harness/runtime/docker/written-extents.ts'
import { ownIdentity } from '../../../harness/runtime/host/process-identity.ts'
import { describeWithEngine } from '../engine-gate.ts'

const FILES = [
  'mkdir -m 700 /data/log && cd /data/log',
  "fallocate -l 64000000 empty && fallocate -l 64000000 'with gap'",
  "printf a | dd of='with gap' conv=notrunc && printf b | dd of='with gap' bs=1 seek=5000000 conv=notrunc",
  'printf abc > small && chown -R 123 /data',
].join(' && ')

describeWithEngine('the written extents of the files of a stopped server', () => {
  it('reach past a gap, leave out preallocated space, and are absent if the folder cannot be read', async () => {
    const { docker } = await connectEngine()
    const Labels = runLabels(`extents-${process.pid}`, ownIdentity(), new Date().toISOString())
    const common = { Image: await buildImage(docker, LINKS_IMAGE), Labels, HostConfig: { NetworkMode: 'none' } }
    const writer = { ...common, Cmd: ['sh', '-c', FILES], Volumes: { '/data': {} } }
    await withContainer(docker, 'helper', common, (helper) =>
      withContainer(docker, 'server', writer, async (server) => {
        await Promise.all([helper.start(), server.start()])
        expect(await server.wait()).toMatchObject({ StatusCode: 0 })
        const extents = await writtenExtents({ server, helper }, '/data/log')
        expect(extents.toSorted((a, b) => a.name.localeCompare(b.name))).toEqual([
          { name: 'empty', bytes: 64e6, writtenBytes: 0 },
          { name: 'small', bytes: 3, writtenBytes: 3 },
          { name: 'with gap', bytes: 64e6, writtenBytes: expect.toSatisfy((bytes) => bytes > 5e6 && bytes < 10e6) },
        ])
        expect(await writtenExtents({ server, helper }, '/data/missing')).toBeUndefined()
      }),
    )
  })
})
