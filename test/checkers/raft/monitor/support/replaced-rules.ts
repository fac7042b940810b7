/** Runs standard campaign cases of raft-kv with a replaced rule, which one of the five monitors of details should report. */

import { partsOf, subjectOf } from '../../../../../harness/execute/campaign/campaign-parts.ts'
import { drawCase } from '../../../../../harness/simulator/campaign/draw/draw-case.ts'
import { runCase } from '../../../../../harness/simulator/campaign/run-case.ts'
import { RAFT_RULES } from '../../../../../systems/raft-kv/raft/rules.ts'
import { raftKvWith } from '../../../../systems/raft-kv/broken.ts'

const LEASES = { reads: 'lease', 'check-quorum': 'on' }
const READ_INDEX = { reads: 'linearizable' }

/** Each mistake has the monitor that should report it, the settings that it needs, and a short case that shows it. */
export const MISTAKES = {
  'a leader counts its own unsynced copy': {
    checker: 'commit-quorum',
    rules: { leaderHolds: (_stable, last) => last },
    seed: 4,
  },
  'a follower acknowledges before its sync': {
    checker: 'commit-quorum',
    rules: { waitsForDisk: ({ type }) => ['request-vote', 'vote'].includes(type) },
    seed: 4,
  },
  'the name of a new log file is not synced': {
    checker: 'election-quorum',
    rules: { syncs: (what) => what !== 'file names' },
    seed: 4,
  },
  'a vote is sent before its sync': {
    checker: 'election-quorum',
    rules: { waitsForDisk: (message) => message.type !== 'vote' && RAFT_RULES.waitsForDisk(message) },
    seed: 4,
  },
  'half of the voters are a majority': {
    checker: 'election-quorum',
    rules: { isMajority: (count, size) => 2 * count >= size },
    seed: 16,
  },
  'the previous round of heartbeats confirms a read': {
    checker: 'read-index',
    rules: { confirmsRead: (round, acked) => acked >= round - 1 },
    settings: READ_INDEX,
    seed: 1,
  },
  'a read does not wait until its index is applied': {
    checker: 'read-index',
    rules: { mayServeRead: () => true },
    settings: READ_INDEX,
    seed: 1,
  },
  'a lease lasts a whole election timeout': {
    checker: 'lease-safety',
    rules: { leaseUs: (timeoutUs) => timeoutUs },
    settings: LEASES,
    seed: 6,
  },
  'a lease is kept in a transfer': {
    checker: 'lease-safety',
    rules: { keepsLeaseInTransfer: () => true },
    settings: LEASES,
    seed: 16,
  },
  'a follower votes while its leader is alive': {
    checker: 'lease-safety',
    rules: { protectsLeader: () => false },
    settings: LEASES,
    seed: 58,
  },
  'one pre-vote counts twice': {
    checker: 'pre-vote',
    rules: { countVotes: ({ length }) => (length > 1 ? length + 1 : length) },
    settings: { 'pre-vote': 'on' },
    seed: 4,
  },
}

export function caseWith(seed, settings = {}) {
  const drawn = drawCase(seed, subjectOf('raft-kv'), { settings, standard: true })
  return { ...drawn, settings: { ...drawn.settings, bug: 'broken' } }
}

export function runWith(rules, planned, observe) {
  return runCase(planned, { ...partsOf(planned), system: raftKvWith(rules), observe })
}
