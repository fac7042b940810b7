/** Tests how a user's system declares the isolation level that it promises. */
import { expect, it } from 'vitest'
import type { Settings } from '../../../harness/contracts/options.ts'
import { parseScenario } from '../../../harness/core/scenario.ts'
import { addParts } from '../../../harness/plugins/add-parts.ts'
import { commandClient } from '../../../harness/plugins/command-system-client.ts'
import { defineSystem } from '../../../harness/plugins/define-system.ts'
import type { SystemDefinition } from '../../../harness/plugins/system-definition.ts'
import { runFacts } from '../../../harness/run/judge/run-facts.ts'
import { scenarioFromOptions } from '../../../harness/scenario/scenario-options.ts'
import { workloadNamed } from '../../../harness/workloads/index.ts'

function scenarioWith(name: string, isolation: unknown, set: readonly string[] = []) {
  const options = { level: { summary: 'a level', values: ['causal', 'prefix'], default: 'causal' } }
  const definition = { name, image: 'db:1', port: 7100, client: commandClient(['true']), options, isolation }
  addParts([defineSystem(definition as SystemDefinition)], 'db.ts')
  return scenarioFromOptions({ system: name, workload: 'append', set }, 1)
}

it.each([
  ['name', 'read-atomic', [], 'read-atomic'],
  ['function', ({ level }: Settings) => level, ['level=prefix'], 'prefix'],
  ['setting', 'read-atomic', ['check=causal'], 'causal'],
])('a %s determines the isolation level that is checked', (name, isolation, set, level) => {
  expect(runFacts(scenarioWith(name, isolation, set), workloadNamed('append')).isolation).toBe(level)
})

it.each([
  ['wrong-name', 'snapshot'],
  ['wrong-function', () => 'snapshot'],
])('an unknown isolation level is refused before the run starts: %s', (name, isolation) => {
  expect(() => scenarioWith(name, isolation)).toThrow(/isolation.*snapshot-isolation/)
})

it('a stored run keeps its isolation level even if its system’s definition is not loaded', () => {
  const stored = parseScenario({ ...scenarioWith('stored', 'read-atomic'), system: 'not-loaded' })
  expect(runFacts(stored, workloadNamed('append')).isolation).toBe('read-atomic')
})
