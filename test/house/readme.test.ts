import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { codeBlocks, pages } from '../support/markdown.ts'
import { README, readmeSteps } from '../support/readme.ts'
import { ROOT } from '../support/source-files.ts'

describe('the commands of the README', () => {
  it('each have a rule by which a test or an acceptance case runs them', () => {
    const kinds = new Set(readmeSteps().map(({ needs }) => needs))
    expect([...kinds]).toEqual([
      'clone',
      'project',
      'tarball',
      'nothing',
      'guarantees',
      'git',
      'hour',
      'reader',
      'kv',
      'shop',
      'time',
    ])
  })

  it.each(['Run `npx ordeal doctor`.', '    make all', '```sh\nnpm install ordeal\n```'])(
    'are refused if no rule knows one: %j',
    (more) => {
      expect(() => readmeSteps({ ...README, text: `${README.text}\n${more}\n` })).toThrow('has no rule')
    },
  )

  it("have the same five ways in as the guide's first page", () => {
    const waysIn = ({ text }) => text.replace(/\(\S*?([\w-]+\.md)\)/g, '$1').match(/^\| \[a .*/gm)
    expect(waysIn(README)).toHaveLength(5)
    expect(waysIn(pages().find(({ path }) => path === 'docs/guide/concepts.md'))).toEqual(waysIn(README))
  })

  it('use the client that the guide prints', () => {
    const guide = pages().find(({ path }) => path === 'docs/guide/test-your-own-system.md')
    const { code } = codeBlocks(guide).find(({ language }) => language === 'py')
    expect(readFileSync(join(ROOT, 'docs/examples/kv/client.py'), 'utf8')).toBe(code)
  })
})

it('the README says first what ordeal does, and has the four main uses before the other ways in', () => {
  const [opening, first] = README.text.split(/^## /m)
  expect(opening.replaceAll(/\s+/g, ' ')).toMatch(
    /kills leaders, cuts networks and skews clocks.*linearizability and lost writes/,
  )
  expect(first).toMatch(/^The four main uses/)
})

it('the guide to Raft stores shows the definition of the example store', () => {
  const guide = pages().find(({ path }) => path === 'docs/guide/validate-your-raft-store.md')
  expect(guide.text).toContain(readFileSync(join(ROOT, 'docs/examples/raft/store.ts'), 'utf8'))
})
