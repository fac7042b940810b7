/** The registry of directed scenarios, in the order in which the command line lists them. */
import type { DirectedScenario } from '../contracts/script.ts'
import { confirmedMessageSurvives } from './confirmed-message-survives.ts'
import { deposedLeaderRejoins } from './deposed-leader-rejoins.ts'
import { crashAfterDefragmentation } from './etcd-crashes/after-defragmentation.ts'
import { crashDuringApply } from './etcd-crashes/during-apply.ts'
import { crashDuringCompaction } from './etcd-crashes/during-compaction.ts'
import { abortedRecordsStayHidden } from './kafka/aborted-records.ts'
import { uncommittedRecordCommittedLater } from './kafka/committed-later.ts'
import { writeAfterFailedSend } from './kafka/failed-send.ts'
import { lastReplicaStanding } from './kafka/last-replica.ts'
import { lateTransactionEnd } from './kafka/late-end.ts'
import { uncommittedRecordOverwritten } from './kafka/overwritten.ts'
import { acknowledgedRecordSurvives } from './kafka/survives.ts'
import { laggingNodeLeads } from './lagging-node-leads.ts'
import { leaderCrashAfterCommit } from './leader-crash-after-commit.ts'
import { minorityWriteCommittedLater } from './minority-write-committed-later.ts'
import { minorityWriteRolledBack } from './minority-write-rolled-back.ts'
import { oldTermEntryCommittedIndirectly } from './old-term-entry-committed-indirectly.ts'
import { oldTermEntryOverwritten } from './old-term-entry-overwritten.ts'
import { powerLossAfterCommit } from './power-loss-after-commit.ts'
import { staleReadAfterRetry } from './stale-read-after-retry.ts'
import { staleReadAtRemovedLeader } from './stale-read-at-removed-leader.ts'
import { txnCompactedRangeDiverges } from './txn-compacted-range-diverges.ts'
import { unconfirmedMessageCommittedLater, unconfirmedMessageOverwritten } from './unconfirmed-message.ts'
import { watchAcrossSnapshot } from './watch/across-snapshot.ts'
import { watchOnBlockedStream } from './watch/blocked-stream.ts'
import { watchAfterCompactionCrash, watchCompactedDelete } from './watch/compacted-delete.ts'
import { watchCreationRace } from './watch/creation-race.ts'
import { watchProgressRequest } from './watch/progress-request.ts'
import { watchFromFutureRevision } from './watch-from-future-revision.ts'
import { writeSkewAfterManyCommits } from './write-skew-after-many-commits.ts'
import { youngQueueKilled } from './young-queue-killed.ts'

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
]
