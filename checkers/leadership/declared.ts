/** Declares the anomalies of the leadership checker. In the samples, each process stands for one node. */
import type { DeclaredAnomalies, SampleOperation } from '../../harness/contracts/checker.ts'
import { USUAL_ELECTION } from '../../harness/core/election.ts'

const leads = (process: number, token: number | null, lease = {}): SampleOperation => ({
  f: 'leads',
  process,
  key: null,
  returns: { token, ...lease },
})
const act = (process: number, value: number): SampleOperation => ({ f: 'act', process, key: null, value })
const commit = (process: number, token: number, position: number): SampleOperation => ({
  f: 'commit',
  process,
  key: null,
  value: { token, value: process },
  returns: { token, position },
})

const HANDOVER = [leads(0, 1), leads(1, 2)]
const facts = { election: { ...USUAL_ELECTION, electsWithinMs: 0, isBoundExact: true } } as const
const ONE_REMAINS = [...HANDOVER, 'final', leads(0, null), leads(1, 2)] as const

export const LEADERSHIP_ANOMALIES: DeclaredAnomalies = {
  'two-values-chosen': {
    meaning: 'two values were committed at one position',
    samples: [
      {
        invalid: [...HANDOVER, commit(0, 1, 7), commit(1, 2, 7)],
        valid: [...HANDOVER, commit(0, 1, 7), commit(1, 2, 8)],
      },
    ],
  },
  'two-leaders': {
    meaning: 'two nodes were leader of one term',
    samples: [{ invalid: [leads(0, 1), leads(1, 1)], valid: HANDOVER }],
  },
  'deposed-leader-commits': {
    meaning: 'a leader committed a request that began after a commit of its successor',
    samples: [
      {
        invalid: [...HANDOVER, commit(1, 2, 8), commit(0, 1, 7)],
        valid: [...HANDOVER, commit(1, 2, 8), { ...commit(0, 1, 7), returns: null }],
      },
    ],
  },
  'token-went-back': {
    meaning:
      'a node led with a lower token than before, or with its old token after it was replaced and had stepped down',
    samples: [{ invalid: [leads(0, 2), leads(0, 1)], valid: [leads(0, 2), leads(1, 1)] }],
  },
  'lease-ended-early': {
    meaning: 'a node led while the lease of its predecessor was still valid',
    samples: [
      { invalid: [leads(0, 1, { validMs: 1 }), leads(1, 2)], valid: [leads(0, 1, { validMs: 0 }), leads(1, 2)] },
    ],
  },
  'stale-effect': {
    meaning: 'the outside resource accepted a write of a deposed leader after a write of its successor',
    samples: [
      {
        facts: { isUnfenced: true },
        invalid: [...HANDOVER, act(1, 2), act(0, 1)],
        valid: [...HANDOVER, act(0, 1), act(1, 2)],
      },
    ],
  },
  overlap: {
    meaning: 'two nodes believed at the same time that they led',
    samples: [
      {
        facts: { election: { ...USUAL_ELECTION, exclusiveUnder: [] } },
        invalid: [...HANDOVER, leads(0, 1)],
        valid: [...HANDOVER, leads(0, 3)],
      },
    ],
  },
  'no-leader': {
    meaning: 'a healed majority elected no leader in time',
    samples: [{ facts, invalid: [...HANDOVER, 'final', leads(0, null), leads(1, null)], valid: ONE_REMAINS }],
  },
  'leaders-remain': {
    meaning: 'a healed cluster still had several leaders when its time was over',
    samples: [{ facts, invalid: [...HANDOVER, 'final', leads(0, 1), leads(1, 2)], valid: ONE_REMAINS }],
  },
}
