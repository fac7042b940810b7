import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { codeBlocks, type Page, pages } from '../../support/markdown.ts'
import { temporaryFolder } from '../../support/ordeal-command.ts'
import { saveBlock, typeLine } from '../../support/typed-lines.ts'

const PAGE = pages().find(({ path }) => path === 'docs/guide/write-a-nemesis-scenario.md') as Page

/** npx would start the same file, but takes as long as a whole run. */
const withoutNpx = (line: string) => line.replace(/^npx /, 'node_modules/.bin/')

describe('docs/guide/write-a-nemesis-scenario.md', () => {
  it('can be followed in an empty folder, and each command does what the page says', () => {
    const folder = temporaryFolder()
    const printed = new Map<string, string>()
    for (const { language, code } of codeBlocks(PAGE).filter((block) => block.language !== '')) {
      if (language !== 'sh') saveBlock(code, folder)
      else for (const line of code.trim().split('\n')) printed.set(line, typeLine(withoutNpx(line), folder))
    }
    const outputOf = (part: string) => [...printed].find(([line]) => line.includes(part))?.[1]
    expect(outputOf('--dry-run')).toMatch(/5\.000 s +isolate leader/)
    expect(outputOf('bug=ack-on-leader-write')).toContain('lost')
    expect(outputOf('never.yaml')).toContain('never.yaml:2')
    expect(outputOf('--nemesis ./edited.yaml')).toContain('INVALID')
    expect(readFileSync(join(folder, 'edited.yaml'), 'utf8')).toContain('partition:')
    expect(readFileSync(join(folder, 'runs/latest/shrunk.yaml'), 'utf8')).toContain('partition:')
  })
})
