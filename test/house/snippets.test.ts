import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { describe, expect, it } from 'vitest'
import * as isolation from '../../checkers/isolation-ts/src/index.ts'
import * as porcupine from '../../checkers/porcupine-ts/src/index.ts'
import * as ordeal from '../../harness/index.ts'
import { parsePlanText } from '../../harness/plugins/plan-file.ts'
import { codeBlocks, type Page, pages } from '../support/markdown.ts'
import { ordealHere, ordeal as runOrdeal, temporaryFolder } from '../support/ordeal-command.ts'
import { runSnippet, snippetsOf, typeErrors } from '../support/snippets.ts'

const PAGES = pages()
const SNIPPETS = PAGES.flatMap(snippetsOf)
/**
 * These snippets can run by themselves. A plugin, which has a default export, runs through the commands on its page instead.
 * A snippet that calls `run()` or `cluster()` would start a real cluster, so it is only type-checked.
 */
const RUNNABLE = SNIPPETS.filter(({ code }) => !code.includes('export default') && !/await (run|cluster)\(/.test(code))
const from = (name: string) => RUNNABLE.filter(({ code }) => new RegExp(`^import \\{.* from '${name}'`, 'm').test(code))

describe('TypeScript in the docs', () => {
  it('passes the type checker with the project’s own settings', () => {
    expect(SNIPPETS.length).toBeGreaterThan(3)
    expect(typeErrors(SNIPPETS)).toBe('')
  })

  it('fails the type checker when a field is misspelt', () => {
    const [bug] = SNIPPETS.filter(({ file }) => file.startsWith('systems/raft-kv/bugs/'))
    const broken = { page: '', file: 'systems/raft-kv/bugs/x.ts', code: bug?.code.replace("name: '", "nome: '") ?? '' }
    expect(typeErrors([broken])).toMatch(/systems\/raft-kv\/bugs\/x\.ts.*'nome' does not exist in type 'Bug'/)
  })

  it.each(from('isolation-ts'))('runs without throwing: $page, $file', ({ code }) => {
    runSnippet(code, 'isolation-ts', isolation)
  })

  it.each(from('porcupine-ts'))('runs without throwing: $page, $file', ({ code }) => {
    runSnippet(code, 'porcupine-ts', porcupine)
  })

  it.each(from('ordeal'))('runs without throwing: $page, $file', ({ code }) => {
    runSnippet(code, 'ordeal', ordeal)
  })

  it.each([...from('porcupine-ts'), ...from('ordeal')])(
    'throws when its own assertion is inverted: $page, $file',
    ({ code }) => {
      const [name, exported] = code.includes("'ordeal'") ? ['ordeal', ordeal] : ['porcupine-ts', porcupine]
      expect(() => runSnippet(code.replace(/ !== ('[a-z-]+')/, ' === $1'), name, exported)).toThrow()
    },
  )
})

describe('docs/reference/library.md', () => {
  it('marks each export as everyday, for plugins or low-level', () => {
    const { text } = PAGES.find(({ path }) => path === 'docs/reference/library.md') as Page
    const rows = text.match(/^\| (everyday|for plugins|low-level) \|.*/gm).join()
    expect(rows.match(/(?<=`)\w+(?=`)/g).sort()).toEqual(Object.keys(ordeal).sort())
  })
})

describe('the README of porcupine-ts', () => {
  it('names every export of the package except types', () => {
    const text = PAGES.find(({ path }) => path === 'checkers/porcupine-ts/README.md')?.text
    for (const name of Object.keys(porcupine)) expect(text).toContain(name)
  })
})

const HISTORIES = PAGES.filter(({ path }) => path === 'docs/reference/checking-a-history.md')
  .flatMap(codeBlocks)
  .filter(({ language }) => language === 'jsonl')

describe('the first history in docs/reference/checking-a-history.md', () => {
  const [history] = HISTORIES

  it('is invalid with a model, and also with the one that ordeal chooses, as the page says', async () => {
    const file = join(temporaryFolder(), 'history.jsonl')
    writeFileSync(file, history?.code ?? '')
    const { exitCode, stdout } = await ordealHere(['check', file, '--model', 'cas-register'])
    expect(stdout).toContain('INVALID')
    expect(stdout).toContain('stale-read')
    expect(exitCode).toBe(1)
    expect((await ordealHere(['check', file])).exitCode).toBe(1)
  })
})

it.each([
  ['a register', 1],
  ['a log', 3],
])('accepts the history that shows how to record %s', async (_, position) => {
  const file = join(temporaryFolder(), 'history.jsonl')
  writeFileSync(file, HISTORIES[position].code)
  const { stdout, stderr } = await ordealHere(['check', file])
  expect(stdout, stderr).toMatch(/^. (VALID|UNKNOWN|LINEARIZABLE)/)
})

describe('the plans in the reference', () => {
  it.each(['checking-a-client', 'clocks', 'mishaps', 'plans', 'power-loss', 'shrinking'])(
    'are accepted by the reader of plans: %s',
    (name) => {
      const page = PAGES.find(({ path }) => path === `docs/reference/${name}.md`) as Page
      const plans = codeBlocks(page).filter(({ language }) => language === 'yaml')
      expect(plans.length).toBeGreaterThan(0)
      for (const { code } of plans) expect(parsePlanText(code, page.path).read().body).not.toEqual([])
    },
  )
})

describe('the suites in the reference', () => {
  it.each(['many-machines', 'risks', 'suites'])('are accepted by `ordeal suite --list`: %s', async (name) => {
    const page = PAGES.find(({ path }) => path === `docs/reference/${name}.md`) as Page
    const suites = codeBlocks(page).filter(({ language }) => language === 'yaml')
    expect(suites.length).toBeGreaterThan(0)
    for (const { code } of suites) {
      const file = join(temporaryFolder(), 'suite.yaml')
      writeFileSync(file, code)
      const { exitCode, stderr } = await ordealHere(['suite', file, '--list'])
      expect(exitCode, `${code}\n${stderr}`).toBe(0)
    }
  })
})

describe('the history of a log in docs/reference/checking-a-history.md', () => {
  it('is valid, and invalid if the last poll shows another value', async () => {
    const { code } = HISTORIES[2]
    const file = join(temporaryFolder(), 'history.jsonl')
    writeFileSync(file, code)
    expect((await ordealHere(['check', file])).exitCode).toBe(0)
    writeFileSync(file, code.replace('[[0,6]]', '[[0,9]]'))
    expect((await ordealHere(['check', file])).exitCode).toBe(1)
  })
})

describe('the client programs in the reference', () => {
  const clientIn = (name: string) =>
    codeBlocks(PAGES.find(({ path }) => path === `docs/reference/${name}.md`) as Page).find(
      ({ language }) => language === 'js',
    )?.code

  /** Sends the operations to a page's client, whose server answers with `serve`, and returns the client's answers. */
  async function answersOf(page, serve, operations) {
    const server = createServer(serve).listen(0, '127.0.0.1')
    await once(server, 'listening')
    const env = { ORDEAL_TARGET: `127.0.0.1:${server.address().port}` }
    const client = spawn(process.execPath, ['--input-type=module', '-e', clientIn(page)], { env })
    const requests = operations.map((operation, id) => ({ id, key: 'k', ...operation, deadlineMs: 60_000 }))
    client.stdin.end(requests.map((each) => `${JSON.stringify(each)}\n`).join(''))
    const output = await text(client.stdout).finally(() => server.close())
    return JSON.parse(`[${output.trim().split('\n')}]`)
  }

  it('include one that reads what it wrote, and does not call a refused write failed', async () => {
    let stored = '0'
    const serve = async (request, response) => {
      const body = await text(request)
      if (body === '8') response.statusCode = 500
      else if (body !== '') stored = body
      response.end(stored)
    }
    const operations = [null, 7, null, 8].map((value) => ({ f: value ? 'write' : 'read', value }))
    expect(await answersOf('checking-a-client', serve, operations)).toMatchObject([
      { id: 0, type: 'ok', value: null },
      { id: 1, type: 'ok', value: 7 },
      { id: 2, type: 'ok', value: 7 },
      { id: 3, type: 'info' },
    ])
  })
})

describe('the simulator commands of a tutorial', () => {
  it.each([
    'docs/guide/first-run.md',
    'docs/extend/adding-a-scenario.md',
    'docs/extend/adding-a-workload.md',
    'docs/extend/adding-a-checker.md',
  ])('end with the exit codes that the page gives: %s', { timeout: 180_000 }, async (path) => {
    const page = PAGES.find((each) => each.path === path) as Page
    const cwd = temporaryFolder()
    for (const { file, code } of snippetsOf(page)) writeFileSync(join(cwd, file), code)
    const commands = [...page.text.matchAll(/^npx ordeal (.*) # exit (\d+)$/gm)]
    expect(commands.length).toBeGreaterThan(0)
    for (const [line, args = '', exit] of commands) {
      const { exitCode, stdout, stderr } = await runOrdeal(args.split(' '), { cwd })
      expect(exitCode, `${line}\n${stdout}${stderr}`).toBe(Number(exit))
    }
  })
})

describe('docs/guide/test-your-own-system.md', () => {
  const page = PAGES.find(({ path }) => path === 'docs/guide/test-your-own-system.md') as Page

  it('has a plan that needs no leader and no names of nodes', async () => {
    const plan = codeBlocks(page).find(({ code }) => code.startsWith('# faults.yaml'))
    const file = join(temporaryFolder(), 'faults.yaml')
    writeFileSync(file, plan?.code ?? '')
    const { exitCode, stdout } = await ordealHere(['run', '--system', 'raft-kv', '--nemesis', file, '--dry-run'])
    expect([exitCode, stdout.match(/(isolate|kill|pause) one/g)]).toEqual([0, ['isolate one', 'kill one', 'pause one']])
  })
})
