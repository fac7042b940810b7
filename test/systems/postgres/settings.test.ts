import { expect, it } from 'vitest'
import { runFacts } from '../../../harness/run/judge/run-facts.ts'
import { scenarioFromOptions } from '../../../harness/scenario/scenario-options.ts'
import { workloadNamed } from '../../../harness/workloads/index.ts'

it('a PostgreSQL run defaults to the append workload on one node without faults', () => {
  expect(scenarioFromOptions({ system: 'postgres' }, 1)).toMatchObject({ workload: 'append', nodes: 1, nemeses: [] })
})

it.each([
  [{}, 'serializable'],
  [{ nodes: '2' }, 'snapshot-isolation'],
  [{ set: ['isolation=repeatable-read'] }, 'snapshot-isolation'],
  [{ nodes: '2', set: ['isolation=read-committed'] }, 'read-committed'],
  [{ system: 'mariadb', set: ['isolation=repeatable-read'] }, 'read-committed'],
  [{ system: 'mariadb', set: ['isolation=repeatable-read', 'snapshot-isolation=on'] }, 'snapshot-isolation'],
])('a SQL run with the options %j is checked against %s', (options, level) => {
  const scenario = scenarioFromOptions({ system: 'postgres', ...options }, 1)
  expect(runFacts(scenario, workloadNamed('append')).isolation).toBe(level)
})

it.each([
  [{ set: ['replica-reads=repeatable-read'] }, 'does not fit --nodes 1'],
  [{ nodes: '2', set: ['replica-reads=none'] }, 'does not fit --nodes 2'],
  [{ nodes: '2', set: ['access=upsert'] }, 'a replica cannot write'],
  [{ version: '12.22' }, 'PostgreSQL 12.22 lacks wal_keep_size'],
  [{ set: ['hold=until-released'] }, 'only a scenario'],
])('a PostgreSQL run with the options %j is refused', (options, message) => {
  expect(() => scenarioFromOptions({ system: 'postgres', ...options }, 1)).toThrow(message)
})
