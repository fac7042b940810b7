/** These tests run directed scenarios on the simulated raft-kv, as `ordeal guarantees` does. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { prepareAttempts } from '../../../../harness/execute/guarantees/prepare-attempts.ts'
import { simulate } from '../../../../harness/execute/guarantees/simulated-attempt.ts'
import { type SimulatedForm, simulatedForms } from '../../../../harness/execute/guarantees/simulated-attempts.ts'
import { ordealHere, temporaryFolder } from '../../../support/ordeal-command.ts'

const SYSTEM = { system: 'raft-kv' }
const SMALL = 'leader-crash-after-commit:small'

async function forms(names: readonly string[], repeat: number, out = temporaryFolder()): Promise<SimulatedForm[]> {
  const found: SimulatedForm[] = []
  for await (const form of simulatedForms(prepareAttempts(names, SYSTEM, 1), { repeat, out }, {})) found.push(form)
  return found
}

describe('every form of every guarantee on raft-kv', () => {
  const names = prepareAttempts([], SYSTEM, 1).map(({ spec }) => `${spec.scenario}:${spec.form}`)

  it.each(names)('%s reaches its situation at the first try and holds, for each of ten seeds', async (name) => {
    const [form] = await forms([name], 10)
    expect(form?.results.map(({ outcome, verdict, tries }) => `${outcome} ${verdict} ${tries}`)).toEqual(
      Array.from({ length: 10 }, () => 'held valid 1'),
    )
  })
})

describe('a directed scenario catches a planted bug and names the affected log entry', () => {
  it.each<readonly [bug: string, scenario: string, fact: string]>([
    ['commit-old-term-by-count', 'old-term-entry-overwritten:figure-8d', 'never-committed'],
    ['vote-without-log-check', 'leader-crash-after-commit:full', 'entry-survives'],
    ['ack-on-leader-write', 'minority-write-rolled-back:client-deadline', 'write-not-acknowledged'],
    ['no-conflict-truncation', 'old-term-entry-overwritten:figure-8d', 'd-overwritten-by-the-rival'],
    ['readindex-before-own-term-commit', 'leader-crash-after-commit:full', 'first-read-sees-it'],
    ['apply-uncommitted', 'minority-write-rolled-back:client-deadline', 'never-seen'],
    ['log-before-fsync', 'power-loss-after-commit:bare-majority', 'follower-kept-it-on-disk'],
    ['new-leader-drops-uncommitted', 'leader-crash-after-commit:packets', 'entry-survives'],
  ])('%s by %s', async (bug, scenario, name) => {
    const out = temporaryFolder()
    const args = ['guarantees', scenario, '--system', 'raft-kv', '--set', `bug=${bug}`, '--seed', '1', '--out', out]
    const { exitCode, stdout } = await ordealHere(args)
    expect([exitCode, stdout]).toEqual([1, expect.stringContaining('guarantee violated')])
    const record = JSON.parse(readFileSync(join(out, 'latest', 'record.json'), 'utf8'))
    expect(record.outcome).toBe('violated')
    const fact = record.facts.find((each: { name: string }) => each.name === name)
    expect(fact).toMatchObject({ kind: 'held', status: 'refuted' })
    const { T, i } = record.story.numbers
    expect(fact.sentence).toContain(`(${T}, ${i})`)
  })
})

describe('simulated attempts', () => {
  it('give the same result for the same seed, and a different duration for another seed', () => {
    const [prepared] = prepareAttempts([SMALL], { ...SYSTEM, seed: '7' }, 1)
    if (prepared === undefined) throw new Error('nothing was planned')
    expect(simulate(prepared)).toEqual(simulate(prepared))
    const other = { ...prepared, spec: { ...prepared.spec, seed: 8 } }
    expect(simulate(other).seconds).not.toBe(simulate(prepared).seconds)
  })

  it('arrive in the order of their seeds, with and without worker threads', async () => {
    const [many] = await forms([SMALL], 210)
    const [few] = await forms([SMALL], 30)
    expect(many?.results).toHaveLength(210)
    expect(many?.results.slice(0, 30)).toEqual(few?.results)
  })

  it('keep only the files of the first attempt if all of them hold', async () => {
    const out = temporaryFolder()
    const [held] = await forms([SMALL], 3, out)
    expect(held?.kept).toHaveLength(1)
    expect(readdirSync(join(out, 'leader-crash-after-commit-small')).filter((name) => name !== 'latest')).toEqual([
      expect.stringMatching(/-1-try1$/),
    ])
  })

  it.each([50, 400])('stop early when the signal aborts a series of %i', async (repeat) => {
    const stop = new AbortController()
    const plans = prepareAttempts([SMALL], SYSTEM, 1)
    let finished = 0
    const onProgress = () => {
      finished++
      stop.abort(new Error('interrupted'))
    }
    const running = simulatedForms(
      plans,
      { repeat, out: temporaryFolder() },
      { onProgress, signal: stop.signal },
    ).next()
    await expect(running).rejects.toThrow('interrupted')
    // With 200 attempts or more, they run in worker threads that report in batches, so more than one may finish before
    // the abort.
    expect(finished).toBeLessThan(repeat < 200 ? 2 : repeat)
  })
})

describe('ordeal guarantees on a simulated system', () => {
  it('prints the outcome with the seed, and checking or replaying the stored attempt gives the same result', async () => {
    const out = temporaryFolder()
    const finished = await ordealHere(['guarantees', SMALL, '--system', 'raft-kv', '--seed', '7', '--out', out])
    expect([finished.exitCode, finished.stdout]).toEqual([0, expect.stringContaining('raft-kv, 3 nodes, seed 7')])
    expect(finished.stdout).toContain('guarantee held')
    const folder = join(out, 'latest')
    const record = readFileSync(join(folder, 'record.json'), 'utf8')
    const checked = await ordealHere(['check', folder, '--json'])
    expect([checked.exitCode, JSON.parse(checked.stdout)]).toEqual([0, JSON.parse(record)])
    expect((await ordealHere(['report', folder])).exitCode).toBe(0)
    const { replay } = JSON.parse(record) as { readonly replay: string }
    const again = await ordealHere([...replay.split(' ').slice(1), '--out', out])
    expect(again.stdout.split('  report')[0]).toBe(finished.stdout.split('  report')[0])
  })

  it('prints the counts and the folders of the kept attempts with --json', async () => {
    const args = ['guarantees', SMALL, '--system', 'raft-kv', '--seed', '7', '--repeat', '3', '--json']
    const { stdout } = await ordealHere([...args, '--out', temporaryFolder()])
    expect(JSON.parse(stdout)).toEqual([
      expect.objectContaining({ plays: 3, reached: 3, firstTry: 3, held: 3, violated: 0, kept: [expect.any(String)] }),
    ])
  })
})
