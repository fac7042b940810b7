import { describe, expect, it } from 'vitest'
import { codeQualityReport, gitHubAnnotations } from '../../reports/suite/annotations.ts'

function cell(name, status, witness = '') {
  const failure = { kind: status, cause: 'a cause', witness, repeat: 'ordeal run --seed 1' }
  return { name, line: 3, status, notRun: [], runs: [{ seed: 1, status, failure }] }
}
const cells = (count, status) => Array.from({ length: count }, (_, i) => cell(`${status}${i}`, status))
const suite = (cells, rest = {}) => ({ name: 'nightly', file: 'suite.yaml', cells, problems: [], ...rest })
const titlesOf = (result) => gitHubAnnotations(result).map(({ title }) => title.split(',')[0])

describe("a suite's annotations for GitHub", () => {
  it('show every finding if there are ten', () => {
    const ten = cells(10, 'failed')
    expect(titlesOf(suite(ten))).toEqual(ten.map(({ name }) => name))
  })

  it('show the worst nine of more than ten findings, and count the rest', () => {
    const failed = cells(9, 'failed')
    const changes = [{ change: 'new failure', cell: 'unknown0', kind: 'unknown' }]
    const result = suite([...cells(2, 'unknown'), ...failed], { changes })
    expect(titlesOf(result)).toEqual([...failed.map(({ name }) => name), '2 more findings'])
    expect(gitHubAnnotations(result)[9].message).toMatch(/\nunknown0.*\nunknown1/)
    expect(JSON.parse(codeQualityReport(result))).toHaveLength(11)
  })

  it('count every problem that is left out', () => {
    const problems = Array.from({ length: 40 }, (_, i) => `problem ${i}`)
    expect(titlesOf(suite([], { problems })).at(-1)).toBe('31 more findings')
  })

  it('keep the command that repeats a run when a witness is too long', () => {
    const [{ message }] = gitHubAnnotations(suite([cell('long', 'failed', 'a line\n'.repeat(1_000))]))
    expect(message).toHaveLength(4096)
    expect(message).toMatch(/^Cause: a cause\n.*…\nRepeat: ordeal run --seed 1$/s)
  })
})
