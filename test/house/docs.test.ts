import { existsSync, readFileSync } from 'node:fs'
import { dirname, join, normalize } from 'node:path'
import { describe, expect, it } from 'vitest'
import { ANOMALY_KINDS } from '../../harness/core/results/anomaly-kinds.ts'
import { commandLines, commandProblem } from '../support/command-line.ts'
import { anchors, codeBlocks, inlineCode, links, type Page, pages, prose } from '../support/markdown.ts'
import { ROOT, sourceFiles } from '../support/source-files.ts'

const PAGES = pages()
const GENERATED = 'docs/generated/'

/** Returns the page's relative links whose file or heading does not exist. */
function brokenLinks(page: Page, all: readonly Page[]): readonly string[] {
  return links(page).flatMap((target) => {
    if (/^[a-z]+:/.test(target)) return []
    const [file = '', anchor] = target.split('#')
    const path = file === '' ? page.path : normalize(join(dirname(page.path), file))
    if (file !== '' && (path.startsWith('..') || !existsSync(join(ROOT, path))))
      return [`${page.path}: ${target} does not exist`]
    if (anchor === undefined) return []
    const there = all.find((candidate) => candidate.path === path)
    return there !== undefined && anchors(there).includes(anchor) ? [] : [`${page.path}: ${target} has no such heading`]
  })
}

/** Returns the project paths in backticks that do not exist. A path with a capital letter, such as NAME, is a placeholder and is skipped. */
function missingPaths(page: Page): readonly string[] {
  const folder = /^(harness|systems|nemesis|checkers|reports|test|scripts|docs|\.ci)\/[\w./-]+$/
  return inlineCode(page)
    .filter((path) => folder.test(path) && !/[A-Z]/.test(path) && !existsSync(join(ROOT, path)))
    .map((path) => `${page.path}: ${path}`)
}

/** Returns the commands that ordeal would refuse. A command in running text may omit its required arguments, but one in a code block may not. */
async function wrongCommands(page: Page): Promise<readonly string[]> {
  const typed = codeBlocks(page).flatMap(({ code }) => commandLines(code))
  const named = page.path.startsWith(GENERATED) ? [] : inlineCode(page).flatMap(commandLines)
  const problems = [
    ...typed.map(async (line) => ({ line, problem: await commandProblem(line) })),
    ...named.map(async (line) => {
      const problem = await commandProblem(line)
      return { line, problem: problem?.includes('missing required argument') === true ? undefined : problem }
    }),
  ]
  return (await Promise.all(problems)).flatMap(({ line, problem }) =>
    problem === undefined ? [] : [`${page.path}: ${line}: ${problem}`],
  )
}

/**
 * Matches folders of a particular machine, and remarks on who or what wrote the project. Neither belongs in the docs.
 * `agent/` is a folder of Consul's source.
 */
const PRIVATE =
  /(^|[\s`'"(=])\/(home|root|work|tmp|Users|opt|mnt)\/|\b(AI|LLM|chatbot|(coding |sub)?(?<!\.)agents?(?!\/)|(this|last|next|earlier|previous|working) sessions?)\b/

describe('the docs', () => {
  it.each(PAGES)('$path: every relative link points to an existing file and heading', (page) => {
    expect(brokenLinks(page, PAGES)).toEqual([])
  })

  it.each(PAGES)('$path: every path of the project that it names exists', (page) => {
    expect(missingPaths(page)).toEqual([])
  })

  it.each(PAGES)('$path: ordeal accepts every command line shown', async (page) => {
    expect(await wrongCommands(page)).toEqual([])
  })

  it.each(PAGES)('$path: mentions no machine-specific folder and no authoring tool', ({ path, text }) => {
    const lines = text.split('\n').filter((line) => PRIVATE.test(line))
    expect(lines.map((line) => `${path}: ${line}`)).toEqual([])
  })

  it('can all be reached by links from README.md or CONTRIBUTING.md', () => {
    const reached = new Set(['README.md', 'CONTRIBUTING.md'])
    for (const from of reached) {
      const page = PAGES.find(({ path }) => path === from)
      const targets =
        page === undefined ? [] : links(page).map((to) => normalize(join(dirname(from), to.replace(/#.*/, ''))))
      for (const to of targets) if (to.endsWith('.md')) reached.add(to)
    }
    expect(PAGES.map(({ path }) => path).filter((path) => !reached.has(path))).toEqual([])
  })

  it('are all listed in docs/README.md, except for single findings, tables of measurements and the pages on the code', () => {
    const index = PAGES.find(({ path }) => path === 'docs/README.md') as Page
    const listed = links(index).map((to) => join('docs', to))
    const paths = PAGES.map(({ path }) => path).filter((path) =>
      /^docs\/(?!findings|measured|internals\/(architecture|tour))\w+\//.test(path),
    )
    expect(paths.length).toBeGreaterThan(20)
    expect(paths.filter((path) => !listed.includes(path))).toEqual([])
  })

  it('have at most 55 000 words in the guide and the reference together', () => {
    const manual = PAGES.filter(({ path }) => /^docs\/(guide|reference)\//.test(path))
    const words = manual.flatMap(({ text }) => text.trim().split(/\s+/))
    expect(words.length).toBeGreaterThan(0)
    expect(words.length).toBeLessThanOrEqual(55_000)
  })

  it('name only npm scripts that exist', () => {
    const { scripts } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')) as { scripts: object }
    const code = PAGES.filter(({ path }) => !path.startsWith(GENERATED)).flatMap((page) => [
      ...codeBlocks(page).map((block) => block.code),
      ...inlineCode(page),
    ])
    const named = code.flatMap((text) => [
      ...text.matchAll(/^npm (?:run )?(?!run|ci|install|exec|init|pkg|pack)([a-z][\w:]*)/gm),
    ])
    expect(named.map(([, script = '']) => script).filter((script) => !Object.hasOwn(scripts, script))).toEqual([])
  })

  it('explain only anomalies that some checker reports', () => {
    // Directed attempts report a stall themselves, under a name that their record defines.
    const source = sourceFiles(['checkers', 'harness/core/results'])
      .filter(({ path }) => !path.endsWith('/declared.ts'))
      .filter(({ path }) => !path.includes('core/results/') || path.endsWith('/script-record.ts'))
      .map(({ text }) => text)
    const isReported = (name: string) =>
      source.some((text) => text.includes(`'${name}'`) || text.includes(`  ${name}: `))
    const explained = ANOMALY_KINDS.flatMap(({ names }) => names)
    expect(explained.filter((name) => !isReported(name))).toEqual([])
  })
})

describe('the checks of the docs', () => {
  const page = (text: string): Page => ({ path: 'docs/x.md', text })

  it('detect a dead link, a dead anchor and a missing path', () => {
    const dead = page(
      '# A b: c\n\n[x](y.md) [a](#a-b-c) [b](#b) [t](internals/tour.md) `test/none.ts` `test/house/docs.test.ts`\n',
    )
    expect(brokenLinks(dead, [dead])).toEqual(['docs/x.md: y.md does not exist', 'docs/x.md: #b has no such heading'])
    expect(missingPaths(dead)).toEqual(['docs/x.md: test/none.ts'])
  })

  it('detect a command that the program would refuse', async () => {
    const lines = [
      'npx ordeal run --system raft-kw',
      'ordeal run --nodez 3',
      'ordeal check x --model registr',
      'ordeal lost',
      'ordeal run --system NAME --nodes 3 # a comment',
      'ordeal run --nemesis kill:leader --seed 7',
    ]
    const text = `Words.\n\n${lines.map((line) => `    ${line}\n`).join('')}\nMore words.\n`
    expect(codeBlocks(page(text))).toHaveLength(1)
    expect(prose(page(text))).not.toContain('ordeal')
    expect((await wrongCommands(page(text))).map((problem) => problem.split(': ')[1])).toEqual(
      lines.slice(0, 4).map((line) => line.replace('npx ', '')),
    )
  })

  it('detect a machine-specific folder and a mention of an authoring tool', () => {
    expect(PRIVATE.test('see /home/me/x')).toBe(true)
    expect(PRIVATE.test('an agent wrote it')).toBe(true)
    expect(PRIVATE.test('the history agrees with systems/etcd/, a helper container')).toBe(false)
  })
})
