import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { codeBlocks, pages } from '../support/markdown.ts'
import { README, readmeSteps } from '../support/readme.ts'
import { ROOT } from '../support/source-files.ts'

describe('the commands of the README', () => {
  it('each have a rule by which a test or an acceptance case runs them', () => {
    const kinds = new Set(readmeSteps().map(({ needs }) => needs))
    expect([...kinds]).toEqual(['clone', 'project', 'tarball', 'nothing', 'guarantees', 'hour'])
  })

  it.each(['Run `npx ordeal doctor`.', '    make all', '```sh\nnpm install ordeal\n```'])(
    'are refused if no rule knows one: %j',
    (more) => {
      expect(() => readmeSteps({ ...README, text: `${README.text}\n${more}\n` })).toThrow('has no rule')
    },
  )
})

describe('the README', () => {
  const [opening, ...sections] = README.text.split(/^## /m)

  it('opens with what ordeal does, a failure, and the two commands', () => {
    expect(opening.replaceAll(/\s+/g, ' ')).toMatch(
      /kills leaders, cuts networks and skews clocks.*linearizability and lost writes.*✗ INVALID.*```sh npm start .* npm test /,
    )
  })

  it('continues with installing, the four uses and the limits', () => {
    expect(sections.slice(0, 3).map((text) => text.split('\n')[0])).toEqual(['Install', 'The four main uses', 'Limits'])
  })

  it('has at most six findings', () => {
    const [, ...rows] = sections.find((text) => text.startsWith('What it found')).match(/^\| .*/gm)
    expect(rows.length).toBeLessThanOrEqual(6)
  })
})

it('the guide to your own system shows the client of the example store', () => {
  const guide = pages().find(({ path }) => path === 'docs/guide/test-your-own-system.md')
  const { code } = codeBlocks(guide).find(({ language }) => language === 'py')
  expect(readFileSync(join(ROOT, 'docs/examples/kv/client.py'), 'utf8')).toBe(code)
})

it('the guide to Raft stores shows the definition of the example store', () => {
  const guide = pages().find(({ path }) => path === 'docs/guide/validate-your-raft-store.md')
  expect(guide.text).toContain(readFileSync(join(ROOT, 'docs/examples/raft/store.ts'), 'utf8'))
})
