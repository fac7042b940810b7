/** `ordeal init` writes a small suite, a plan, and CI files that run them for pull requests and explore at night. It overwrites nothing. */

import { existsSync, readFileSync } from 'node:fs'
import { systemNamed } from '../../../systems/lookup.ts'
import { harmlessCrashes, type KnownBug } from '../../contracts/known-bug.ts'
import { isLocal, type System } from '../../contracts/system.ts'
import { HarnessError, UsageError } from '../../core/errors.ts'
import { quoted } from '../../core/replay-command.ts'
import { unlessThrown } from '../../core/unless-thrown.ts'
import { prepareAttempts } from '../../execute/guarantees/prepare-attempts.ts'
import { withPagePaths } from '../../execute/package-paths.ts'
import { ordealCommand, pasteable } from '../../execute/pasteable.ts'
import { isPluginPath } from '../../plugins/import-plugin.ts'
import { survivesRestart } from '../../scenario/default-faults.ts'
import { loadRunPreparer } from '../../scenario/prepare-run.ts'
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
  /** This is undefined if the user's definition does not load. */
  readonly keepsData: boolean | undefined
  readonly seconds: number
  /** The suite runs the forms of `ordeal guarantees` too. */
  readonly hasGuarantees?: boolean
  readonly knownBugs?: readonly KnownBug[] | undefined
}

const SUITE = 'suite.yaml'
const EXPLORATION = 'explore.yaml'
const SIMULATED = '# This system is a simulation inside ordeal, so the suite does not test your project yet.'
const RUN_S = 20
/** The seconds that the generated suite's runs need before and after a fault that outlasts the system's lease, in total. */
const AROUND_FAULT_S = 8

export async function init({ system: chosen, ci, test }: InitOptions): Promise<number> {
  const repository = findRepository()
  const manager = findPackageManager(repository)
  if (test !== undefined) return initTest(test, manager)
  const subject = findSubject(chosen)
  const { notes } = subject
  const facts = await factsOf(subject)
  const { needsEngine } = facts
  const isNew = !existsSync(SUITE)
  const provider = ci ?? ciProviderOf(repository)
  const fill = (text: string): string =>
    filled(text, subject, facts).replace('npx', (npx) => (manager === NPM ? npx : manager.exec))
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

function filled(text: string, { system, compose }: FoundSystem, facts: Facts): string {
  const { hasLeader, isCluster, needsEngine, keepsData, seconds, hasGuarantees, knownBugs = [] } = facts
  return text
    .replaceAll('TARGET', hasLeader ? 'leader' : 'one')
    .replace('TIME', `${seconds}s`)
    .replace('--system SYSTEM', (words) => (compose ? `${words} --compose ${compose.file}` : words))
    .replace('system: SYSTEM', (line) => (compose ? `${line}\ncompose: ${compose.file}` : line))
    .replace('system: SYSTEM', (line) => (needsEngine ? line : `${SIMULATED}\n${line}`))
    .replace('SYSTEM', () => quoted(system))
    .replace(/^# known: .*\n/m, (example) => knownCrashes(knownBugs) || example)
    .replace('    - partition\n', (line) => (isCluster ? line : '    - pause\n'))
    .replace(/ {4}# A node that forgets.*\n.*\n/, (lines) => restartCell(lines, keepsData))
    .replace(/^include:\n.*/ms, (lines) => (hasGuarantees ? lines : ''))
}

async function factsOf({ system: name, compose }: FoundSystem): Promise<Facts> {
  if (isPluginPath(name)) return factsOfDefinition(name)
  const system = systemNamed(name)
  return {
    // The user's servers may not report their leader, as RabbitMQ does not without its management plugin.
    hasLeader: compose === undefined && 'leader' in system,
    isCluster: compose === undefined ? 'leader' in system : compose.servers > 1,
    needsEngine: system.runtime !== 'sim',
    keepsData: survivesRestart(system, scenarioFromOptions({ system: name, nemesis: 'none' }, 0)),
    seconds: secondsOf(system),
    knownBugs: system.knownBugs,
  }
}

/** A definition may not work yet. It then gets only the faults that suit any system, even a single node. */
async function factsOfDefinition(file: string): Promise<Facts> {
  if (!existsSync(file))
    throw new UsageError('BAD_OPTION', `--system: there is no file ${file}`, {
      hint: '`ordeal new system NAME` writes one to start from.',
    })
  try {
    const preparer = await loadRunPreparer({ system: file })
    const { system } = preparer
    const scenario = preparer.draft()
    const keepsData = isLocal(system) || survivesRestart(system, scenario)
    const isCluster = unlessThrown(() => Boolean(preparer.draftWith({ nemesis: 'partition' })), false)
    const forms = unlessThrown(() => prepareAttempts([], { system: system.name, ownSystems: [system] }, 0), [])
    const hasGuarantees = isCluster && keepsData && forms.length > 0
    const hasLeader = system.leader !== undefined
    return { hasLeader, isCluster, needsEngine: true, keepsData, seconds: secondsOf(system), hasGuarantees }
  } catch (error) {
    if (!(error instanceof HarnessError)) throw error
    printMessage(
      `warning: the suite has no partitions and no guarantees, because ${file} does not work yet: ${error.message}`,
    )
    return { hasLeader: false, isCluster: false, needsEngine: true, keepsData: undefined, seconds: RUN_S }
  }
}

function secondsOf(system: System): number {
  return Math.max(RUN_S, Math.ceil((system.election?.({}).faultMs ?? 0) / 1_000) + AROUND_FAULT_S)
}

/** The user may test any release, so the crashes of all releases are listed. */
function knownCrashes(bugs: readonly KnownBug[]): string {
  const lines = Object.entries(harmlessCrashes(bugs)).map(([name, what]) => `  ${name}: ${JSON.stringify(what)}\n`)
  return lines.length === 0 ? '' : `known:\n${lines.join('')}`
}

/** If it is not known whether the system keeps its data, the cell is a comment. */
function restartCell(lines: string, keepsData: boolean | undefined): string {
  if (keepsData === undefined) return lines.replace('- kill', '# - kill')
  return keepsData ? lines : ''
}

function adviseInclude(pipeline: string): void {
  if (existsSync(pipeline) && readFileSync(pipeline, 'utf8').includes(GITLAB_JOBS)) return
  print(`\nTo run the jobs, add this to ${pipeline}. If that file lists \`stages\`, one of them must be \`test\`.\n`)
  print(`  include:\n    - local: ${GITLAB_JOBS}\n`)
}
