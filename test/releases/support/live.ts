/**
 * Runs the programs in `live/`, which use `--app`, `cluster().app()` and `httpClient` without an engine. Each prints what
 * it found as JSON, and writes its runs to `runs/NAME/`.
 */
import { execFile } from 'node:child_process'
import { existsSync, mkdirSync, realpathSync, symlinkSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { promisify } from 'node:util'
import { type Files, PINNED, pinned, readFiles, writeFiles } from './pins.ts'

export const liveProgramsIn = (programs: Files): string[] =>
  Object.keys(programs).filter((path) => dirname(path) === 'live' && path.endsWith('.ts'))

/** Makes `folder` a project that has the programs, and the checkout at `root` as its package `ordeal`. */
export function writeProject(folder: string, root: string, programs: Files): void {
  writeFiles(folder, { ...programs, 'package.json': '{ "type": "module" }' })
  mkdirSync(join(folder, 'node_modules'))
  symlinkSync(root, join(folder, 'node_modules/ordeal'))
}

/** Runs one program of the project, and returns what it printed and the files of each of its runs. */
export async function runLive(project: string, program: string) {
  const args = ['--conditions=ordeal-source', program]
  const { stdout } = await promisify(execFile)(process.execPath, args, { cwd: project })
  const printed = JSON.parse(stdout)
  const folderOf = (name) => join(project, 'runs', name, 'latest')
  const names = Object.keys(printed).filter((name) => existsSync(folderOf(name)))
  return { printed, runs: Object.fromEntries(names.map((name) => [name, readFiles(realpathSync(folderOf(name)))])) }
}

/** Returns what the release's live programs printed and stored. Releases before 0.6.0 have none. */
export function liveOf(release: string) {
  return existsSync(join(PINNED, release, 'live.json')) ? pinned(release, 'live') : []
}
