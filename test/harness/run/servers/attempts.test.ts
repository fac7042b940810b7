/** A server that exits during an attempt must show in every report, and nothing but the user may excuse it. */
import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterAll, afterEach, describe, expect, it } from 'vitest'
import { NotReached } from '../../../../harness/contracts/script.ts'
import { kill, pause, ready, resume, SCRIPT_KEY, start, succeed } from '../../../../harness/contracts/script-steps.ts'
import { addParts } from '../../../../harness/plugins/add-parts.ts'
import { guarantee } from '../../../../harness/vitest.ts'
import { ordealHere, temporaryFolder } from '../../../support/ordeal-command.ts'
import { crashing, crashingAtFirst, crashingLeader, readOnly } from '../../../support/sick-store/raft-kv.ts'

const PANIC = 'panic: bad index'
/** Each test says here which executions of the script restart a node, and which ones miss their situation. */
let executions = []

const restarts = {
  name: 'restarts',
  summary: 'a write survives',
  forms: [
    { name: 'usual', nodes: 3, by: 'packets', summary: 'one restart' },
    { name: 'optional', nodes: 3, by: 'packets', summary: 'one restart', isOptional: true },
  ],
  functions: ['read', 'write'],
  *script({ nodes, form }) {
    const words = executions.shift() ?? (form === 'usual' ? 'restart' : 'miss')
    yield* succeed('n1', { f: 'write', key: SCRIPT_KEY, value: 1 }, 10_000)
    yield* pause('n3')
    yield* resume('n3')
    if (words.includes('restart')) {
      yield* kill('n2')
      yield* start('n2')
      yield* ready(nodes, 10_000)
    }
    if (words.includes('miss')) throw new NotReached('it was too late', { triesMax: 1 })
  },
}
addParts([crashing, crashingAtFirst, crashingLeader, readOnly, restarts], import.meta.filename)

const guarantees = (...words) => guaranteesOn('crashing', ...words)

async function guaranteesOn(system, name, ...flags) {
  const out = temporaryFolder()
  const ended = await ordealHere(['guarantees', name, '--system', system, '--seed', '1', '--out', out, ...flags])
  const folders = globSync(join(out, '*/*/play.json')).map(dirname)
  return { ...ended, out, folders }
}

const read = (...path) => readFileSync(join(...path), 'utf8')

describe('an attempt with an unexplained exit', () => {
  it("is unknown, and the terminal, the record, the page, JUnit and a later check quote the server's last lines", async () => {
    const { exitCode, stdout, out, folders } = await guarantees('restarts:usual')
    const [folder] = folders
    expect([exitCode, stdout]).toEqual([5, expect.stringMatching(/server exited.*n2 exited at .*n2 log: panic/s)])
    expect(JSON.parse(read(folder, 'record.json'))).toMatchObject({
      verdict: 'unknown',
      doubts: [{ code: 'unexpected-exit', log: { node: 'n2', lines: [PANIC] } }],
      exits: [{ node: 'n2' }],
    })
    expect(read(folder, 'report.html')).toMatch(/<h1.*n2 exited at .*<pre>panic: bad index/s)
    for (const xml of [read(out, 'guarantees.xml'), read(folder, 'junit.xml')])
      expect(xml).toMatch(/<error [^>]*type="unexpected-exit".*panic: bad index/s)
    expect(await ordealHere(['check', folder])).toMatchObject({ exitCode: 5, stdout: expect.stringContaining(PANIC) })
  })

  it('is unknown even if the exit came while the cluster started', async () => {
    const { exitCode, stdout } = await guaranteesOn('crashing-at-first', 'restarts:usual')
    expect([exitCode, stdout]).toEqual([5, expect.stringMatching(/n3 exited before the.*n3 log: panic: no peers/s)])
  })

  it('does not claim in its steps that the server was killed', async () => {
    const { folders } = await guaranteesOn('crashing-leader', 'uncommitted-write-rolled-back:leader-alone')
    const steps = JSON.stringify(JSON.parse(read(folders[0], 'record.json')).sequence)
    expect(steps).toContain('at n2 lost its connection before an answer came')
    expect(steps).not.toContain('killed before')
  })

  it('keeps its verdict if an earlier release stored it', async () => {
    const [folder] = (await guarantees('restarts:usual')).folders
    const { servers, ...earlier } = JSON.parse(read(folder, 'play.json'))
    writeFileSync(join(folder, 'play.json'), JSON.stringify(earlier))
    expect([servers.exits.length, (await ordealHere(['check', folder])).exitCode]).toEqual([1, 0])
  })

  it('is not tried again, although it missed its situation', async () => {
    executions = ['restart, miss', 'nothing']
    const { exitCode, folders } = await guarantees('restarts:usual')
    expect([exitCode, folders.length, executions.splice(0)]).toEqual([5, 1, ['nothing']])
  })

  it('fails the command from an optional form, also after many attempts that only missed', async () => {
    // The simulator keeps the files of 20 attempts, and executes each but the first one again for that.
    executions = [...Array(22).fill('nothing'), ...Array(1 + 2 * 19 + 1).fill('miss'), 'restart, miss', 'restart, miss']
    const { exitCode, stdout, out, folders } = await guarantees('restarts', '--repeat', '22')
    expect([exitCode, stdout]).toEqual([5, expect.stringMatching(/exited in 1 of 22.*optional.*n2 log: panic/s)])
    expect(read(out, 'guarantees.html')).toContain(`<pre>${PANIC}`)
    expect(folders.filter((folder) => read(folder, 'junit.xml').includes('<error'))).toHaveLength(1)
  })

  describe('fails in vitest', { fails: true }, () => {
    const out = mkdtempSync(join(tmpdir(), 'ordeal-test-'))
    const messages = []
    afterEach(({ task }) => void messages.push(...(task.result.errors ?? []).map(({ message }) => message)))
    // Any error satisfies a test that should fail, so the message is checked outside it.
    afterAll(() => {
      rmSync(out, { recursive: true })
      expect(messages).toEqual([expect.stringContaining(PANIC)])
    })
    guarantee('by guarantee()', { scenario: 'restarts:usual', system: 'crashing', out })
  })
})

it('an attempt of release 0.6.0 whose cluster never served again is still invalid', async () => {
  const [folder] = (await guaranteesOn('read-only', 'committed-write-survives:holders-crash', '--recovery-time=4s'))
    .folders
  const { servers: _, closing, ...earlier } = JSON.parse(read(folder, 'play.json'))
  const { sentence: problem, outage } = closing.stall
  const stored = { ...earlier, closing: { reads: closing.reads, problem, isUnserved: true, outage } }
  writeFileSync(join(folder, 'play.json'), JSON.stringify(stored))
  const { exitCode, stdout } = await ordealHere(['check', folder, '--json'])
  expect([exitCode, JSON.parse(stdout).results]).toEqual([1, JSON.parse(read(folder, 'record.json')).results])
  expect(stdout).toContain('no-write-served')
})

describe('a user accepts the exits of attempts', () => {
  it.each(['unexpected-exit', 'unexpected-exit,majority-stalled'])('with --accept %s, and is warned', async (names) => {
    const { exitCode, stdout, folders } = await guarantees('committed-write-survives:holders-crash', '--accept', names)
    expect([exitCode, stdout]).toEqual([0, expect.stringMatching(/warning: An exit was accepted: n\d exited/)])
    expect(JSON.parse(read(folders[0], 'record.json')).replay).toContain(`--accept ${names.split(',').sort()}`)
    expect((await ordealHere(['check', folders[0]])).exitCode).toBe(0)
  })

  it('also in a form that looks for no stall, but not by accepting stalls', async () => {
    expect((await guarantees('restarts:usual', '--accept', 'unexpected-exit')).exitCode).toBe(0)
    expect((await guarantees('committed-write-survives:holders-crash', '--accept', 'majority-stalled')).exitCode).toBe(
      5,
    )
  })

  it('with --expect', async () => {
    expect((await guarantees('restarts:usual', '--expect', 'unknown:unexpected-exit')).exitCode).toBe(0)
  })

  it('with --known, also when the attempt is checked or run again', async () => {
    const { exitCode, folders } = await guarantees('restarts:usual', '--known', 'unexpected-exit=It panics.')
    const checked = await ordealHere(['check', folders[0]])
    const repeated = await ordealHere(['run', folders[0], '--out', temporaryFolder()])
    expect([exitCode, checked.exitCode, repeated.exitCode]).toEqual([0, 0, 0])
  })

  it('with `known` in a suite, which otherwise quotes the last lines', async () => {
    const suite = (more) => {
      const file = join(temporaryFolder(), 'suite.yaml')
      writeFileSync(file, JSON.stringify({ system: 'crashing', scenario: 'restarts:usual', seeds: [1], ...more }))
      return ordealHere(['suite', file, '--out', temporaryFolder()])
    }
    expect(await suite({})).toMatchObject({ exitCode: 5, stdout: expect.stringContaining(PANIC) })
    expect(await suite({ known: { 'unexpected-exit': 'It panics.' } })).toMatchObject({ exitCode: 0 })
  })
})
