/** Reads from the user's project what its CI needs: where the repository is, which provider it uses, and how ordeal is installed. */
import { spawnSync } from 'node:child_process'
import { existsSync, readFileSync, statSync } from 'node:fs'
import { isAbsolute, join, relative, resolve } from 'node:path'
import { unlessThrown } from '../../../core/unless-thrown.ts'
import { pathInPackage } from '../../../execute/package-paths.ts'
import type { PackageManager } from './package-manager.ts'

export type CiProvider = 'github' | 'gitlab'

export type Repository = {
  /** The path from the working folder to the top of the repository. It is empty or ends with a slash. */
  readonly top: string
  /** The path from the top of the repository to the working folder. It is empty or ends with a slash. */
  readonly folder: string
}

/** Returns what git prints. That is nothing outside a repository, and on a machine without git. */
function git(...args: readonly string[]): string {
  const { status, stdout } = spawnSync('git', args, { encoding: 'utf8' })
  return status === 0 ? stdout.trim() : ''
}

/** Outside a repository, the working folder counts as the top of a future one. */
export function findRepository(): Repository {
  return { top: git('rev-parse', '--show-cdup'), folder: git('rev-parse', '--show-prefix') }
}

/** Returns the CI provider that the repository has files for. If it has files for neither or both, its remote's host decides. */
export function ciProviderOf({ top }: Repository): CiProvider | undefined {
  const hasGitlab = existsSync(`${top}.gitlab-ci.yml`)
  if (hasGitlab !== existsSync(`${top}.github/workflows`)) return hasGitlab ? 'gitlab' : 'github'
  const remote = git('remote', 'get-url', 'origin') || git('remote', 'get-url', git('remote').split('\n')[0] ?? '')
  const [, host = ''] = /^(?:\w+:\/\/)?(?:[^@/]*@)?([^:/]*)/.exec(remote) ?? []
  return (['gitlab', 'github'] as const).find((provider) => host.includes(provider))
}

/** Returns why the package manager would not install ordeal on a hosted runner, and what to do, or undefined if nothing speaks against it. */
export function installProblem({ top }: Repository, { name, locks }: PackageManager): string | undefined {
  // In a workspace, the dependency and the lock file may be at the top.
  const folders = ['.', top || '.']
  const [found] = folders.flatMap((folder) => {
    const { ordeal: source } = dependenciesIn(folder)
    return typeof source === 'string' ? [{ folder, source }] : []
  })
  const remedy = `Install it from a tarball that you commit, or from a git URL: see ${pathInPackage('README.md')}.`
  if (found === undefined) return `no package.json here depends on ordeal, so CI cannot install it.\n  ${remedy}`
  const { folder, source } = found
  const [, path] = /^(?:file:|link:|(?=[./]|~\/))(.*)/.exec(source) ?? []
  const local = path === undefined ? undefined : relative('.', resolve(folder, path))
  const isOutside = local !== undefined && relative(top, local).startsWith('..')
  if (source.startsWith('git+file:') || isOutside || isAbsolute(path ?? '') || path?.startsWith('~/'))
    return `package.json takes ordeal from ${source}, which a hosted runner cannot reach.\n  ${remedy}`
  if (local && statSync(local, { throwIfNoEntry: false })?.isFile() !== true)
    return `package.json takes ordeal from ${source}, which is no tarball, so a hosted runner may lack it or its build.\n  ${remedy}`
  if (local && git('check-ignore', '--', local) !== '')
    return `git ignores ${local}, so CI cannot install ordeal.\n  Add it with: git add --force ${local}`
  if (!folders.some((each) => locks.some((lock) => existsSync(join(each, lock)))))
    return `there is no ${locks[0]}, which the CI file needs.\n  Run \`${name} install\`, or put your own package manager into that file.`
  return undefined
}

type Manifest = { readonly [field in 'dependencies' | 'devDependencies']?: object } & {
  readonly packageManager?: unknown
}

export function manifestIn(folder: string): Manifest {
  // npm cannot install anything from a missing or malformed package.json either.
  return unlessThrown(() => JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) ?? {}, {})
}

export function dependenciesIn(folder: string): { readonly [name: string]: unknown } {
  const { dependencies, devDependencies } = manifestIn(folder)
  return { ...dependencies, ...devDependencies }
}
