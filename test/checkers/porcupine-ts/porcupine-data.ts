/**
 * Reads Porcupine's own test data from Go's module cache. The data states no licence, so none of it is in this
 * repository. The `go` command downloads it if necessary.
 */
import { spawnSync } from 'node:child_process'
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { homedir, tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Prerequisite } from '../../support/prerequisites.ts'

const MODULE = 'github.com/anishathalye/porcupine@v1.3.1'
const DOWNLOAD_MS = 120_000

const FOLDER = join(
  process.env['GOMODCACHE'] ?? join(process.env['GOPATH'] ?? join(homedir(), 'go'), 'pkg/mod'),
  MODULE,
)

export const PORCUPINE_DATA: Prerequisite = download()

function download(): Prerequisite {
  if (existsSync(join(FOLDER, 'test_data'))) return undefined
  // The command runs in a folder without a go.mod, whose requirements it would otherwise have to follow.
  const options = {
    cwd: tmpdir(),
    encoding: 'utf8',
    timeout: DOWNLOAD_MS,
    env: { ...process.env, GOFLAGS: '' },
  } as const
  const { error, stderr } = spawnSync('go', ['mod', 'download', MODULE], options)
  if (existsSync(join(FOLDER, 'test_data'))) return undefined
  return `the data of Porcupine is missing: go mod download ${MODULE}: ${error?.message ?? stderr}`
}

/** Returns the name and text of every file in one folder of the test data. */
export function porcupineFiles(folder: 'jepsen' | 'kv'): readonly { readonly name: string; readonly text: string }[] {
  const path = join(FOLDER, 'test_data', folder)
  return readdirSync(path)
    .sort()
    .map((name) => ({ name, text: readFileSync(join(path, name), 'utf8') }))
}

/** Maps the number of each etcd log to true if Porcupine's tests say that it is linearizable. */
export function etcdVerdicts(): ReadonlyMap<number, boolean> {
  const tests = readFileSync(join(FOLDER, 'porcupine_test.go'), 'utf8')
  const found = tests.matchAll(/checkJepsen\(t, (\d+), (true|false)\)/g)
  return new Map([...found].map(([, number, legal]) => [Number(number), legal === 'true']))
}
