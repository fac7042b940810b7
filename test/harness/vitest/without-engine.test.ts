import { expect, it, vi } from 'vitest'
import { EnvironmentError } from '../../../harness/core/errors.ts'
import { skipWithoutEngine } from '../../../harness/vitest/test-run.ts'

vi.mock('../../../harness/runtime/docker/engine/engine.ts', () => ({
  connectEngine: () => Promise.reject(new EnvironmentError('NO_ENGINE', 'no engine answers')),
}))

it('a test that is skipped for lack of an engine says so on stderr, whichever reporter is used', async () => {
  vi.stubEnv('ORDEAL_CONTAINERS', '')
  const [write, skip] = [vi.spyOn(process.stderr, 'write').mockReturnValueOnce(true), vi.fn()]
  await skipWithoutEngine({ name: 'etcd', runtime: 'containers' }, skip)
  expect(write).toHaveBeenCalledWith(expect.stringContaining('etcd is skipped: no engine answers'))
  expect(skip).toHaveBeenCalledOnce()
})
