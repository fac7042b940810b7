import { writeFileSync } from 'node:fs'
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest'
import { UsageError } from '../../../harness/core/errors.ts'
import { errorForReport } from '../../../harness/execute/error-text.ts'
import { withPagePaths } from '../../../harness/execute/package-paths.ts'
import { run } from '../../../harness/run-from-code.ts'
import { temporaryFolder } from '../../support/ordeal-command.ts'
import { ROOT } from '../../support/source-files.ts'
import { installFromHere } from '../../support/typed-lines.ts'

const PAGE = 'docs/guide/suites.md'

describe('a page of the manual in a message', () => {
  beforeEach(() => {
    const [before, project] = [process.cwd(), temporaryFolder()]
    installFromHere(project)
    process.chdir(project)
    onTestFinished(() => process.chdir(before))
  })

  it('has a path that exists in a project, in its subfolder and in a clone', () => {
    const from = (folder) => {
      process.chdir(folder)
      return withPagePaths(`See ${PAGE}.`)
    }
    expect(['.', 'node_modules/.bin', ROOT].map(from)).toEqual([
      `See node_modules/ordeal/${PAGE}.`,
      `See ../ordeal/${PAGE}.`,
      `See ${PAGE}.`,
    ])
  })

  it('is not confused with a path of the user', () => {
    const text = `docs/guide/mine.md ./${PAGE} https://a.example/${PAGE} '${PAGE}' ${PAGE}x`
    expect(withPagePaths(text)).toBe(text)
    const error = new UsageError('BAD_SUITE', `${PAGE} is no suite`, { hint: `Try: ordeal check ${PAGE}` })
    expect(errorForReport(error)).not.toContain('node_modules')
  })

  it('gets its path once, however often the error is printed, and also in the hint of a cause', () => {
    const cause = new UsageError('BAD_SUITE', 'wrong', { hint: `See ${PAGE}.` })
    for (const error of [new UsageError('BAD_SUITE', 'wrong', { cause }), cause])
      expect(errorForReport(error)).toContain(`See node_modules/ordeal/${PAGE}.`)
  })

  it('gets its path in an error of run()', async () => {
    writeFileSync('empty.mjs', 'export default {}')
    await expect(run({ nemesis: './empty.mjs' }).then(() => 'no error')).rejects.toMatchObject({
      hint: expect.stringContaining(' node_modules/ordeal/docs/extend/adding-a-nemesis.md'),
    })
  })
})
