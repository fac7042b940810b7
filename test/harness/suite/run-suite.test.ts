import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished, vi } from 'vitest'
import { EnvironmentError } from '../../../harness/core/errors.ts'
import { type Execution, runShard } from '../../../harness/suite/run-suite.ts'
import { Scheduler } from '../../../harness/suite/scheduler.ts'
import { temporaryFolder } from '../../support/ordeal-command.ts'

const MINUTE_MS = 60_000

it('a suite gets each image just before its first run, outside the budget, and goes on if it cannot get one', async () => {
  let nowMs = 0
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => nowMs)
  onTestFinished(() => clock.mockRestore())
  const events: string[] = []
  const cells = ['a', 'missing', 'b'].map((name) => ({
    name,
    seeds: name === 'missing' ? [1] : [1, 2],
    leastMs: 0,
    system: { name, runtime: 'containers' },
    async getImages() {
      events.push(`image ${name}`)
      nowMs += 60 * MINUTE_MS
      if (name === 'missing') throw new EnvironmentError('IMAGE_MISSING', 'there is no image')
    },
    async run(seed: number) {
      events.push(`run ${name}`)
      nowMs += MINUTE_MS
      return { seed, verdict: 'valid', status: 'passed' }
    },
  }))
  const [budgetMs, directory] = [5 * MINUTE_MS, temporaryFolder()]
  const scheduler = new Scheduler(cells, { shard: { index: 1, total: 1 }, budgetMs, retries: 0, firstSeed: 1 })
  const execution = { cells, budgetMs, directory, command: '' } as unknown as Execution
  await runShard(scheduler, execution, { signal: new AbortController().signal })
  expect(events).toEqual(['image a', 'run a', 'image missing', 'image b', 'run b', 'run a', 'run b'])
  const attempts = readFileSync(join(directory, 'journal.jsonl'), 'utf8')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line))
  expect(attempts.map(({ seconds, error }) => seconds ?? error)).toEqual([
    60,
    expect.stringContaining('there is no image'),
    60,
    60,
    60,
  ])
})
