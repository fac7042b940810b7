/** The registry of directed scenarios, in the order in which the command line lists them. */

import type { DirectedScenario } from '../contracts/script.ts'
import { crashAfterDefragmentation } from './etcd/crashes/after-defragmentation.ts'
import { crashDuringApply } from './etcd/crashes/during-apply.ts'
import { crashDuringCompaction } from './etcd/crashes/during-compaction.ts'
import { staleReadAfterRetry } from './etcd/stale-read-after-retry.ts'
import { staleReadAtRemovedLeader } from './etcd/stale-read-at-removed-leader.ts'
import { txnCompactedRangeDiverges } from './etcd/txn-compacted-range-diverges.ts'
import { watchAcrossSnapshot } from './etcd/watch/across-snapshot.ts'
import { watchOnBlockedStream } from './etcd/watch/blocked-stream.ts'
import { watchAfterCompactionCrash, watchCompactedDelete } from './etcd/watch/compacted-delete.ts'
import { watchCreationRace } from './etcd/watch/creation-race.ts'
import { watchFromFutureRevision } from './etcd/watch/future-revision.ts'
import { watchProgressRequest } from './etcd/watch/progress-request.ts'
import { abortedRecordsStayHidden } from './kafka/aborted-records.ts'
import { uncommittedRecordCommittedLater } from './kafka/committed-later.ts'
import { writeAfterFailedSend } from './kafka/failed-send.ts'
import { lastReplicaStanding } from './kafka/last-replica.ts'
import { lateTransactionEnd } from './kafka/late-end.ts'
import { uncommittedRecordOverwritten } from './kafka/overwritten.ts'
import { acknowledgedRecordSurvives } from './kafka/survives.ts'
import { OUTSIDE_SCENARIOS } from './outside/scenarios.ts'
import { writeSkewAfterManyCommits } from './postgres/write-skew-after-many-commits.ts'
import { confirmedMessageSurvives } from './rabbitmq/confirmed-message-survives.ts'
import { deposedLeaderRejoins } from './rabbitmq/deposed-leader-rejoins.ts'
import { unconfirmedMessageCommittedLater, unconfirmedMessageOverwritten } from './rabbitmq/unconfirmed-message.ts'
import { youngQueueKilled } from './rabbitmq/young-queue-killed.ts'
import { leaderCrashAfterCommit } from './raft/leader-crash-after-commit.ts'
import { minorityWriteCommittedLater } from './raft/minority-write-committed-later.ts'
import { minorityWriteRolledBack } from './raft/minority-write-rolled-back.ts'
import { oldTermEntryCommittedIndirectly } from './raft/old-term-entry-committed-indirectly.ts'
import { oldTermEntryOverwritten } from './raft/old-term-entry-overwritten.ts'
import { powerLossAfterCommit } from './raft/power-loss-after-commit.ts'
import { laggingNodeLeads } from './zookeeper/lagging-node-leads.ts'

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
