import { rmSync } from 'node:fs'
import { describe, expect, it, vi } from 'vitest'
import { temporaryFolder } from '../support/ordeal-command.ts'
import { casesNamed, runCases } from './runner.ts'
import { readSuite } from './support/results.ts'

const meeting = (figures) => vi.fn(() => ({ figures, met: true }))
const run = (cases, folder, commit) => Array.fromAsync(runCases(casesNamed({ suite: cases }, '*'), folder, commit))

describe('the acceptance runner', () => {
  it.each([
    ['one', ['a-1', 'a-2']],
    ['a-2', ['a-2']],
    ['a-*', ['a-1', 'a-2', 'a-3']],
    ['a', []],
  ])('given the name %s, selects the cases %j', (name, selected) => {
    const suites = { one: { 'a-1': meeting(), 'a-2': meeting() }, two: { 'a-3': meeting(), b: meeting() } }
    expect(casesNamed(suites, name).map((each) => each.name)).toEqual(selected)
  })

  it('replaces the older result of a case, and keeps the results of other cases', async () => {
    const folder = temporaryFolder()
    await run({ a: meeting({ seconds: 1 }), b: meeting({ seconds: 2 }) }, folder, 'old')
    await run({ a: meeting({ seconds: 3 }) }, folder, 'new')
    expect(readSuite(folder, 'suite')).toMatchObject([
      { case: 'a', met: true, seconds: 3, commit: 'new' },
      { case: 'b', met: true, seconds: 2, commit: 'old' },
    ])
  })

  it('resumes an interrupted list without repeating the cases that finished at the same commit', async () => {
    const [folder, cases] = [temporaryFolder(), { a: meeting({}), b: meeting({}) }]
    await runCases(casesNamed({ suite: cases }, '*'), folder, 'same').next()
    expect(cases.b).not.toHaveBeenCalled()
    expect(await run(cases, folder, 'same')).toMatchObject([{ case: 'a' }, { case: 'b' }])
    expect([cases.a.mock.calls.length, cases.b.mock.calls.length]).toEqual([1, 1])
  })

  it('stores a case that throws as missed, and continues with the next case', async () => {
    const folder = temporaryFolder()
    const throwing = (out) => {
      rmSync(out, { recursive: true })
      throw new Error('no engine')
    }
    vi.spyOn(console, 'error').mockImplementationOnce(() => {})
    await run({ a: throwing, b: meeting({}) }, folder, 'same')
    expect(readSuite(folder, 'suite')).toMatchObject([{ met: false, error: 'no engine' }, { met: true }])
  })
})
