import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { figuresOf } from '../../support/frame-evidence.ts'
import { ordeal, temporaryFolder } from '../../support/ordeal-command.ts'

const IMPORTS = "import assert from 'node:assert'\nimport { plan, steps } from 'ordeal'\n"
const FAILOVER = ["const old = yield* t.kill('leader')", 'const next = yield* t.choose(t.leader({ not: old }))']

/** Writes a file, whose `lines` begin in its line 4, and returns a function that runs ordeal beside it. */
function project(head, lines, tail) {
  const cwd = temporaryFolder()
  writeFileSync(join(cwd, 'mine.ts'), `${IMPORTS}${[head, ...lines, tail].join('\n')}\n`)
  const run = async (...args) => {
    const { exitCode, stdout, stderr } = await ordeal(args, { cwd })
    return { exitCode, text: (stdout + stderr).replaceAll(/\s+/g, ' ') }
  }
  return { cwd, run, read: (path) => readFileSync(join(cwd, 'runs', path), 'utf8') }
}

describe('an assertion in a plan', () => {
  const withPlan = (...lines) => project('export default plan(function* (t) {', ["yield* t.at('1s')", ...lines], '})')
  const RUN = ['run', '--nemesis', './mine.ts', '--rate', '50', '--seed', '1', '--name', 'mine']

  it('makes the run invalid, with its message, its line and its time, after healing and checking', async () => {
    const { run, read } = withPlan(...FAILOVER, "assert.ok(next.timeNs - old.timeNs < 3e8, 'too <slow>')")
    const { exitCode, text } = await run(...RUN)
    expect([exitCode, text]).toEqual([1, expect.stringContaining('INVALID An assertion failed: too <slow>')])
    expect(text).toContain('The assertion in mine.ts:7 failed at')
    expect(text).not.toMatch(/violat|guarantee/)
    const { results, faults, waits } = JSON.parse(read('mine/latest/record.json'))
    expect(results.find(({ checker }) => checker === 'linearizability').verdict).toBe('valid')
    expect(faults[0].phases.healed).toBeGreaterThan(0)
    const [{ assertion }] = results.find(({ checker }) => checker === 'assertions').anomalies
    expect(assertion).toEqual({ message: 'too <slow>', place: { file: 'mine.ts', line: 7 }, timeNs: waits[1].timeNs })
    const page = read('mine/latest/report.html')
    expect(page).toMatch(/1\.000 s n\d<\/div><\/td><th[^>]*>5<\/th><td><code>const old = yield\* t\.kill/)
    expect(page).toMatch(/✗ failed<\/div><\/td><th[^>]*>7<\/th>.*too &lt;slow&gt;/)
    expect(page).toContain(`"atNs":${assertion.timeNs},"label":"assertion failed, mine.ts:7"`)
    expect(page).not.toContain('<slow>')
    expect(await run('check', 'runs/mine/latest')).toMatchObject({
      exitCode: 1,
      text: expect.stringContaining('mine.ts:7'),
    })
  })

  it('decides nothing in the rehearsal, and the steps behind it still run', async () => {
    const later = ['yield* t.heal(old)', "yield* t.until('start')", "yield* t.isolate('follower', { for: '500ms' })"]
    const { run, read } = withPlan(...FAILOVER, 'assert.ok(next.timeNs - old.timeNs > 3e8)', ...later)
    expect((await run(...RUN, '--dry-run')).text).toContain('lacks the steps after the assertion at mine.ts:7')
    const { exitCode, text } = await run(...RUN)
    expect(exitCode, text).toBe(0)
    expect(JSON.parse(read('mine/latest/record.json')).faults.map(({ type }) => type)).toEqual(['kill', 'partition'])
  })

  it('comes after a lost write', async () => {
    const { run } = withPlan("const old = yield* t.isolate('leader')", FAILOVER[1], "assert.fail('mine')")
    const { text } = await run(...RUN, '--rate', '200', '--set', 'bug=ack-on-leader-write')
    expect(text).toMatch(/INVALID [^·]* lost .* also found .*assertion-failed \(mine\.ts:7: mine\)/)
  })

  it('is not what other errors are, which exit with 4 and their line', async () => {
    const { run } = withPlan(...FAILOVER, 'if (next.timeNs - old.timeNs > 3e8) JSON.parse("{")')
    expect(await run(...RUN)).toMatchObject({ exitCode: 4, text: expect.stringContaining('failed at mine.ts:7') })
  })
})

describe('an assertion in a directed scenario', () => {
  const HEAD =
    "export default { name: 'mine', summary: 'is quick', forms: [{ name: 'kill', nodes: 3, by: 'packets', summary: 'kills' }], functions: ['read', 'write'], *script({ t }) {"
  const WRITE = "yield* steps.succeed('n1', { f: 'write', key: 'k', value: 1 }, 5_000)"
  const withScript = (last, more = '') => project(HEAD, [WRITE, ...FAILOVER, last], `}, ${more} }`)
  const RUN = ['guarantees', './mine.ts', '--system', 'raft-kv', '--seed', '1']

  it('makes the attempt invalid without a retry, and violates no guarantee', async () => {
    const { run, read } = withScript("assert.ok(next.timeNs < 0, 'too slow')")
    const { exitCode, text } = await run(...RUN)
    expect([exitCode, text]).toEqual([
      1,
      expect.stringMatching(/the assertion in mine\.ts:7 failed at .*: too slow.*-try1/),
    ])
    expect(text).toContain("clients' history, linearizability: valid")
    expect(text).not.toMatch(/violat|reach/)
    expect(read('mine-kill/latest/report.html')).toMatch(
      /An assertion failed: too slow.*✗ failed<\/div><\/td><th[^>]*>7</s,
    )
    const frames = figuresOf(read('mine-kill/latest/report.html')).map((frame) => frame.split('</figcaption>')[0])
    expect(frames.slice(0, 4)).toEqual([
      expect.stringContaining('a request to n1 ended'),
      expect.stringContaining('ordeal killed'),
      expect.stringMatching(/An assertion failed here.*too slow.*the assertion in mine\.ts:7 failed/),
      expect.stringContaining('ordeal restarted'),
    ])
    expect((await run('check', 'runs/mine-kill/latest')).exitCode).toBe(1)
    expect((await run(...RUN, '--expect', 'invalid')).exitCode).toBe(1)
    expect((await run(...RUN, '--expect', 'invalid:assertion-failed')).exitCode).toBe(0)
  })

  it.each([
    [
      'an assertion in nested steps',
      'yield* t.repeat(2, function* () { assert.fail() })',
      '',
      1,
      'assertion in mine.ts:7',
    ],
    ['an assertion among the facts', '', 'facts() { assert.fail() }', 1, 'assertion in mine.ts:8'],
    ['another error', 'next.nothing.here', '', 4, 'the scenario failed at mine.ts:7'],
    ['another error among the facts', '', 'facts() { null.here }', 4, 'the scenario failed at mine.ts:8'],
  ])('reports %s with its line', async (_, last, more, exitCode, said) => {
    expect(await withScript(last, more).run(...RUN)).toMatchObject({ exitCode, text: expect.stringContaining(said) })
  })
})
