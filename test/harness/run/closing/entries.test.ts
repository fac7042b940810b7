/** A store that stays read-only must not pass, and a slow one must, whichever way a run is started or judged again. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, afterEach, describe, expect, it } from 'vitest'
import { doubtsOf } from '../../../../harness/core/doubts/doubt.ts'
import { beforeClosing } from '../../../../harness/core/history/before-closing.ts'
import { mixedScenario, simulate } from '../../../../harness/execute/elections/seeds.ts'
import { run } from '../../../../harness/index.ts'
import { addParts } from '../../../../harness/plugins/add-parts.ts'
import { readLongHistory } from '../../../../harness/run/store/long-history.ts'
import { readHistoryFile } from '../../../../harness/run/store/reader.ts'
import { scenario } from '../../../../harness/vitest.ts'
import { ordealHere, temporaryFolder } from '../../../support/ordeal-command.ts'
import { dropsWrites, readOnly } from '../../../support/sick-store/behaviours.ts'
import { sickSystem } from '../../../support/sick-store/hosts.ts'
import { simulatedByRunScenario } from '../../../support/sick-store/runs.ts'

const OPTIONS = { workload: 'list', nemesis: '{at: 1s, kill: n2, for: 1s}', time: '4s', rate: 30, recoveryTime: '4s' }
const FINDING = 'n1, n2 and n3 took no write'

const slow = { refuses: ({ isWrite, nowMs, onset }) => isWrite && nowMs < onset.nowMs + 2_500 }

/** Makes the system known by its name, as a plugin file would. */
function register(name, workload, behaviour) {
  const { system, fired } = sickSystem(workload, behaviour, name)
  addParts([system], import.meta.filename)
  return fired
}

async function newReportOf(directory) {
  const page = join(directory, 'report.html')
  rmSync(page, { force: true })
  await ordealHere(['report', directory])
  return readFileSync(page, 'utf8')
}

const codesOf = (judged) => doubtsOf(judged).map(({ code }) => code)
const runOf = (system) => run({ ...OPTIONS, system, seed: 1, out: temporaryFolder() })

describe.each([
  {
    system: 'read-only',
    behaviour: readOnly,
    verdict: 'unknown',
    codes: ['not-recovered'],
    exitCode: 5,
    says: FINDING,
  },
  { system: 'slow', behaviour: slow, verdict: 'valid', codes: [], exitCode: 0, says: /\b(VALID|PASSED)\b/ },
])('a $system store is $verdict', ({ system, behaviour, verdict, codes, exitCode, says }) => {
  const fired = register(system, 'list', behaviour)
  const printed = { exitCode, stdout: expect.stringMatching(says) }

  it('on the command line', async () => {
    const { recoveryTime, ...rest } = { ...OPTIONS, system, seed: 1, out: temporaryFolder() }
    const flags = Object.entries(rest).map(([name, value]) => `--${name}=${value}`)
    expect(await ordealHere(['run', ...flags, '--recovery-time', recoveryTime])).toMatchObject(printed)
  })

  it('in a suite', async () => {
    const file = join(temporaryFolder(), 'suite.yaml')
    writeFileSync(file, JSON.stringify({ ...OPTIONS, system, seeds: [1] }))
    const ended = await ordealHere(['suite', file, '--out', temporaryFolder()])
    expect(ended).toMatchObject(printed)
    expect(/Not checked.*positions/s.test(ended.stdout)).toBe(verdict === 'valid')
  })

  it('in run(), and when its folder is checked or reported again', async () => {
    const { record, directory } = await runOf(system)
    expect([record.verdict, codesOf(record), fired() > 0]).toEqual([verdict, codes, true])
    expect(await ordealHere(['check', directory])).toMatchObject(printed)
    const page = await newReportOf(directory)
    expect(page.match(/<title>.*/)[0]).toMatch(new RegExp(`\\b${verdict}`, 'i'))
    expect(page.includes(FINDING)).toBe(verdict !== 'valid')
  })

  it('in runScenario()', async () => {
    expect(await simulatedByRunScenario('list', behaviour)).toMatchObject({ verdict, codes, hasFired: true })
  })

  it('in a simulated election', () => {
    const fired = register(`${system}-election`, 'leadership', { ...behaviour, fromMs: 18_000 })
    const { results } = simulate({ ...mixedScenario(`${system}-election`, 1), nemeses: [], recoveryMs: 4_000 })
    expect([codesOf({ results }), fired() > 0]).toEqual([codes, true])
    expect(results.flatMap(({ anomalies }) => anomalies)).toEqual([])
  })

  describe('in vitest', { fails: verdict !== 'valid' }, () => {
    const out = mkdtempSync(join(tmpdir(), 'ordeal-test-'))
    const messages = []
    afterEach(({ task }) => void messages.push(...(task.result.errors ?? []).map(({ message }) => message)))
    // Any error satisfies a test that should fail, so the message is checked outside it.
    afterAll(() => {
      rmSync(out, { recursive: true })
      expect(messages).toEqual(codes.map(() => expect.stringContaining(FINDING)))
    })
    scenario('by scenario()', { ...OPTIONS, system, out })
  })
})

/** Runs the system, and stores its closing phase as an appendix, as releases up to 0.8.0 did. */
async function runWithAppendix(system) {
  const finished = await runOf(system)
  const [main, appendix] = ['history.jsonl', 'closing.jsonl'].map((name) => join(finished.directory, name))
  const lines = (readFileSync(main, 'utf8') + readFileSync(appendix, 'utf8')).split(/^/m)
  const first = lines.findIndex((line) => line.includes('"phase":"recovery"'))
  writeFileSync(main, lines.slice(0, first).join(''))
  writeFileSync(appendix, lines.slice(first).join('').replace('"phase":"recovery"', '"phase":"closing"'))
  return finished
}

describe('the file closing.jsonl', () => {
  register('forgetful', 'list', { ...dropsWrites, fromMs: 4_005 })

  it('can hold the witness of a violation, which check and report show', async () => {
    const { record, history, directory } = await runWithAppendix('forgetful')
    const [{ ops, sentence }] = record.results.flatMap(({ anomalies }) => anomalies)
    expect(Math.min(...ops)).toBeGreaterThan(readHistoryFile(join(directory, 'history.jsonl')).history.length)
    expect(history.length).toBeGreaterThan(Math.max(...ops))
    const [witness] = sentence.match(/the append of \d+ was acknowledged/)
    const checked = await ordealHere(['check', directory])
    expect(checked).toMatchObject({ exitCode: 1, stdout: expect.stringContaining(witness) })
    expect(await newReportOf(directory)).toContain(witness)
  })

  it('shows a loss that a known stale read of the main phase would hide', async () => {
    const dataFor = (call) =>
      call.nowMs < 4_005 ? !call.isWrite && call.nowMs < 3_000 && call.onset.data : dropsWrites.dataFor(call)
    register('stale-and-forgetful', 'list', { dataFor })
    const file = join(temporaryFolder(), 'suite.yaml')
    writeFileSync(
      file,
      JSON.stringify({ ...OPTIONS, system: 'stale-and-forgetful', seeds: [1], known: { 'stale-read': 'Reads lag.' } }),
    )
    const ended = await ordealHere(['suite', file, '--out', temporaryFolder()])
    expect(ended).toMatchObject({ exitCode: 1, stdout: expect.stringMatching(/known:\s+lost-write/) })
  })

  it('is needed for a run to pass its check', async () => {
    const { directory } = await runWithAppendix('forgetful')
    rmSync(join(directory, 'closing.jsonl'))
    const { exitCode, stdout } = await ordealHere(['check', directory, '--json'])
    expect([exitCode, codesOf(JSON.parse(stdout))]).toEqual([5, ['no-final-read', 'cut-off']])
  })

  it('can be split off a long history, whose values stay in their file', async () => {
    const { directory } = await runOf('slow')
    const paths = ['history.jsonl', 'closing.jsonl'].map((name) => join(directory, name))
    const bytes = Buffer.concat(paths.map((path) => readFileSync(path)))
    const { history } = readLongHistory(bytes.length, (from, to) => bytes.subarray(from, to))
    expect([...beforeClosing(history).ops()]).toEqual([...readHistoryFile(paths[0]).history.ops()])
  })
})
