/** These tests follow the settings of a workload from `--set` to lists, reports and the replay command. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import type { RunRecord } from '../../../harness/core/results/record.ts'
import { addParts } from '../../../harness/plugins/add-parts.ts'
import { scenarioFromOptions } from '../../../harness/scenario/scenario-options.ts'
import { workloadNamed } from '../../../harness/workloads/index.ts'
import { ordealHere, temporaryFolder } from '../../support/ordeal-command.ts'

const SIZE = { summary: 'a size', values: ['1', '2'], default: '1' }

function addWorkload(name: string, size: object): void {
  addParts([{ ...workloadNamed('bank'), name, options: { size } }], 'mine.ts')
}

it('the settings of a workload are listed with their defaults', async () => {
  const { stdout } = await ordealHere(['list', 'workloads', 'append'])
  expect(stdout).toMatch(/key-choice +uniform \(default\), hot\n +hot: a few keys/)
  expect(stdout.split('\n').filter(({ length }) => length > 80)).toEqual([])
})

it('reports show only the workload settings that differ from their default, and the replay command has all of them', async () => {
  const out = temporaryFolder()
  const file = (name: string) => readFileSync(join(out, name), 'utf8')
  const run = (line: string) => ordealHere([...line.split(' ').slice(1), '--out', out])
  const { stdout } = await run('ordeal run --system txn-kv --workload append --set keys=3 --nemesis none --time 1s')
  const { replay } = JSON.parse(file('latest/record.json')) as RunRecord
  expect(stdout).toContain('keys=3')
  for (const text of [/<testsuite .*/.exec(file('latest/junit.xml'))?.[0], file('index.html')]) {
    expect(text).toContain('keys=3')
    expect(text).not.toContain('statements=4')
  }
  const history = file('latest/history.jsonl')
  expect(replay).toContain('--set statements=4')
  expect(await run(replay)).toMatchObject({ exitCode: 0 })
  expect(file('latest/history.jsonl')).toBe(history)
})

it('the settings of one workload are refused for another workload', () => {
  expect(() => scenarioFromOptions({ system: 'etcd', set: ['keys=3'] }, 1)).toThrow("unknown setting 'keys'")
})

it('a workload setting can have a different default in long runs', () => {
  addWorkload('long', { ...SIZE, defaultOfLongRuns: '2' })
  expect(scenarioFromOptions({ system: 'txn-kv', workload: 'long', time: '600s' }, 1).settings['size']).toBe('2')
})

it.each([
  ['numbers', { values: [1, 2] }, 'options.size.values.0: '],
  ['other-default', { default: '3' }, 'options.size: the default must be one of the values'],
])('the settings that a plugin workload declares are validated: %s', (name, wrong, args) => {
  expect(() => addWorkload(name, { ...SIZE, ...wrong })).toThrow(args)
})
