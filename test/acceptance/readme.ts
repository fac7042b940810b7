/**
 * Types the README's commands in an empty folder, after installing the current commit from a tarball or from a git URL.
 * The cases need npm's registry, and the one on containers also needs an engine.
 */
import { spawnSync } from 'node:child_process'
import { appendFileSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, dirname, join } from 'node:path'
import { pages } from '../support/markdown.ts'
import { readmeSteps } from '../support/readme.ts'
import { currentCommit, ROOT } from './support/ordeal.ts'

/** The path and the URL are placeholders for the reader's own copy. */
const withOwnCopy = (line) =>
  line.replace('/path/to/ordeal', ROOT).replace(/git\+https:\S+/, `git+file://${ROOT}#${currentCommit()}`)

/** A reader has none of the clone's programs and npm variables. With `yes` off, npx installs nothing. */
function readersEnvironment() {
  const inherited = Object.entries(process.env).filter(([name]) => !/^(npm_|INIT_CWD$)/.test(name))
  const folders = (process.env.PATH ?? '').split(delimiter).filter((folder) => !folder.includes('node_modules'))
  const PATH = [dirname(process.execPath), ...folders].join(delimiter)
  return { ...Object.fromEntries(inherited), PATH, NO_COLOR: '1', npm_config_yes: 'false' }
}

/** Types the steps in the folder, and prints each with its outcome. The file `log` gets their whole output. */
function type(steps, folder, log) {
  return steps.map(({ line, exit }) => {
    console.error(`$ ${line}`)
    const began = performance.now()
    const typed = withOwnCopy(line)
    const options = { cwd: folder, env: readersEnvironment(), encoding: 'utf8', maxBuffer: 1 << 26 }
    const { status, stdout, stderr } = spawnSync('sh', ['-c', typed], options)
    const seconds = Math.round((performance.now() - began) / 1_000)
    appendFileSync(log, `$ ${typed}\n${stderr}${stdout}\n`)
    console.error(`  exit ${status}${status === exit ? '' : `, but ${exit} was expected`}, ${seconds} s`)
    return { line, seconds, ...(status !== exit && { failed: { status, output: (stderr + stdout).slice(-400) } }) }
  })
}

const stepsThatNeed = (...kinds) => readmeSteps().filter(({ needs }) => kinds.includes(needs))

/** The README teaches the tarball, and the reference has the command for a git URL. */
function installSteps(way) {
  if (way === 'tarball') return stepsThatNeed('project', 'tarball')
  const { text } = pages().find(({ path }) => path === 'docs/reference/engines.md')
  const [line] = /npm install [^`\n]*git\+https:[^`\s]+/.exec(text)
  return [...stepsThatNeed('project'), { line, exit: 0 }]
}

/** The cases of one process share one project for each way to install, because an install takes minutes. */
const projects = new Map()

function installed(way, log) {
  if (!projects.has(way)) {
    const parent = mkdtempSync(join(tmpdir(), 'ordeal-readme-'))
    process.once('exit', () => rmSync(parent, { recursive: true, force: true }))
    const folder = join(parent, 'app')
    mkdirSync(folder)
    projects.set(way, { folder, install: type(installSteps(way), folder, log) })
  }
  return projects.get(way)
}

function outcomeOf(install, steps) {
  const failed = [...install, ...steps].filter((step) => step.failed !== undefined)
  const secondsOf = (some) => some.reduce((sum, { seconds }) => sum + seconds, 0)
  const figures = { commands: steps.length, failed, installSeconds: secondsOf(install), seconds: secondsOf(steps) }
  return { figures, met: steps.length > 0 && failed.length === 0 }
}

function withoutContainers(way) {
  return (out) => {
    const log = join(out, 'output.txt')
    const { folder, install } = installed(way, log)
    return outcomeOf(install, type(stepsThatNeed('nothing'), folder, log))
  }
}

function guarantees(out) {
  const log = join(out, 'output.txt')
  const { folder, install } = installed('tarball', log)
  return outcomeOf(install, type(stepsThatNeed('guarantees'), folder, log))
}

export const CASES = {
  'readme-tarball': withoutContainers('tarball'),
  'readme-git': withoutContainers('git'),
  'readme-guarantees': guarantees,
}
