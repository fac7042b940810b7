import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { ordeal, temporaryFolder } from '../../support/ordeal-command.ts'

describe('a directed scenario from a user’s file', () => {
  const folder = mkdtempSync(join(tmpdir(), 'ordeal-test-'))
  afterAll(() => rmSync(folder, { recursive: true }))
  let attempt: string

  beforeAll(async () => {
    await ordeal(['new', 'scenario', 'mine'], { cwd: folder })
    const result = await ordeal(['guarantees', './mine.ts:kill', '--system', 'raft-kv', '--seed', '5'], { cwd: folder })
    expect([result.exitCode, result.stdout], result.stderr).toEqual([0, expect.stringContaining('guarantee held')])
    attempt = join('runs/mine-kill', readdirSync(join(folder, 'runs/mine-kill'))[0] ?? '')
    rmSync(join(folder, 'mine.ts'))
  }, 60_000)

  it('must name its workload on a system that answers with plain values', async () => {
    const cwd = temporaryFolder()
    const form = "{ name: 'a', nodes: 3, by: 'packets', summary: 'a' }"
    const scenario = `{ name: 'bare', summary: 'a', forms: [${form}], functions: ['read'], *script() {} }`
    const system = "defineSystem({ name: 'mine', image: 'mine', port: 1, client: () => ({}) })"
    writeFileSync(join(cwd, 'bare.ts'), `export default ${scenario}`)
    writeFileSync(join(cwd, 'store.ts'), `import { defineSystem } from 'ordeal'\nexport default ${system}`)
    const { exitCode, stderr } = await ordeal(['guarantees', './bare.ts', '--system', './store.ts'], { cwd })
    expect([exitCode, stderr]).toEqual([2, expect.stringContaining("Add `workload: 'register'`")])
  })

  it('also runs in worker threads', async () => {
    await ordeal(['new', 'scenario', 'many'], { cwd: folder })
    const args = ['guarantees', './many.ts', '--system', 'raft-kv', '--repeat', '200']
    expect((await ordeal(args, { cwd: folder })).stdout).toMatch(
      /guarantee held in 200 of 200 attempts(?!.*first try)/s,
    )
  })

  it('catches a leader that acknowledges a write before it is replicated, as `ordeal new` writes it', async () => {
    await ordeal(['new', 'scenario', 'early'], { cwd: folder })
    const args = [
      'guarantees',
      './early.ts',
      '--system',
      'raft-kv',
      '--set',
      'bug=ack-on-leader-write',
      '--repeat',
      '5',
    ]
    const { exitCode, stdout } = await ordeal([...args, '--seed', '1'], { cwd: folder })
    expect([exitCode, stdout]).toEqual([1, expect.stringContaining('guarantee violated in 5 of 5 attempts')])
  })

  it('is checked with the copy that the attempt stored, after the original file is deleted', async () => {
    const { exitCode, stdout, stderr } = await ordeal(['check', attempt], { cwd: folder })
    expect([exitCode, stdout, stderr]).toEqual([0, expect.stringContaining('history-is-valid'), ''])
  })

  it('is not executed if the attempt came from another machine, and the stored record is shown with a note', async () => {
    const state = { XDG_STATE_HOME: temporaryFolder() }
    const { exitCode, stdout, stderr } = await ordeal(['check', attempt], { cwd: folder, env: state })
    expect([exitCode, stdout]).toEqual([0, expect.stringContaining('history-is-valid')])
    expect(stderr).toContain('this is the stored record')
    const report = await ordeal(['report', attempt], { cwd: folder, env: state })
    expect([report.exitCode, report.stderr]).toEqual([0, ''])
  })

  it('is named in the replay command of its attempt', () => {
    const { replay } = JSON.parse(readFileSync(join(folder, attempt, 'record.json'), 'utf8'))
    expect(replay).toContain('ordeal guarantees mine:kill --plugin ./mine.ts --system raft-kv')
  })

  it('is refused if the file exports no directed scenario', async () => {
    await ordeal(['new', 'checker', 'other'], { cwd: folder })
    const none = await ordeal(['guarantees', './other.ts', '--system', 'raft-kv'], { cwd: folder })
    expect([none.exitCode, none.stderr]).toEqual([2, expect.stringContaining('holds no scenario')])
  })
})
