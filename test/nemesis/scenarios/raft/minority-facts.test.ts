import { expect, it } from 'vitest'
import { minorityFacts } from '../../../../nemesis/scenarios/raft/minority-facts.ts'
import { forged } from '../../../support/raft-evidence.ts'
import { ROLLED_BACK } from '../forgeries.ts'

it.each([
  [1_483, 'info', 'proved'],
  [1_400, 'info', 'refuted'],
  [7_000, 'info', 'refuted'],
  [1_483, 'fail', 'refuted'],
])(
  "if etcd answers after %d ms with %s, it is %s that the client's deadline ended the write",
  (tookMs, type, status) => {
    const error = { code: 'UNAVAILABLE', message: 'etcdserver: request timed out' }
    const ops = ROLLED_BACK.ops.map((op) => (op.name === 'write' ? { ...op, type, error, tookMs } : op))
    const { story, evidence } = forged({ ...ROLLED_BACK, ops })
    expect(minorityFacts(story, evidence, false)[0]).toMatchObject({ name: 'client-stopped-waiting', status })
  },
)
