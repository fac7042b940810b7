import { afterEach, expect, it, vi } from 'vitest'
import { EnvironmentError } from '../../../harness/core/errors.ts'
import { skipWithoutEngine } from '../../../harness/vitest/test-run.ts'

vi.mock('../../../harness/runtime/docker/engine/engine.ts', () => ({
  connectEngine: () => Promise.reject(new EnvironmentError('NO_ENGINE', 'no engine answers')),
}))

afterEach(() => vi.unstubAllEnvs())

function declareWith(CI, ORDEAL_CONTAINERS, skip = vi.fn()) {
  vi.stubEnv('CI', CI)
  vi.stubEnv('ORDEAL_CONTAINERS', ORDEAL_CONTAINERS)
  return skipWithoutEngine({ name: 'etcd', runtime: 'containers' }, skip)
}

it.each([
  ['', ''],
  ['false', ''],
  ['true', 'optional'],
])("with CI='%s' and ORDEAL_CONTAINERS='%s', a test without an engine is skipped, and says so", async (ci, demand) => {
  const [write, skip] = [vi.spyOn(process.stderr, 'write').mockReturnValueOnce(true), vi.fn()]
  await declareWith(ci, demand, skip)
  expect(write).toHaveBeenLastCalledWith(expect.stringContaining('etcd is skipped: no engine answers'))
  expect(skip).toHaveBeenCalledOnce()
})

it.each([
  ['true', ''],
  ['1', ''],
  ['', 'required'],
])("with CI='%s' and ORDEAL_CONTAINERS='%s', a test without an engine fails", async (ci, demand) => {
  await expect(declareWith(ci, demand)).rejects.toMatchObject({
    code: 'NO_ENGINE',
    hint: expect.stringContaining('ORDEAL_CONTAINERS=optional'),
  })
})

it('a misspelt ORDEAL_CONTAINERS is refused', async () => {
  await expect(declareWith('', 'requierd')).rejects.toMatchObject({ code: 'BAD_OPTION' })
})
