import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { ordealHere } from '../../support/ordeal-command.ts'
import { ran, withFiles } from '../../support/plan-runs.ts'

const LIGHT = ['--rate', '5', '--seed', '1']
const fileOf = (text) => withFiles({ 'mine.yaml': text })('mine.yaml')
const dryRun = async (text, ...more) =>
  JSON.parse((await ordealHere(['run', '--nemesis', fileOf(text), '--dry-run', '--json', ...LIGHT, ...more])).stdout)

describe('a plan without a fault', () => {
  it('makes the run unknown, and the dry run warns of it', async () => {
    const text = '{ time: 1s, steps: [{ choose: leader }] }'
    const { record, folder } = await ran('--nemesis', fileOf(text), ...LIGHT)
    expect(record.verdict).toBe('unknown')
    expect(readFileSync(join(folder, 'report.html'), 'utf8')).toMatch(
      /<h1 id="verdict">Unknown: the plan .* injected no fault/,
    )
    expect(record.doubts).toMatchObject([{ code: 'fault-missing', advice: expect.stringContaining('--nemesis none') }])
    expect((await dryRun(text)).warnings).toEqual([expect.stringContaining("'mine' injects no fault")])
  })

  it('is valid if a run without faults wrote it', async () => {
    const { folder } = await ran('--nemesis', 'none', '--time', '2s', ...LIGHT)
    expect((await ran('--nemesis', join(folder, 'plan.yaml'), ...LIGHT)).record.verdict).toBe('valid')
  })
})

describe('a step that awaits a leader without a majority', () => {
  it.each([
    ['[{ kill: n1 }, { pause: n2 }, { when: new-leader, within: 2s }]', 'faults had stopped n1 and n2'],
    [
      '[{ kill: n1 }, { isolate: n2 }, { at: 4s, choose: leader, within: 1s }]',
      'stopped n1, and cut links between n2 and n3',
    ],
  ])('gets the reason from the run and from the dry run: %s', async (text, cause) => {
    const { record } = await ran('--nemesis', fileOf(text), ...LIGHT)
    const { sentence, advice } = record.doubts.find(({ code }) => code === 'plan-not-followed')
    expect(sentence).toContain(cause)
    expect(advice).not.toContain('within')
    const { warnings, timeline } = await dryRun(text)
    expect(warnings).toEqual([expect.stringMatching(/mine\.yaml:1: .*no node can reach a majority/)])
    expect(timeline.map(({ did }) => did)).toEqual(['inject', 'inject'])
  })

  it.each([
    ['a heal that comes only after it', '[{ kill: majority }, { when: new-leader }, { at: 9s, heal: all }]', 1],
    ['a heal that comes too late', '[{ kill: majority, for: 40s, background: true }, { when: new-leader }]', 1],
    ['rounds that kill each leader', '[{ when: new-leader, times: 4, after: 1s, kill: it }]', 1],
    ['rounds that pause each leader', '[{ when: new-leader, times: 9, after: 1s, pause: it, for: 4s }]', 0],
    ['a timed heal', '[{ kill: majority, for: 9s, background: true }, { when: new-leader }]', 0],
    ['a heal in another branch', 'parallel: [[{ kill: all }, { choose: leader }], { at: 9s, heal: all }]', 0],
    ['a flapping fault', '[{ partition: all, flap: 5s, for: 40s, background: true }, { when: new-leader }]', 0],
    ['a hub that reaches all nodes', '[{ cut: [[n1, n2, n3, n4], [n1, n2, n3, n4]] }, { when: new-leader }]', 0],
    ['a leader that has not yet stepped down', '[{ kill: followers }, { after: 100ms, pause: leader }]', 0],
  ])('gets the right number of warnings with %s', async (_, text, count) => {
    const { warnings } = await dryRun(text, '--nodes', '5')
    expect(warnings.filter((warning) => warning.includes('majority'))).toHaveLength(count)
  })
})
