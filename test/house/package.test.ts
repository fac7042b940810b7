import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { hasImages } from '../../harness/contracts/system.ts'
import { LINKS_IMAGE } from '../../harness/runtime/docker/images/links-image.ts'
import { DEBIAN_BASE } from '../../systems/debian-base.ts'
import { SYSTEMS } from '../../systems/index.ts'
import { ROOT } from '../support/source-files.ts'

/** Returns the paths that `npm pack` would put into the package, without building it. */
function packed(): readonly string[] {
  const json = execFileSync('npm', ['pack', '--dry-run', '--json', '--ignore-scripts'], { cwd: ROOT, encoding: 'utf8' })
  const parsed: unknown = JSON.parse(json)
  const [entry] = (Array.isArray(parsed) ? parsed : Object.values(parsed as object)) as { files: { path: string }[] }[]
  return entry?.files.map(({ path }) => path) ?? []
}

describe('the npm package', () => {
  it('contains the files that are read at run time: the launcher, every image’s build folder and etcd.proto', () => {
    const paths = packed()
    const recipes = SYSTEMS.flatMap((system) =>
      hasImages(system) ? system.versions.map((version) => system.image(version)) : [],
    )
    const needed = [
      'harness/cli/ordeal.js',
      'systems/etcd/etcd.proto',
      ...[...recipes, DEBIAN_BASE, LINKS_IMAGE].map(({ directory }) => `${directory}/`),
    ]
    expect(needed.filter((path) => !paths.some((each) => each.startsWith(path)))).toEqual([])
  })

  it('bundles porcupine-ts and isolation-ts, so that it installs from one tarball or a git URL', () => {
    expect(packed()).toEqual(
      expect.arrayContaining([
        'node_modules/porcupine-ts/bin/porcupine-ts.js',
        'node_modules/isolation-ts/package.json',
      ]),
    )
  })

  it('also lists every optional client library in devDependencies, so that npm on an old Node installs it in a clone', () => {
    const { devDependencies, optionalDependencies } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'))
    expect(devDependencies).toMatchObject(optionalDependencies)
  })

  it('contains no tests, stored runs, docs, scripts or TypeScript sources of the harness', () => {
    expect(
      packed().filter((path) => /^(test|runs|docs|scripts)\//.test(path) || /^harness\/.*\.ts$/.test(path)),
    ).toEqual([])
  })
})
