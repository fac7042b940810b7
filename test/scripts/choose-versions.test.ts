import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, vi } from 'vitest'
import { imageTag } from '../../harness/runtime/docker/images/image-tag.ts'
import { whyPackagedEtcd } from '../../scripts/start/choose-versions.ts'
import { buildFirstImages } from '../../scripts/start/first-images.ts'
import { DEBIAN_BASE } from '../../systems/debian-base.ts'
import { image, vendorImage, versions } from '../../systems/etcd/images.ts'
import { ImageEngine } from '../support/image-engine.ts'
import { temporaryFolder } from '../support/ordeal-command.ts'

it.each([
  ['a registry has the default', (engine) => engine.registry.set(vendorImage(versions[0]), 'etcd'), false],
  ['the engine has the default', (engine) => engine.add(imageTag(image(versions[0]))), false],
  ['the default would have to be compiled', () => {}, true],
])("npm start takes Debian's etcd only if it must: %s", async (_, arrange, isPackaged) => {
  const engine = await ImageEngine.start()
  engine.add(imageTag(DEBIAN_BASE))
  arrange(engine)
  expect(await whyPackagedEtcd({})).toEqual(isPackaged ? expect.stringContaining('not found') : undefined)
  expect(engine.builds).toEqual([])
})

it("npm start downloads Kafka beside etcd's build, but does not wait for that download", async () => {
  const engine = await ImageEngine.start()
  engine.add(imageTag(DEBIAN_BASE))
  const bin = temporaryFolder()
  writeFileSync(join(bin, 'mvn'), '#!/bin/sh\ntouch "$0.began"\nexec sleep 600\n', { mode: 0o755 })
  vi.stubEnv('PATH', `${bin}:${process.env.PATH}`)
  const helpers = vi.waitUntil(() => existsSync(join(bin, 'mvn.began')), 20_000)
  await buildFirstImages(helpers, {})
  expect(await helpers).toBe(true)
  expect(engine.builds.map(({ tag }) => tag)).toEqual([imageTag(image('3.5.16'))])
}, 30_000)
