/** `ordeal init` writes a small suite, a plan, and CI files that run them for pull requests and explore at night. It overwrites nothing. */

import { existsSync, readFileSync } from 'node:fs'
import { systemNamed } from '../../../systems/lookup.ts'
import { harmlessCrashes, type KnownBug } from '../../contracts/known-bug.ts'
import { UsageError } from '../../core/errors.ts'
import { quoted } from '../../core/replay-command.ts'
import { withPagePaths } from '../../execute/package-paths.ts'
import { ordealCommand, pasteable } from '../../execute/pasteable.ts'
import { isPluginPath } from '../../plugins/import-plugin.ts'
import { survivesRestart } from '../../scenario/default-faults.ts'
import { scenarioFromOptions } from '../../scenario/scenario-options.ts'
import { EXIT } from '../exit-codes.ts'
import { print, printMessage } from '../terminal/output.ts'
import { ciFiles, GITLAB_JOBS, GITLAB_PIPELINE } from './init/ci-files.ts'
import { type FoundSystem, findSubject } from './init/find-subject.ts'
import { initTest } from './init/own-test.ts'
import { findPackageManager, NPM } from './init/package-manager.ts'
import { type CiProvider, ciProviderOf, findRepository, installProblem } from './init/repository.ts'
import { templateAt, writeIfNew } from './templates.ts'

export type InitOptions = { readonly system?: string; readonly ci?: CiProvider; readonly test?: string }

type Facts = {
  readonly hasLeader: boolean
  readonly isCluster: boolean
  readonly needsEngine: boolean
  /** This is undefined for a user's own system. */
  readonly keepsData: boolean | undefined
  readonly seconds: number
  readonly knownBugs?: readonly KnownBug[] | undefined
}

const SUITE = 'suite.yaml'
const EXPLORATION = 'explore.yaml'
const SIMULATED = '# This system is a simulation inside ordeal, so the suite does not test your project yet.'
const RUN_S = 20
/** The seconds that the generated suite's runs need before and after a fault that outlasts the system's lease, in total. */
const AROUND_FAULT_S = 8

export function init({ system: chosen, ci, test }: InitOptions): number {
  const repository = findRepository()
  const manager = findPackageManager(repository)
  if (test !== undefined) return initTest(test, manager)
  const subject = findSubject(chosen)
  const { system, compose, notes } = subject
  const { hasLeader, isCluster, needsEngine, keepsData, seconds, knownBugs = [] } = factsOf(subject)
  const isNew = !existsSync(SUITE)
  const provider = ci ?? ciProviderOf(repository)
  const fill = (text: string): string =>
    text
      .replace('npx', (npx) => (manager === NPM ? npx : manager.exec))
      .replaceAll('TARGET', hasLeader ? 'leader' : 'one')
      .replace('TIME', `${seconds}s`)
      .replace('--system SYSTEM', (words) => (compose ? `${words} --compose ${compose.file}` : words))
      .replace('system: SYSTEM', (line) => (compose ? `${line}\ncompose: ${compose.file}` : line))
      .replace('system: SYSTEM', (line) => (needsEngine ? line : `${SIMULATED}\n${line}`))
      .replace('SYSTEM', () => quoted(system))
      .replace(/^# known: .*\n/m, (example) => knownCrashes(knownBugs) || example)
      .replace('    - partition\n', (line) => (isCluster ? line : '    - pause\n'))
      .replace(/ {4}# A node that forgets.*\n.*\n/, (lines) => restartCell(lines, keepsData))
  const files = {
    [SUITE]: templateAt('harness/templates/init.suite.yaml.txt', fill),
    'plan.yaml': templateAt('harness/templates/init.plan.yaml.txt', fill),
    ...(needsEngine && { [EXPLORATION]: templateAt('harness/templates/init.explore.yaml.txt', fill) }),
    ...ciFiles(provider ?? 'github', repository, manager, needsEngine),
  }
  for (const [file, text] of Object.entries(files))
    print(writeIfNew(file, text) ? `wrote ${file}\n` : `kept  ${file}, which was there already\n`)
  if (isNew && notes.length > 0) print(`\n${pasteable(withPagePaths(notes.join('\n')))}\n`)
  if (needsEngine) print(`\nThe nightly job runs ${EXPLORATION}, which looks for bugs for an hour.\n`)
  if (provider === undefined) print('\nThe CI file is for GitHub. For GitLab, add --ci gitlab.\n')
  if (provider === 'gitlab') adviseInclude(`${repository.top}${GITLAB_PIPELINE}`)
  const problem = installProblem(repository, manager)
  if (problem !== undefined) printMessage(`\nwarning: ${problem}`)
  print(
    `\nNext, run the suite. Its results go to runs/, which belongs in .gitignore.\n  ${ordealCommand()} suite ${SUITE}\n`,
  )
  return EXIT.valid
}

/**
 * A user's own system is not loaded, because it may not work yet. It is assumed to need Docker in CI and to have no leader. A
 * leaderless system gets only the faults that suit any system, as it may be a single node that no partition can cut off.
 */
function factsOf({ system: name, compose }: FoundSystem): Facts {
  if (!isPluginPath(name)) {
    const system = systemNamed(name)
    const seconds = Math.max(RUN_S, Math.ceil((system.election?.({}).faultMs ?? 0) / 1_000) + AROUND_FAULT_S)
    return {
      // The user's servers may not report their leader, as RabbitMQ does not without its management plugin.
      hasLeader: compose === undefined && 'leader' in system,
      isCluster: compose === undefined ? 'leader' in system : compose.servers > 1,
      needsEngine: system.runtime !== 'sim',
      keepsData: survivesRestart(system, scenarioFromOptions({ system: name, nemesis: 'none' }, 0)),
      seconds,
      knownBugs: system.knownBugs,
    }
  }
  if (existsSync(name))
    return { hasLeader: false, isCluster: false, needsEngine: true, keepsData: undefined, seconds: RUN_S }
  throw new UsageError('BAD_OPTION', `--system: there is no file ${name}`, {
    hint: '`ordeal new system NAME` writes one to start from.',
  })
}

/** The user may test any release, so the crashes of all releases are listed. */
function knownCrashes(bugs: readonly KnownBug[]): string {
  const lines = Object.entries(harmlessCrashes(bugs)).map(([name, what]) => `  ${name}: ${JSON.stringify(what)}\n`)
  return lines.length === 0 ? '' : `known:\n${lines.join('')}`
}

/** Only the user knows whether a system of their own keeps its data, so its cell is a comment. */
function restartCell(lines: string, keepsData: boolean | undefined): string {
  if (keepsData === undefined) return lines.replace('- kill', '# - kill')
  return keepsData ? lines : ''
}

function adviseInclude(pipeline: string): void {
  if (existsSync(pipeline) && readFileSync(pipeline, 'utf8').includes(GITLAB_JOBS)) return
  print(`\nTo run the jobs, add this to ${pipeline}. If that file lists \`stages\`, one of them must be \`test\`.\n`)
  print(`  include:\n    - local: ${GITLAB_JOBS}\n`)
}
