import { expect, it, onTestFinished, vi } from 'vitest'
import { linearizability } from '../../../../checkers/linearizability/linearizability.ts'
import { ordealHere, temporaryFolder } from '../../../support/ordeal-command.ts'

it('an expected anomaly hides no worse one in an attempt that is not shown', async () => {
  const search = vi.spyOn(linearizability, 'findHidden').mockReturnValue({ anomalies: [] })
  onTestFinished(() => search.mockRestore())
  const options = [
    '--system=raft-kv',
    '--set=reads=serializable',
    '--seed=1',
    '--repeat=2',
    '--expect=invalid:stale-read',
  ]
  const attempts = () =>
    ordealHere(['guarantees', 'leader-crash-after-commit:small', ...options, `--out=${temporaryFolder()}`])
  expect((await attempts()).exitCode).toBe(0)
  const anomalies = [{ name: 'garbage-read', sentence: 'a read returned 7, which nobody wrote', ops: [] }]
  search.mockReturnValueOnce({ anomalies: [] }).mockReturnValueOnce({ anomalies })
  expect(await attempts()).toMatchObject({ exitCode: 1, stderr: expect.stringContaining('garbage-read') })
})
