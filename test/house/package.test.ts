import { execFileSync } from 'node:child_process'
import { globSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { hasImages } from '../../harness/contracts/system.ts'
import { LINKS_IMAGE } from '../../harness/runtime/docker/images/links-image.ts'
import { DEBIAN_BASE } from '../../systems/debian-base.ts'
import { SYSTEMS } from '../../systems/index.ts'
import { links, pages } from '../support/markdown.ts'
import { GIT_CLONE, needs } from '../support/prerequisites.ts'
import { ROOT, sourceFiles } from '../support/source-files.ts'

/** Returns the paths that `npm pack` would put into the package, without building it. */
function packed(): readonly string[] {
  const json = execFileSync('npm', ['pack', '--dry-run', '--json', '--ignore-scripts'], { cwd: ROOT, encoding: 'utf8' })
  const parsed: unknown = JSON.parse(json)
  const [entry] = (Array.isArray(parsed) ? parsed : Object.values(parsed as object)) as { files: { path: string }[] }[]
  return entry?.files.map(({ path }) => path) ?? []
}

const PACKED = packed()

describe('the npm package', () => {
  it('contains the files that are read at run time: the launcher, every image’s build folder and etcd.proto', () => {
    const recipes = SYSTEMS.flatMap((system) =>
      hasImages(system) ? system.versions.map((version) => system.image(version)) : [],
    )
    const needed = [
      'harness/cli/ordeal.js',
      'systems/etcd/etcd.proto',
      ...[...recipes, DEBIAN_BASE, LINKS_IMAGE].map(({ directory }) => `${directory}/`),
    ]
    expect(needed.filter((path) => !PACKED.some((each) => each.startsWith(path)))).toEqual([])
  })

  it('bundles porcupine-ts and isolation-ts, so that it installs from one tarball or a git URL', () => {
    expect(PACKED).toEqual(
      expect.arrayContaining([
        'node_modules/porcupine-ts/bin/porcupine-ts.js',
        'node_modules/isolation-ts/package.json',
      ]),
    )
  })

  it('also lists every optional client library in devDependencies, so that a clone always has it', () => {
    const { devDependencies, optionalDependencies } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'))
    expect(devDependencies).toMatchObject(optionalDependencies)
  })

  it('has no optional client library that npm on Node 20 would leave out', () => {
    const { packages } = JSON.parse(readFileSync(join(ROOT, 'package-lock.json'), 'utf8'))
    const needsMore = (name) => /^>= ?2[1-9]/.test(packages[`node_modules/${name}`].engines?.node ?? '')
    expect(Object.keys(packages[''].optionalDependencies).filter(needsMore)).toEqual([])
  })

  it('contains every page and example that the source or a template names', () => {
    const texts = [
      ...sourceFiles(['harness', 'systems', 'nemesis', 'checkers', 'reports']).map(({ text }) => text),
      ...globSync(join(ROOT, 'harness/templates/*')).map((path) => readFileSync(path, 'utf8')),
    ]
    const named = texts.flatMap((text) => text.match(/(?<![\w./])docs\/\w+\/[\w/-]+\.\w+/g) ?? [])
    expect(named).toEqual(expect.arrayContaining(['docs/guide/suites.md', 'docs/examples/ci/github.yml']))
    expect(named.filter((path) => !PACKED.includes(path))).toEqual([])
  })

  it('contains the whole text of the manual, and every file of the examples', needs(GIT_CLONE), () => {
    const tracked = execFileSync('git', ['ls-files', 'docs/*.md', 'docs/examples'], { cwd: ROOT, encoding: 'utf8' })
    const paths = tracked.trim().split('\n')
    const forContributors = ['docs/internals/architecture.md', 'docs/internals/tour.md']
    expect(paths.filter((path) => !PACKED.includes(path))).toEqual(forContributors)
  })

  it('contains everything that its pages link to', () => {
    const isPacked = (target) => PACKED.some((path) => path === target || path.startsWith(join(target, '/')))
    const targets = pages()
      .filter(({ path }) => PACKED.includes(path))
      .flatMap((page) => links(page).map((to) => [page.path, to.replace(/#.*/, '')]))
      .filter(([, to]) => to !== '' && !to.includes(':'))
    expect(targets.length).toBeGreaterThan(100)
    expect(targets.filter(([from, to]) => !isPacked(join(dirname(from), to)))).toEqual([])
  })

  it('contains no tests, stored runs, stored measurements, scripts or TypeScript sources of the harness', () => {
    const unwanted = /^(test|runs|scripts)\/|^docs\/.*\.jsonl$|^harness\/.*\.ts$/
    expect(PACKED.filter((path) => unwanted.test(path))).toEqual([])
  })
})
