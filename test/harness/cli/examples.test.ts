import { describe, expect, it } from 'vitest'
import { EXAMPLES } from '../../../harness/cli/program/examples.ts'
import { createProgram } from '../../../harness/cli/program/program.ts'
import { commandProblem } from '../../support/command-line.ts'
import { ordealHere } from '../../support/ordeal-command.ts'

const pagesOf = (command, path = []) => [
  path,
  ...command.commands.flatMap((child) => pagesOf(child, [...path, child.name()])),
]
const PAGES = pagesOf(createProgram(() => {})).map((path) => path.join(' '))
const ALL = Object.values(EXAMPLES).flat()

describe('the examples in the help', () => {
  it('belong to pages that exist', () => expect(PAGES).toEqual(expect.arrayContaining(Object.keys(EXAMPLES))))

  it.each(PAGES)("are two on the page of 'ordeal %s', and fit 80 columns", async (page) => {
    const { stdout } = await ordealHere([...(page.match(/\S+/g) ?? []), '--help'], { ORDEAL_COMMAND: 'npx ordeal' })
    const lines = stdout.split('\nExamples:\n')[1].trimEnd().split('\n')
    expect([lines.length, new Set(lines).size]).toEqual([2, 2])
    for (const line of lines) expect(line).toMatch(new RegExp(`^(?=.{0,80}$)  npx ordeal ${page}`))
  })

  it.each(ALL)('are accepted: %s', async (example) => {
    expect(await commandProblem(`ordeal ${example.replace(/ [|>] .*/, '')}`)).toBeUndefined()
  })

  it.each(ALL.filter((example) => /^(run|list) /.test(example)))(
    'work without starting anything: %s',
    async (example) => {
      const dry = example.startsWith('run') ? ['--dry-run'] : []
      const words = example.match(/'[^']*'|\S+/g).map((word) => word.replaceAll("'", ''))
      expect(await ordealHere([...words, ...dry])).toMatchObject({ exitCode: 0, stderr: '' })
    },
  )
})

it('shows --dry-run and --verbose in the short help of run', async () => {
  expect((await ordealHere(['run', '--help'])).stdout).toMatch(/^ {2}--dry-run .*^ {2}--verbose /ms)
})
