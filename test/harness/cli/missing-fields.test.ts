import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { scenarioFromOptions } from '../../../harness/scenario/scenario-options.ts'
import { ordealHere, temporaryFolder } from '../../support/ordeal-command.ts'

async function errorOf(command, file, text) {
  const folder = temporaryFolder()
  writeFileSync(join(folder, file), text)
  return (await ordealHere([command, join(folder, file), '--out', folder])).stderr
}

describe('a file that lacks a field says so in words', () => {
  const { pace, intensity, monitors, ...scenario } = scenarioFromOptions({}, 1)

  it.each(Object.keys(scenario))('a scenario.json without %s', async (field) => {
    const text = JSON.stringify({ ...scenario, [field]: undefined })
    expect(await errorOf('run', 'scenario.json', text)).toContain(`the field '${field}' is missing (SCENARIO_FORMAT)`)
  })

  it('a scenario.json with a fault that has no family', async () => {
    const text = JSON.stringify({ ...scenario, nemeses: [{}] })
    expect(await errorOf('run', 'scenario.json', text)).toContain("the field 'family' is missing in nemeses.0")
  })

  const form = { name: 'kill', nodes: 3, by: 'packets', summary: 'by a kill' }
  const directed = { name: 'mine', summary: 'it holds', forms: [form], functions: ['read'], script: 'SCRIPT' }
  const fileOf = (value) => `export default ${JSON.stringify(value).replace('"SCRIPT"', 'function* () {}')}`

  it.each(Object.keys(directed))('a directed scenario without %s', async (field) => {
    const text = fileOf({ ...directed, [field]: undefined })
    expect(await errorOf('guarantees', 'mine.ts', text)).toContain(`scenario: the field '${field}' is missing`)
  })

  it.each(Object.keys(form))('a form without %s', async (field) => {
    const text = fileOf({ ...directed, forms: [{ ...form, [field]: undefined }] })
    expect(await errorOf('guarantees', 'mine.ts', text)).toContain(`the field '${field}' is missing in forms.0`)
  })
})

it.each([
  ['matrix: { nemesis: }', 'nemesis must have one value'],
  ['matrix: { nemesis: [] }', 'the axis nemesis has no value'],
  ['include: []', 'the suite has no cell'],
  ['include: [{ scenario: }]', 'scenario must have one value'],
])('a suite needs no field, but says what is empty in %s', async (text, words) => {
  const folder = temporaryFolder()
  writeFileSync(join(folder, 'suite.yaml'), text)
  const { exitCode, stderr } = await ordealHere(['suite', join(folder, 'suite.yaml'), '--list'])
  expect([exitCode, stderr]).toEqual([2, expect.stringContaining(words)])
})
