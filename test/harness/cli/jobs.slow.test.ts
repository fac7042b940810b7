import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { inJobs } from '../../../harness/cli/jobs.ts'
import { HISTORY_FILE } from '../../../harness/run/store/store.ts'
import { undoAll } from '../../../harness/runtime/host/cleanup.ts'
import { removeDeadRuns } from '../../../harness/runtime/start.ts'
import { temporaryFolder } from '../../support/ordeal-command.ts'
import { ROOT } from '../../support/source-files.ts'

vi.mock('../../../harness/runtime/start.ts', () => ({ removeDeadRuns: vi.fn(async () => {}) }))

const MODULE = `import { once } from 'node:events'
import { writeFile } from 'node:fs/promises'
import { undoLater } from '${pathToFileURL(join(ROOT, 'harness/runtime/host/cleanup.ts'))}'
import { adoptTrialResults, trialResults } from '${pathToFileURL(join(ROOT, 'harness/runtime/docker/engine-trial.ts'))}'
export const prepareJob = (folder) => async (task, { signal, onBegun, onStarted, onProgress, runsAtOnce }) => {
  if (task === 'pid') return process.pid
  if (task === 'trials') return [...trialResults()]
  if (task === 'try') {
    adoptTrialResults(new Map([['links', { rate: 'refused' }]]))
    return onStarted('prefix')
  }
  undoLater(() => writeFile(folder + '/cleaned', ''))
  onProgress(() => 'running')
  onProgress(() => 'waiting for n1', true)
  onBegun(folder)
  await once(signal, 'abort')
  return runsAtOnce()
}`

describe('a job', { timeout: 120_000 }, () => {
  let [folder, run] = []
  beforeEach(() => {
    folder = temporaryFolder()
    writeFileSync(join(folder, 'job.mjs'), MODULE)
    run = inJobs(pathToFileURL(join(folder, 'job.mjs')).href, folder)
    removeDeadRuns.mockClear()
  })
  afterEach(undoAll)

  it('that is killed has its cluster removed and is replaced, and its run may be retried only if it recorded nothing', async () => {
    const killed = async () => {
      const pid = await run('pid', {})
      return run('wait', { onBegun: () => process.kill(pid, 'SIGKILL') }).catch((error) => error)
    }
    expect(await killed()).toMatchObject({ code: 'WORKER_ENDED', message: expect.stringContaining('SIGKILL') })
    expect(removeDeadRuns).toHaveBeenCalledOnce()
    writeFileSync(join(folder, HISTORY_FILE), '{}')
    expect(await killed()).toMatchObject({ code: 'NOT_CHECKED' })
  })

  it('passes on urgent progress, and knows of a neighbour that came and went', async () => {
    const [stopping, urgent] = [new AbortController(), []]
    const runsAtOnce = await run('wait', {
      signal: stopping.signal,
      onProgress: (text, isUrgent) => {
        if (!isUrgent) return
        urgent.push(text())
        run('pid', {}).then(() => stopping.abort())
        urgent.push(text())
      },
    })
    expect([runsAtOnce, urgent]).toEqual([2, ['waiting for n1', 'waiting for n1 · 2 running']])
  })

  it('hands the results of its trials to a job that starts later', async () => {
    const later = Promise.withResolvers()
    await run('try', { onStarted: () => later.resolve(run('trials', {})) })
    expect(await later.promise).toEqual([['links', { rate: 'refused' }]])
  })

  it('cleans up by itself and ends when its parent hangs up', async () => {
    const pid = await run('pid', {})
    await new Promise((onBegun) => run('wait', { onBegun }).catch(() => {}))
    expect(await undoAll()).toEqual([])
    expect(existsSync(join(folder, 'cleaned'))).toBe(true)
    expect(() => process.kill(pid, 0)).toThrow('ESRCH')
    expect(removeDeadRuns).not.toHaveBeenCalled()
  })
})
