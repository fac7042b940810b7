/**
 * Runs before each test file that shares its process with other files. It undoes the file's stubs afterwards, and fails the
 * file if it has changed state that the next file would inherit.
 */
import { afterAll, expect, vi } from 'vitest'
import { CHECKERS, OWN_MODELS } from '../../checkers/index.ts'
import { ignoreSignals } from '../../harness/cli/terminal/interruptible.ts'
import { WORKLOADS } from '../../harness/workloads/index.ts'
import { FAULT_FAMILIES } from '../../nemesis/index.ts'
import { SYSTEMS } from '../../systems/index.ts'
import { SCENARIOS } from '../../systems/scenarios.ts'

const ADVICE =
  'This file changes its process for good. Undo the change, or add the file to OWN_PROCESS in test/support/unit-projects.ts'
const REGISTRIES = [CHECKERS, OWN_MODELS, SCENARIOS, WORKLOADS, FAULT_FAMILIES, SYSTEMS]
const environment = { ...process.env }

function sharedState(): object {
  return {
    registrySizes: REGISTRIES.map(({ length }) => length),
    // This lists only the names of changed environment variables, so that a failing test prints no secret value.
    changedVariables: Object.keys({ ...environment, ...process.env }).filter(
      (name) => process.env[name] !== environment[name],
    ),
    folder: process.cwd(),
  }
}

const before = sharedState()

afterAll(() => {
  vi.useRealTimers()
  vi.unstubAllEnvs()
  vi.unstubAllGlobals()
  ignoreSignals()
  expect(sharedState(), ADVICE).toEqual(before)
})
