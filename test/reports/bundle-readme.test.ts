import { describe, expect, it } from 'vitest'
import { runReadme } from '../../reports/bundle-readme.ts'
import { expectGolden } from '../support/golden.ts'
import { hostileRun } from '../support/sample-hostile.ts'
import { invalidRun } from '../support/sample-run.ts'

const FILES = ['scenario.json', 'history.jsonl', 'record.json', 'nodes/n1/server.log', 'nodes/n2/server.log']

describe('the README of a bundle', () => {
  it('matches the golden file for the invalid sample run', () => {
    const { record, history } = invalidRun()
    expectGolden('bundle-readme.txt', runReadme(record, history, 'ordeal run FOLDER', FILES))
  })

  it.each([
    ['a folder', {}, 'ordeal run runs/a'],
    ['a plan', { plans: [{ name: 'a', from: './a.yaml' }] }, 'ordeal run --system etcd --nemesis ./a.yaml'],
    ['a plugin', { plugins: ['./a.ts'] }, 'ordeal run --plugin ./a.ts --system a'],
  ])('does not say that a command that names %s works from anywhere', (_, fields, replay) => {
    const { record, history } = invalidRun()
    const changed = { ...record, replay, scenario: { ...record.scenario, ...fields } }
    expect(runReadme(changed, history, 'ordeal run FOLDER', FILES)).toContain(`where it was first run:\n  ${replay}`)
  })

  it('contains none of the control characters in the data of the run', () => {
    const { record, history } = hostileRun()
    const text = runReadme(record, history, 'ordeal run FOLDER', FILES)
    // biome-ignore lint/suspicious/noControlCharactersInRegex: they are what must not be there
    expect(text).not.toMatch(/[\u0000-\u0009\u000b-\u001f\u007f-\u009f\u202e]/)
  })
})
