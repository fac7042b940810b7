/** Without check-quorum, a leader that hears nobody keeps its followers from electing another, so the cluster serves nothing. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { isProbe } from '../../../harness/core/probes.ts'
import { run } from '../../../harness/run-from-code.ts'
import { textReport } from '../../../reports/text/run.ts'
import { verdictsAround } from '../../support/known-outage.ts'
import { ordealHere, temporaryFolder } from '../../support/ordeal-command.ts'
import { argsOf, ran } from '../../support/plan-runs.ts'

const DEAF = { at: '3s', partition: 'leader', direction: 'inbound', for: '55s' }
const CELL = { system: 'raft-kv', settings: { 'check-quorum': 'off' }, nemesis: [DEAF], rate: 20 }
const deaf = (options) => run({ ...CELL, seed: 1, out: temporaryFolder(), ...options })
const terminal = ({ record, history }) => textReport(record, history, { colour: false }).replace(/\s+/g, ' ')
const page = ({ directory }) => readFileSync(join(directory, 'report.html'), 'utf8')

describe('an outage of 55 s beside a connected majority', () => {
  it('is a warning above a chart in a valid run, whose terminal leaves out the punctual steps', async () => {
    const ended = await deaf()
    expect(ended.record.verdict).toBe('valid')
    expect(terminal(ended)).toMatch(
      /outage warning: starting at 3\.\d s, no \w+ succeeded for an estimated 5[34]\.\d to 5[56]\.\d s.*throughout/,
    )
    expect(terminal(ended)).not.toMatch(/fault began|on time/)
    expect(page(ended)).toMatch(/load-end" d="M(9\d\d|1000)\b.*end of the main phase/s)
    expect(page(ended)).toMatch(
      /Warning, a long outage.*partition leader.*<svg class="service".*class="fail" d="M\d\d 91h8\d\d.*class="guarantees"/s,
    )
  })

  it('breaks a limit of 5 s, also when the run is checked again or repeated', async () => {
    const ended = await deaf({ maxOutage: '5s' })
    expect(terminal(ended)).toMatch(/INVALID An outage lasted longer.*limit is 5s.*one-way partition.*No new leader/)
    expect(ended.record.confirmation.twin).toMatchObject([{ checker: 'availability', opinion: 'agrees' }])
    expect((await ordealHere(['check', ended.directory])).exitCode).toBe(1)
    expect((await ran(...argsOf(ended.record.replay))).exitCode).toBe(1)
  })

  it('fails the cell of a suite that has a limit', async () => {
    const out = temporaryFolder()
    writeFileSync(join(out, 'suite.yaml'), JSON.stringify({ ...CELL, 'max-outage': '5s', seeds: [1] }))
    const { exitCode, stdout } = await ordealHere(['suite', join(out, 'suite.yaml'), '--out', out])
    expect([exitCode, stdout]).toEqual([1, expect.stringContaining('long-outage')])
  })

  it('shrinks to a shorter partition without the other fault', async () => {
    const { directory } = await deaf({
      maxOutage: '5s',
      nemesis: [{ at: '1s', pause: 'follower', for: '500ms' }, DEAF],
    })
    const out = temporaryFolder()
    await ordealHere(['shrink', directory, '--out', out])
    const { verdict, faults, durationNs } = JSON.parse(readFileSync(join(out, 'latest', 'record.json'), 'utf8'))
    expect([verdict, faults.map(({ type }) => type)]).toEqual(['invalid', ['partition']])
    expect(durationNs).toBeLessThan(30e9)
  })
})

describe('--max-outage', () => {
  it.each([
    ['a leader that steps down', { settings: {}, nemesis: [{ ...DEAF, for: '12s' }] }, /outage starting at/],
    [
      'a dead majority',
      { nemesis: [{ at: '1s', kill: 'majority', for: '12s' }] },
      /outage starting at .* for an estimated 1\d\.\d to/,
    ],
  ])('passes %s', async (_, options, text) => {
    const ended = await deaf({ ...options, maxOutage: '5s' })
    expect(ended.record.results.find(({ checker }) => checker === 'availability').verdict).toBe('valid')
    expect(terminal(ended)).toMatch(text)
  })

  it.each([1, 3, 4, 5])('is decided 0.3 s below and above a known outage, with seed %i', async (seed) => {
    expect(await verdictsAround(seed, temporaryFolder())).toEqual(['invalid', 'valid'])
  })

  it('sends probes when all clients are blocked, names the new leader, and repeats that run', async () => {
    const nemesis = [{ at: '3s', pause: 'leader', for: '12s' }]
    const ended = await deaf({ settings: { elections: 'slow' }, nemesis, deadline: '10s', maxOutage: '2s' })
    expect([...ended.history.ops()].some(({ process }) => isProbe(process))).toBe(true)
    expect(terminal(ended)).toMatch(/INVALID An outage.*seen as the new leader/)
    expect((await ordealHere(['check', ended.directory])).exitCode).toBe(1)
    const out = temporaryFolder()
    const historyIn = (folder) => readFileSync(join(folder, 'history.jsonl'), 'utf8')
    await ordealHere(['run', ended.directory, '--out', out])
    expect(historyIn(join(out, 'latest'))).toBe(historyIn(ended.directory))
  })

  it.each(['--max-outage 5', '--max-outage 10ms', '--system raft-election --max-outage 5s'])(
    'refuses %s',
    async (args) => {
      await expect(ran(...args.split(' '))).rejects.toThrow('--max-outage')
    },
  )
})
