import { expect, it } from 'vitest'
import { loadRunPreparer } from '../../../harness/scenario/prepare-run.ts'

const draft = async (options) => (await loadRunPreparer({ system: 'etcd', nemesis: 'none', ...options })).draft()

it('refuses to compact an etcd that was already running, but not one that it starts', async () => {
  await expect(draft({ workload: 'watch', attach: 'mine' })).rejects.toThrow(/not its own \(.*compact/)
  expect(await draft({ workload: 'watch' })).toMatchObject({ workload: 'watch' })
  expect(await draft({ workload: 'register', attach: 'mine' })).toMatchObject({ workload: 'register' })
})
