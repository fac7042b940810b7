/** The registry of directed scenarios, in the order in which the command line lists them. */

import type { DirectedScenario } from '../harness/contracts/script.ts'
import { OUTSIDE_SCENARIOS } from '../nemesis/scenarios/outside/scenarios.ts'
import { leaderCrashAfterCommit } from '../nemesis/scenarios/raft/leader-crash-after-commit.ts'
import { minorityWriteCommittedLater } from '../nemesis/scenarios/raft/minority-write-committed-later.ts'
import { minorityWriteRolledBack } from '../nemesis/scenarios/raft/minority-write-rolled-back.ts'
import { oldTermEntryCommittedIndirectly } from '../nemesis/scenarios/raft/old-term-entry-committed-indirectly.ts'
import { oldTermEntryOverwritten } from '../nemesis/scenarios/raft/old-term-entry-overwritten.ts'
import { powerLossAfterCommit } from '../nemesis/scenarios/raft/power-loss-after-commit.ts'
import { crashAfterDefragmentation } from './etcd/scenarios/crashes/after-defragmentation.ts'
import { crashDuringApply } from './etcd/scenarios/crashes/during-apply.ts'
import { crashDuringCompaction } from './etcd/scenarios/crashes/during-compaction.ts'
import { staleReadAfterRetry } from './etcd/scenarios/stale-read-after-retry.ts'
import { staleReadAtRemovedLeader } from './etcd/scenarios/stale-read-at-removed-leader.ts'
import { txnCompactedRangeDiverges } from './etcd/scenarios/txn-compacted-range-diverges.ts'
import { watchAcrossSnapshot } from './etcd/scenarios/watch/across-snapshot.ts'
import { watchOnBlockedStream } from './etcd/scenarios/watch/blocked-stream.ts'
import { watchAfterCompactionCrash, watchCompactedDelete } from './etcd/scenarios/watch/compacted-delete.ts'
import { watchCreationRace } from './etcd/scenarios/watch/creation-race.ts'
import { watchFromFutureRevision } from './etcd/scenarios/watch/future-revision.ts'
import { watchProgressRequest } from './etcd/scenarios/watch/progress-request.ts'
import { abortedRecordsStayHidden } from './kafka/scenarios/aborted-records.ts'
import { uncommittedRecordCommittedLater } from './kafka/scenarios/committed-later.ts'
import { writeAfterFailedSend } from './kafka/scenarios/failed-send.ts'
import { lastReplicaStanding } from './kafka/scenarios/last-replica.ts'
import { lateTransactionEnd } from './kafka/scenarios/late-end.ts'
import { uncommittedRecordOverwritten } from './kafka/scenarios/overwritten.ts'
import { acknowledgedRecordSurvives } from './kafka/scenarios/survives.ts'
import { writeSkewAfterManyCommits } from './postgres/scenarios/write-skew-after-many-commits.ts'
import { confirmedMessageSurvives } from './rabbitmq/scenarios/confirmed-message-survives.ts'
import { deposedLeaderRejoins } from './rabbitmq/scenarios/deposed-leader-rejoins.ts'
import {
  unconfirmedMessageCommittedLater,
  unconfirmedMessageOverwritten,
} from './rabbitmq/scenarios/unconfirmed-message.ts'
import { youngQueueKilled } from './rabbitmq/scenarios/young-queue-killed.ts'
import { laggingNodeLeads } from './zookeeper/scenarios/lagging-node-leads.ts'

export const SCENARIOS: readonly DirectedScenario[] = [
  leaderCrashAfterCommit,
  powerLossAfterCommit,
  minorityWriteRolledBack,
  minorityWriteCommittedLater,
  oldTermEntryOverwritten,
  oldTermEntryCommittedIndirectly,
  acknowledgedRecordSurvives,
  uncommittedRecordOverwritten,
  uncommittedRecordCommittedLater,
  confirmedMessageSurvives,
  unconfirmedMessageOverwritten,
  unconfirmedMessageCommittedLater,
  staleReadAfterRetry,
  staleReadAtRemovedLeader,
  crashDuringApply,
  crashAfterDefragmentation,
  crashDuringCompaction,
  txnCompactedRangeDiverges,
  watchFromFutureRevision,
  watchProgressRequest,
  watchAcrossSnapshot,
  watchOnBlockedStream,
  watchCompactedDelete,
  watchAfterCompactionCrash,
  watchCreationRace,
  deposedLeaderRejoins,
  youngQueueKilled,
  writeSkewAfterManyCommits,
  laggingNodeLeads,
  lateTransactionEnd,
  writeAfterFailedSend,
  abortedRecordsStayHidden,
  lastReplicaStanding,
  ...OUTSIDE_SCENARIOS,
]
