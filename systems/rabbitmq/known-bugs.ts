/**
 * Lists RabbitMQ's known bugs (docs/findings/README.md). The loss of a newly declared queue is not listed, since runs
 * wait until their queues are stored and no version has a fix.
 */
import { FILE_SYSTEM } from '../../harness/contracts/file-system.ts'
import type { KnownBug } from '../../harness/contracts/known-bug.ts'
import { KILLS } from '../fault-groups.ts'

const PUBLISHES = ['publish', 'emit']

export const knownBugs: readonly KnownBug[] = [
  {
    name: 'rabbitmq/ra#508',
    what: 'a quorum queue can lose confirmed messages after its leader is killed',
    isIn: (version) => version === '4.0.5',
    newer: '4.2.5',
    scenario: 'deposed-leader-rejoins',
    anomalies: ['lost', 'missed'],
    needs: {
      functions: PUBLISHES,
      faults: KILLS,
      setup: ({ settings, nodes }) => nodes >= 3 && settings['queue-type'] === 'quorum',
    },
  },
  {
    name: 'rabbitmq/ra#649',
    what: 'a replica crashes at each start if its queue was being deleted when its node stopped',
    isIn: (version) => version === '4.0.5' || version === '4.3.6',
    crashes: ['crash-bad-return-from-state-function-in-gen-statem-loop-state-callback-23e7c6'],
  },
  {
    what: 'a former leader delivers an uncommitted entry in place of a confirmed message',
    isIn: (version) => version === '4.3.6',
    crashes: ['crash-function-clause-in-rabbit-fifo-get-msg-from-cmd-aaf49c'],
    losesData: true,
  },
  {
    what: 'a node exits during its start if it loses a peer just then',
    isIn: (version) => version === '4.3.6',
    crashes: ['crash-case-clause-in-rabbit-khepri-check-cluster-689203'],
  },
  {
    what: 'a follower crashes if its queue is deleted long before it has stored its log',
    isIn: (version) => version === '4.3.6',
    crashes: ['crash-case-clause-in-ra-server-proc-terminating-7b43e0'],
  },
  {
    what: 'the write-ahead log can crash when a former leader returns',
    isIn: (version) => version === '4.2.5',
    newer: '4.3.6',
    crashes: ['crash-cannot-extend-in-ra-range-extend-f66dda'],
  },
  {
    what: 'a power loss can delete confirmed messages, because the names of new log files are not synced',
    isIn: (version) => version === '4.2.5',
    newer: '4.3.6',
    anomalies: ['lost', 'missed', 'committed-entries-differ'],
    // On ext4 and XFS, the first sync of a file saves its name too (docs/findings/rabbitmq-power.md).
    needs: {
      functions: PUBLISHES,
      faults: ['power'],
      setup: ({ settings }) => settings[FILE_SYSTEM] === 'posix' && settings['queue-type'] === 'quorum',
    },
  },
  {
    what: 'a node that loses power just after it has repaired its file meta.dets does not start again',
    isIn: (version) => version === '4.2.5' || version === '4.3.6',
    // The first is the crash on an empty file, as XFS leaves it, and the second that on the zeros of ext4.
    crashes: ['crash-badmatch-in-ra-log-meta-init-a34429', 'crash-badmatch-in-ra-log-meta-init-76ce27'],
    losesData: true,
    // The metadata store has such a file too, so the type of the queues does not matter.
    needs: { functions: PUBLISHES, faults: ['power'] },
  },
  {
    what: 'a node that loses power while it writes the header of a new segment does not start again',
    isIn: (version) => version === '4.2.5',
    crashes: [
      'crash-segment-writer-segment-write-in-ra-log-segment-writer-handle-b49af5',
      'crash-segment-writer-segment-write-in-gen-batch-server-init-it-3fdd33',
      'crash-segment-writer-segment-write-in-application-master-init-b6e32a',
    ],
    losesData: true,
    // XFS stores a file's size only after its data, so it leaves an empty segment, which the node deletes.
    needs: { functions: PUBLISHES, faults: ['power'], setup: ({ settings }) => settings[FILE_SYSTEM] !== 'xfs' },
  },
  {
    what: 'a channel divides by zero if its node cannot list the members of the cluster',
    isIn: (version) => version === '4.2.5',
    crashes: ['crash-badarith-in-rabbit-node-monitor-majority-82820b'],
  },
  {
    what: "Erlang's module dets can report a bug of its own while the disk fails",
    isIn: (version) => version === '4.2.5',
    crashes: ['crash-badmatch-in-ra-log-meta-handle-batch-2c062b'],
  },
  {
    what: 'a classic queue crashes at each start if a power loss has left zeros in the header of a segment',
    isIn: (version) => version === '4.3.6',
    crashes: ['crash-case-clause-in-rabbit-classic-queue-store-v2-8bc4b9'],
    losesData: true,
  },
  {
    what: 'the removal of a member crashes if a starting node applies the deletion of its queue',
    isIn: (version) => version === '4.3.6',
    crashes: ['crash-badmatch-in-ra-server-proc-terminate-78e778'],
  },
]

/** These functions answer a GET of the management API, or encode any of its answers. A crash in them ends only that request. */
const MAKES_ANSWER =
  /^(cowboy_rest:set_resp_body|rabbit_mgmt_util:reply0?|rabbit_mgmt_wm_\w+:to_json|(rabbit_mgmt_wm_quorum_queue_status|thoas_encode):\w+)$/

export function isCrashOfObservation(process: string | undefined, frames: readonly string[]): boolean {
  return process === 'cowboy_stream_h' && frames.some((frame) => MAKES_ANSWER.test(frame))
}
