/** Fits the example CI files of the manual to the user's repository. */
import { quoted } from '../../../core/replay-command.ts'
import { templateAt } from '../templates.ts'
import { NPM, type PackageManager } from './package-manager.ts'
import type { CiProvider, Repository } from './repository.ts'

export const GITLAB_PIPELINE = '.gitlab-ci.yml'
/** The jobs have a file of their own, so that an existing pipeline needs only one more line. */
export const GITLAB_JOBS = '.gitlab/ordeal.yml'

/** Returns the text of each CI file by its path. GitHub and GitLab look for these files only from the repository's root. */
export function ciFiles(
  provider: CiProvider,
  { top, folder }: Repository,
  { install, exec }: PackageManager,
  needsEngine: boolean,
): Record<string, string> {
  const managed = (text: string): string => text.replaceAll(NPM.install, install).replaceAll(NPM.exec, exec)
  const workflow = (example: string): string => templateAt(example, (text) => managed(githubIn(folder, text)))
  // Only real clusters have a nightly exploration.
  if (provider === 'github')
    return {
      [`${top}.github/workflows/ordeal.yml`]: workflow('docs/examples/ci/github.yml'),
      ...(needsEngine && {
        [`${top}.github/workflows/ordeal-explore.yml`]: workflow('docs/examples/ci/github-explore.yml'),
      }),
    }
  // GitHub's runners have an engine and compose, whereas GitLab starts an engine as a service, which needs a privileged runner.
  const engine = /^( +#.*\n)* +(services:|DOCKER_\w+:|- apt-get ).*\n/gm
  const jobs = ['docs/examples/ci/gitlab.yml', ...(needsEngine ? ['docs/examples/ci/gitlab-explore.yml'] : [])].map(
    (example) =>
      templateAt(example, (text) => managed(gitlabIn(folder, needsEngine ? text : text.replace(engine, '')))),
  )
  return {
    [`${top}${GITLAB_JOBS}`]: jobs.join('\n'),
    [`${top}${GITLAB_PIPELINE}`]: templateAt('harness/templates/init.gitlab-ci.yml.txt', (text) => text),
  }
}

function githubIn(folder: string, text: string): string {
  if (folder === '') return text
  const defaults = `defaults:\n  run:\n    working-directory: ${JSON.stringify(folder)}\n`
  return withResultsIn(folder, text).replace(/^jobs:/m, (jobs) => `${defaults}${jobs}`)
}

function gitlabIn(folder: string, text: string): string {
  if (folder === '') return text
  const change = `    - ${JSON.stringify(`cd ${quoted(`./${folder}`)}`)}\n`
  return withResultsIn(folder, text).replace(/^ {4}- npm ci$/gm, (install) => `${change}${install}`)
}

/** The paths of artifacts and caches start at the top of the repository, whichever folder the commands run in. */
function withResultsIn(folder: string, text: string): string {
  const paths = /(?<=\b(?:path: |paths: \[|junit: |codequality: ))[\w./-]+/g
  return text.replace(paths, (path) => JSON.stringify(`${folder}${path}`))
}
