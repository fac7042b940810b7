import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join, relative } from 'node:path'
import { afterEach, beforeEach, expect, it, onTestFinished } from 'vitest'
import type { ImageRecipe } from '../../../harness/contracts/container-system.ts'
import { connectEngine } from '../../../harness/runtime/docker/engine/engine.ts'
import { buildImage } from '../../../harness/runtime/docker/images/build-image.ts'
import { imageTag } from '../../../harness/runtime/docker/images/image-tag.ts'
import { imageExists, imageId } from '../../../harness/runtime/docker/images/images.ts'
import { type Renewed, renewImages } from '../../../harness/runtime/docker/images/renew-images.ts'
import { packageRoot } from '../../../harness/runtime/host/package-root.ts'
import { describeWithEngine } from '../engine-gate.ts'

describeWithEngine('building an image', () => {
  let folder: string
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'ordeal-recipe-'))
  })
  afterEach(() => rmSync(folder, { recursive: true }))

  /** Writes an image recipe whose version is unique to this process, so that no earlier build is reused. */
  function recipe(
    name: string,
    files: { readonly [file: string]: string },
    more: Partial<ImageRecipe> = {},
  ): ImageRecipe {
    for (const [file, text] of Object.entries(files)) {
      mkdirSync(dirname(join(folder, name, file)), { recursive: true })
      writeFileSync(join(folder, name, file), text)
    }
    const directory = relative(packageRoot(), join(folder, name))
    return { name: `test-${name}`, version: `${process.pid}`, directory, ...more }
  }

  async function build(wanted: ImageRecipe, onProgress: (text: string) => void = () => {}): Promise<string> {
    const { docker } = await connectEngine()
    const tag = await buildImage(docker, wanted, { onProgress })
    onTestFinished(() => docker.getImage(tag).remove())
    return tag
  }

  it('builds the base image first, includes the prepare script’s files, and is skipped the second time', async () => {
    const { docker } = await connectEngine()
    const base = recipe('base', { Dockerfile: 'FROM scratch\nLABEL of=base\n' })
    const derived = recipe(
      'derived',
      {
        Dockerfile: 'ARG BASE\nFROM ${BASE}\nARG VERSION\nLABEL version=${VERSION}\nCOPY made /made\n',
        prepare: 'echo preparing; echo "$1" > "$2/made"',
      },
      { base, prepare: { script: 'prepare', tools: ['sh'] } },
    )
    await build(base)
    const lines: string[] = []
    const tag = await build(derived, (line) => lines.push(line))
    expect(lines.slice(0, 2)).toEqual([`building ${tag}`, 'preparing'])
    const { Config } = await docker.getImage(tag).inspect()
    expect(Config.Labels).toMatchObject({ of: 'base', version: derived.version })
    const repeated: string[] = []
    expect(await buildImage(docker, derived, { onProgress: (line) => repeated.push(line) })).toBe(tag)
    expect(repeated).toEqual([])
    expect(await imageExists(docker, tag)).toBe(true)
    expect(await imageExists(docker, `${tag}0`)).toBe(false)
  })

  it.each([
    ['a step of the Dockerfile fails', 'FROM scratch\nCOPY nowhere /\n', 'IMAGE_BUILD_FAILED', /nowhere/],
    ['the engine refuses the Dockerfile', 'FRUM scratch\n', 'IMAGE_BUILD_FAILED', /FRUM|no FROM/i],
  ])('reports Docker’s error message when %s', async (_, Dockerfile, code, message) => {
    await expect(build(recipe('bad', { Dockerfile }))).rejects.toMatchObject({
      code,
      message: expect.stringMatching(message),
    })
  })

  it('reports the output of a prepare script that fails', async () => {
    const prepare = { script: 'prepare', tools: [] }
    const bad = recipe(
      'bad',
      { Dockerfile: 'FROM scratch\n', prepare: 'echo no such version >&2; exit 3' },
      { prepare },
    )
    await expect(build(bad)).rejects.toMatchObject({
      code: 'IMAGE_PREPARE_FAILED',
      message: expect.stringContaining('no such version'),
    })
  })

  it('reports a missing tool before it runs anything', async () => {
    const prepare = { script: 'prepare', tools: ['no-such-tool'] }
    const bad = recipe('bad', { Dockerfile: 'FROM scratch\n', prepare: 'exit 3' }, { prepare })
    await expect(build(bad)).rejects.toMatchObject({ code: 'TOOL_MISSING' })
  })

  it('is repeated to update packages, and replaces the old image only if the new build succeeds', async () => {
    const { docker } = await connectEngine()
    const packages = join(folder, 'newest')
    const prepare = { script: 'prepare', tools: [] }
    const base = recipe('old', { Dockerfile: 'FROM scratch\nLABEL of=base\n' })
    const Dockerfile = 'ARG BASE\nFROM ${BASE}\nCOPY packages.txt /usr/share/ordeal/packages.txt\n'
    const wanted = recipe('renewed', { Dockerfile, prepare: `cp ${packages} "$2/packages.txt"` }, { base, prepare })
    writeFileSync(packages, 'lib 1.0\ntool 3\n')
    await build(base)
    const tag = await build(wanted)
    const [oldBase, old] = [await imageId(docker, imageTag(base)), await imageId(docker, tag)]

    const renewed: Renewed[] = []
    const renew = () => renewImages(docker, [wanted], { onRenewed: (one) => renewed.push(one) })
    writeFileSync(packages, 'lib 1.1\ntool 3\n')
    await renew()
    expect(renewed).toEqual([{ tag, changes: ['lib 1.0 -> 1.1'] }])
    const newer = await imageId(docker, tag)
    expect(newer).not.toBe(old)
    for (const id of [old, oldBase]) expect(await imageId(docker, id ?? '')).toBeUndefined()

    rmSync(packages)
    await expect(renew()).rejects.toMatchObject({ code: 'IMAGE_PREPARE_FAILED' })
    expect(await imageId(docker, tag)).toBe(newer)
  })
})
