/** A local server logs a real stack trace and continues to serve. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { ordeal, temporaryFolder } from '../../support/ordeal-command.ts'
import { LINUX, needs } from '../../support/prerequisites.ts'

const HERE = join(import.meta.dirname, '../runtime/servers')
const SERVER = `function apply(entry) { return entry['<b>'] }
try { apply() } catch (error) { console.error(error) }
console.log('checksum mismatch')
await import('${HERE}/store.mjs')`
const OPTIONS = { system: './local.mjs', nemesis: 'none', time: '1s', rate: 50, concurrency: 1 }
const RUN = ['run', '--seed=1', ...Object.entries(OPTIONS).map(([key, value]) => `--${key}=${value}`)]
const NAME = /crash-type-error-in-apply-of-server-mjs-[\da-f]{6}/

function project(fields = '') {
  const cwd = temporaryFolder()
  writeFileSync(join(cwd, 'server.mjs'), SERVER)
  writeFileSync(
    join(cwd, 'local.mjs'),
    `import { commandClient, defineSystem } from 'ordeal'
export default defineSystem({
  name: 'store', local: true, nodes: { min: 1, max: 1 }, functions: ['read', 'write'],
  start: (_, { port, folder }) => ({
    command: [process.execPath, 'server.mjs'],
    environment: { PORT: String(port), FILE: folder + '/data' },
  }),
  client: commandClient([process.execPath, '${HERE}/client.mjs']),
  ${fields}
})`,
  )
  return { cwd, call: (...args) => ordeal(args, { cwd }), read: (file) => readFileSync(join(cwd, file), 'utf8') }
}

describe('a crash inside a server', needs(LINUX), () => {
  it('leaves a run valid with --no-fail-on-crash, and shows in the terminal, the page, JUnit and a later check', async () => {
    const { call, read } = project()
    const { exitCode, stdout } = await call(...RUN, '--no-fail-on-crash')
    expect(exitCode).toBe(0)
    expect(stdout).toMatch(
      /VALID, with a crash.*\n {2}crashed +n1 before the history began, once: TypeError in apply of\s+server.mjs\./s,
    )
    const page = read('runs/latest/report.html')
    for (const text of [stdout, page, read('runs/latest/junit.xml'), (await call('check', 'runs/latest')).stdout])
      expect(text).toMatch(NAME)
    expect(page).toMatch(/Valid, with a crash: .*reading (&#39;|')&lt;b&gt;/s)
  })

  it('does not pass a run, until it gets the option that the result prints', async () => {
    const { call, read } = project()
    const first = await call(...RUN)
    const [, known] = /--known\s+(\S+=REASON)/.exec(first.stdout)
    expect([first.exitCode, known]).toEqual([5, expect.stringMatching(NAME)])
    const second = await call(...RUN, '--known', known)
    expect([second.exitCode, second.stdout]).toEqual([0, expect.stringContaining('UNKNOWN, as expected')])
    expect(read('runs/latest/junit.xml')).not.toMatch(/<(error|failure) /)
  })

  it("does not pass a suite, unless it is known, and neither does a definition's pattern", async () => {
    const { cwd, call, read } = project("logs: { fail: ['checksum'] }")
    const suite = (known) => {
      writeFileSync(join(cwd, 'suite.json'), JSON.stringify({ ...OPTIONS, seeds: [1], known }))
      return call('suite', 'suite.json', '--out', 'out')
    }
    const first = await suite({})
    const names = JSON.parse(read('out/result.json')).cells[0].runs[0].found
    expect([first.exitCode, names.toSorted()]).toEqual([
      5,
      [expect.stringMatching(/^crash-checksum-/), expect.stringMatching(NAME)],
    ])
    const second = await suite(Object.fromEntries(names.map((name) => [name, 'a link'])))
    expect([second.exitCode, second.stderr]).toEqual([0, expect.not.stringContaining('known lists')])
    for (const text of [second.stdout, read('out/index.html'), read('out/junit.xml')])
      expect(text).toContain('TypeError in apply of server.mjs')
  })

  it('cannot be seen on --servers, so the option is refused', async () => {
    const { exitCode, stderr } = await project().call('run', '--servers=127.0.0.1:1', '--client=cat', '--fail-on-crash')
    expect([exitCode, stderr]).toEqual([2, expect.stringContaining('leave out --fail-on-crash')])
  })
})
