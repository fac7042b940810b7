import { describe, expect, it, vi } from 'vitest'
import type { ContainerSystem } from '../../../../../harness/contracts/container-system.ts'
import { getClusterImages, type ImageChoices } from '../../../../../harness/runtime/docker/images/cluster-images.ts'
import { imageTag } from '../../../../../harness/runtime/docker/images/image-tag.ts'
import { LINKS_IMAGE } from '../../../../../harness/runtime/docker/images/links-image.ts'
import { digestOf, ImageEngine, recipeWith } from '../../../../support/image-engine.ts'

const VENDORS = 'vendor.test/kv:v1.0'
const SHARED_LINKS = `mirror.test/library/${imageTag(LINKS_IMAGE)}`
const unbuildable = () => recipeWith('true', { prepare: { script: 'prepare', tools: ['no-such-tool'] } })

/** Starts an engine that has only the helper image, for a system with the versions 1.0 and 2.0. */
async function setUp(variables = {}, recipe = recipeWith(), more: Partial<ContainerSystem> = {}) {
  const engine = await ImageEngine.start(variables)
  engine.add(imageTag(LINKS_IMAGE))
  const system = {
    name: 'kv',
    versions: ['1.0', '2.0'],
    image: (version: string) => ({ ...recipe, version }),
    vendorImage: (version: string) => `vendor.test/kv:v${version}`,
    ...more,
  } as ContainerSystem
  const messages: string[] = []
  const get = (choices: ImageChoices = {}) =>
    getClusterImages(system, choices, { onMessage: (line) => messages.push(line) })
  const work = () => [
    ...engine.pulls.map(({ name }) => `pull ${name}`),
    ...engine.builds.map(({ tag }) => `build ${tag}`),
  ]
  return { engine, get, messages, work, built: imageTag(recipe) }
}

describe('the image of a version', () => {
  it.each([
    ['auto', 'built'],
    ['never', 'built'],
    ['build', 'built'],
    ['pull', 'vendor'],
  ])('is, with %s and both images in the engine, the %s one', async (mode, which) => {
    const { engine, get, work, messages, built } = await setUp({ ORDEAL_GET_IMAGES: mode })
    engine.add(built)
    engine.add(VENDORS)
    expect(await get()).toMatchObject({ image: which === 'built' ? built : VENDORS, isBuildable: which === 'vendor' })
    expect([work(), messages]).toEqual([[], []])
  })

  it('is pulled once, and pinned to the digest of the registry', async () => {
    const { engine, get, work, messages } = await setUp()
    engine.registry.set(VENDORS, 'a')
    await get()
    expect(await get()).toMatchObject({ image: VENDORS, version: '1.0', pins: [`${VENDORS}@${digestOf('a')}`] })
    expect([work(), messages]).toEqual([[`pull ${VENDORS}`], [`pulling ${VENDORS}`]])
  })

  it.each([
    ['has no such tag', undefined, 'manifest unknown'],
    ['breaks off', 'broken', 'unexpected EOF'],
  ])('is built if the registry %s, and the user learns why', async (_, content, why) => {
    const { engine, get, work, messages, built } = await setUp()
    if (content !== undefined) engine.registry.set(VENDORS, content)
    expect((await get()).image).toBe(built)
    expect(work()).toEqual([`pull ${VENDORS}`, `build ${built}`])
    expect(messages.at(-1)).toMatch(new RegExp(`^building the image of kv 1.0 from packages, since .*${why}`))
  })

  it('is built with build, although the engine and the registry have the image of the vendor', async () => {
    const { engine, get, work, built } = await setUp({ ORDEAL_GET_IMAGES: 'build' })
    engine.add(VENDORS)
    engine.registry.set(VENDORS, 'a')
    await get()
    expect(work()).toEqual([`build ${built}`])
  })

  it.each([
    ['never', [], '--get-images auto'],
    ['pull', [`pull ${VENDORS}`], '--get-images build'],
  ])('is not built with %s', async (mode, done, hint) => {
    const { get, work } = await setUp({ ORDEAL_GET_IMAGES: mode })
    await expect(get()).rejects.toMatchObject({ code: 'IMAGE_MISSING', hint: expect.stringContaining(hint) })
    expect(work()).toEqual(done)
  })

  it('comes from the mirror alone, and its pin does not name the mirror', async () => {
    const { engine, get, work } = await setUp({ ORDEAL_REGISTRY_MIRROR: 'mirror.test:5000/all' })
    engine.registry.set('mirror.test:5000/all/kv:v1.0', 'a')
    expect(await get()).toMatchObject({ image: 'mirror.test:5000/all/kv:v1.0', pins: [`${VENDORS}@${digestOf('a')}`] })
    expect(work()).toEqual(['pull mirror.test:5000/all/kv:v1.0'])
  })

  it('may be one that only the vendor has, and a typo is still recognised', async () => {
    const { engine, get } = await setUp()
    engine.registry.set('vendor.test/kv:v3.1', 'a')
    expect(await get({ version: '3.1' })).toMatchObject({ version: '3.1', isBuildable: false })
    await expect(get({ version: '2.9' })).rejects.toMatchObject({
      code: 'UNKNOWN_VERSION',
      exitCode: 2,
      hint: expect.stringContaining("Did you mean '2.0'?"),
    })
  })

  it.each(['never', 'build'])('is unknown with %s if it is neither listed nor in the engine', async (mode) => {
    const { get } = await setUp({ ORDEAL_GET_IMAGES: mode })
    const hint = expect.stringMatching(/Did you mean '2.0'.*forbids pulling/s)
    await expect(get({ version: '2.9' })).rejects.toMatchObject({ code: 'UNKNOWN_VERSION', exitCode: 2, hint })
  })

  it('names the other ways if a tool for its build is missing', async () => {
    const { engine, get } = await setUp({}, unbuildable())
    engine.registry.set(VENDORS, 'error: no such host')
    await expect(get()).rejects.toMatchObject({
      code: 'TOOL_MISSING',
      hint: expect.stringMatching(/Install no-such-tool.*--registry-mirror.*--image/s),
    })
  })

  it('is built for the processor of the engine, also by two callers at once', async () => {
    const { engine, get, built } = await setUp({}, recipeWith('echo "for $ORDEAL_ARCHITECTURE" > "$2/made"'))
    expect(await Promise.all([get(), get()])).toMatchObject([{ image: built }, { image: built }])
    expect(engine.builds[0]?.archive).toContain('for arm64')
  })
})

describe('the other images of a cluster', () => {
  it('are pulled too: that of --image, of a role and of an upgrade', async () => {
    const { engine, get } = await setUp({}, recipeWith(), { roleImages: { worker: 'worker:2' } })
    for (const name of ['mine:1', 'worker:2', 'vendor.test/kv:v2.0']) engine.registry.set(name, name)
    expect(await get({ image: 'mine:1', upgradeTo: '2.0' })).toMatchObject({
      image: 'mine:1',
      roleImages: { worker: 'worker:2' },
      upgrade: { version: '2.0', image: 'vendor.test/kv:v2.0' },
    })
  })

  it('include the helper image, which is built even with pull, on the Debian image of the mirror', async () => {
    const { engine, get, work } = await setUp({ ORDEAL_GET_IMAGES: 'pull', ORDEAL_REGISTRY_MIRROR: 'mirror.test' })
    engine.images.clear()
    engine.add(VENDORS)
    engine.registry.set('mirror.test/library/debian:trixie-slim', 'debian')
    vi.stubEnv('PATH', '')
    await get()
    expect(work()).toEqual([
      `pull ${SHARED_LINKS}`,
      'pull mirror.test/library/debian:trixie-slim',
      `build ${imageTag(LINKS_IMAGE)}`,
    ])
  })

  it.each(['build', 'auto'])('are built with %s on a Debian image that was loaded into the engine', async (mode) => {
    const variables = { ORDEAL_GET_IMAGES: mode, ORDEAL_REGISTRY_MIRROR: 'mirror.test', PATH: '' }
    const { engine, get, work, built } = await setUp(variables)
    engine.images.clear()
    engine.add(built)
    engine.add('debian:trixie-slim')
    await get()
    expect(work()).toEqual([...(mode === 'auto' ? [`pull ${SHARED_LINKS}`] : []), `build ${imageTag(LINKS_IMAGE)}`])
  })

  it.each([
    ['auto', 1, '--registry-mirror'],
    ['build', 0, '--get-images auto'],
  ])('say with %s what to do without a registry and without mmdebstrap', async (mode, pulls, advice) => {
    const { engine, get } = await setUp({ ORDEAL_GET_IMAGES: mode, PATH: '' })
    engine.registry.set('debian:trixie-slim', 'error: no such host')
    // The server's image is missing too, but nothing is spent on it.
    engine.images.clear()
    await expect(get()).rejects.toMatchObject({
      code: 'TOOL_MISSING',
      hint: expect.stringMatching(new RegExp(`Install mmdebstrap.*${advice}`, 's')),
    })
    expect(engine.pulls).toHaveLength(pulls)
  })
})

describe('a registry', () => {
  const MIRROR = { ORDEAL_REGISTRY_MIRROR: 'mirror.test' }

  it.each([VENDORS, 'debian:trixie-slim'])('is quoted if it refuses %s and no build is possible', async (name) => {
    const { engine, get } = await setUp({ PATH: '' }, unbuildable())
    if (name !== VENDORS) engine.images.clear()
    engine.registry.set(name, 'error: toomanyrequests')
    await expect(get()).rejects.toMatchObject({
      code: 'IMAGE_MISSING',
      message: expect.stringContaining('toomanyrequests'),
      hint: expect.stringContaining('docker login'),
    })
  })

  it('is asked for an image that the mirror lacks', async () => {
    const { engine, get, work } = await setUp(MIRROR)
    engine.registry.set(VENDORS, 'a')
    await get()
    expect(work()).toEqual(['pull mirror.test/kv:v1.0', `pull ${VENDORS}`])
  })

  it.each([VENDORS, 'acme/private:1'])(
    'is not asked for %s, which the mirror forbids or which names no host',
    async (image) => {
      const { engine, get } = await setUp(MIRROR)
      engine.registry.set('mirror.test/kv:v1.0', 'error: denied').set(image, 'a')
      await expect(get({ image })).rejects.toMatchObject({ code: 'IMAGE_MISSING' })
    },
  )

  it('saves the build of the helper image if it is the mirror', async () => {
    const { engine, get, work } = await setUp(MIRROR)
    engine.images.clear()
    engine.add(VENDORS)
    engine.registry.set(SHARED_LINKS, 'links')
    await get()
    expect([work(), engine.images.has(imageTag(LINKS_IMAGE))]).toEqual([[`pull ${SHARED_LINKS}`], true])
  })
})

describe('a repeated run', () => {
  const PIN = `${VENDORS}@${digestOf('a')}`

  it('pulls the image of the first run by its digest, although the engine has a build of that version', async () => {
    const { engine, get, built } = await setUp()
    engine.add(built)
    engine.registry.set(`vendor.test/kv@${digestOf('a')}`, 'a')
    expect(await get({ sameImages: [PIN] })).toMatchObject({ image: `vendor.test/kv@${digestOf('a')}`, pins: [PIN] })
  })

  it('uses the same image without a note if nothing has changed', async () => {
    const { engine, get, messages, built } = await setUp()
    engine.add(built)
    const first = await get()
    expect([await get({ sameImages: [...first.pins] }), messages]).toEqual([first, []])
  })

  it('uses the earlier image of a tag that has moved, and says so', async () => {
    const { engine, get, messages } = await setUp()
    const earlier = engine.add('mine:dev', 'with the bug')
    const { pins } = await get({ image: 'mine:dev' })
    engine.add('mine:dev', 'with the fix')
    expect((await get({ image: 'mine:dev', sameImages: [...pins] })).image).toBe(earlier)
    expect(messages).toEqual([expect.stringContaining('mine:dev has changed')])
  })

  it('uses the same version with a note if the image is gone', async () => {
    const { engine, get, messages, built } = await setUp()
    const id = engine.add(built)
    expect(await get({ sameImages: [PIN] })).toMatchObject({ image: built, pins: [`${built}@${id}`] })
    expect(messages).toEqual([expect.stringContaining(`note: the earlier image ${PIN}`)])
  })

  it('does not run the old image under the name of another version', async () => {
    const { engine, get, built } = await setUp()
    engine.add(built)
    const { pins } = await get()
    expect((await get({ version: '2.0', sameImages: [...pins] })).image).toMatch(/^ordeal\/kv:2.0-/)
  })
})
