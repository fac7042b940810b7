/**
 * Makes vitest's projects for the tests that need no engine. Starting a process and loading the sources takes longer than
 * most test files do, so files share their process unless they need one of their own.
 */
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { ViteUserConfig } from 'vitest/config'
import {
  CONTAINER_TESTS,
  FROM_SOURCE,
  HOUSE_TESTS,
  MAX_WORKERS,
  NO_IMAGES,
  NODE_LOADER,
  REAL_IMAGES,
  REAL_RUNS,
} from './vitest-settings.ts'

const ROOT = join(import.meta.dirname, '../..')
const NOT_UNIT = [CONTAINER_TESTS, HOUSE_TESTS, REAL_IMAGES, REAL_RUNS]

/** These files get a fresh process. test/support/shared-process.ts fails a file that changes its process and is missing here. */
const OWN_PROCESS = [
  // They register plugins.
  'test/harness/fixture/app-steps.test.ts',
  'test/harness/fixture/apps.slow.test.ts',
  'test/harness/fixture/cluster.slow.test.ts',
  'test/harness/fixture/ready-limit.test.ts',
  'test/harness/cli/init.test.ts',
  'test/harness/suite/exploration/form-draws.test.ts',
  'test/harness/cli/servers.slow.test.ts',
  'test/harness/app/own-exits.slow.test.ts',
  'test/harness/app/points.slow.test.ts',
  'test/harness/app/producer.slow.test.ts',
  'test/harness/app/runs.slow.test.ts',
  'test/harness/app/same-damage.slow.test.ts',
  'test/harness/app/wrapper.slow.test.ts',
  'test/harness/cli/workload-settings.slow.test.ts',
  'test/harness/execute/check-new-client.slow.test.ts',
  'test/harness/execute/try-risks.slow.test.ts',
  'test/harness/plugins/isolation.test.ts',
  'test/harness/plugins/one-name.slow.test.ts',
  'test/harness/plugins/own-clients.slow.test.ts',
  'test/harness/plugins/roles.test.ts',
  'test/harness/run/servers/attempts.test.ts',
  'test/harness/run/servers/whole-runs.test.ts',
  'test/harness/run/closing/entries.test.ts',
  'test/harness/run/closing/leader-turns.slow.test.ts',
  'test/harness/workloads/compacted-log.test.ts',
  'test/harness/scenario/compose-option.slow.test.ts',
  // They depend on which engine the process has used before.
  'test/harness/cli/received-folders.slow.test.ts',
  'test/harness/runtime/docker/engine/engine-context.test.ts',
  'test/harness/runtime/docker/engine/engine.test.ts',
  // They make common words such as 'secret' known as passwords, which the process then hides everywhere.
  'test/harness/core/secrets.test.ts',
  'test/harness/app/secrets.test.ts',
  // It measures the heap after full garbage collections.
  'test/harness/generator/memory.slow.test.ts',
]

/** Files that replace or reload modules need vitest's module runner, and also get a fresh process. */
function mocksModules(path: string): boolean {
  return /\bvi\.(mock|doMock|resetModules)\(/.test(readFileSync(join(ROOT, path), 'utf8'))
}

const common = {
  maxWorkers: MAX_WORKERS,
  env: NO_IMAGES,
  setupFiles: ['./test/support/idle-machine.ts'],
  // test/checkers/support/planted.ts loads its copies of porcupine-ts as vm modules.
  execArgv: ['--experimental-vm-modules', '--disable-warning=ExperimentalWarning'],
}
const native = { ...common, ...NODE_LOADER }

type Files = { readonly include: readonly string[]; readonly exclude?: readonly string[] }

/** The limit only ends a test or a hook that hangs. It leaves room for a machine that is many times slower than usual. */
const TIMEOUT_MS = 180_000

/** Returns three projects, whose names begin with `name`, for the files that match `include` but not `exclude`. */
export function unitProjects(
  name: string,
  { include, exclude = [] }: Files,
  timeoutMs: number = TIMEOUT_MS,
): readonly ViteUserConfig[] {
  const files = globSync(include, { cwd: ROOT, exclude: [...NOT_UNIT, ...exclude] })
  const mocking = files.filter(mocksModules)
  const own = files.filter((path) => OWN_PROCESS.includes(path) && !mocking.includes(path))
  const shared = { include: [...include], exclude: [...NOT_UNIT, ...exclude, ...mocking, ...own] }
  return [
    { ...common, name: `${name} (mocking)`, include: mocking },
    { ...native, name: `${name} (own process)`, include: own },
    {
      ...native,
      ...shared,
      name: `${name} (shared)`,
      isolate: false,
      setupFiles: [...common.setupFiles, './test/support/shared-process.ts'],
    },
  ].map((test) => ({ ...FROM_SOURCE, test: { ...test, testTimeout: timeoutMs, hookTimeout: timeoutMs } }))
}
