import { expect, it } from 'vitest'
import { imageTag } from '../../harness/runtime/docker/images/image-tag.ts'
import { whyPackagedEtcd } from '../../scripts/start/choose-versions.ts'
import { DEBIAN_BASE } from '../../systems/debian-base.ts'
import { image, vendorImage, versions } from '../../systems/etcd/images.ts'
import { ImageEngine } from '../support/image-engine.ts'

it.each([
  ['a registry has the default', (engine) => engine.registry.set(vendorImage(versions[0]), 'etcd'), false],
  ['the engine has the default', (engine) => engine.add(imageTag(image(versions[0]))), false],
  ['the default would have to be compiled', () => {}, true],
])("npm start builds Debian's etcd only if it must: %s", async (_, arrange, isPackaged) => {
  const engine = await ImageEngine.start()
  engine.add(imageTag(DEBIAN_BASE))
  arrange(engine)
  expect(await whyPackagedEtcd({})).toEqual(isPackaged ? expect.stringContaining('not found') : undefined)
  expect(engine.builds.map(({ tag }) => tag)).toEqual(isPackaged ? [imageTag(image('3.5.16'))] : [])
})
