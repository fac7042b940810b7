/** The store of docs/examples/raft, with a switch for each of eleven mistakes that users of Raft libraries make. */
import { setting, store } from './store.ts'

export const MISTAKES = [
  'early-ack', // The leader answers a write before Apply has resolved.
  'apply-first', // The leader changes its state before the write is committed.
  'state-read', // A read only checks that State() is Leader.
  'no-barrier', // A read calls VerifyLeader, but does not wait until earlier entries are applied.
  'memory-log', // The log, the term and the vote are in memory.
  'memory-vote', // The term and the vote are in memory.
  'lost-is-failure', // ErrLeadershipLost is reported as a definite failure.
  'restore-nothing', // Restore ignores the snapshot.
  'live-snapshot', // The state is copied in Persist, and not in Snapshot.
  'restore-merges', // Restore does not clear the old state.
  'no-sync', // Bolt runs with NoSync.
]

export const DEFINITION = store('hashicorp', ['read', 'write', 'cas', 'append', 'add', 'remove'], {
  mistake: setting('the mistake that the store makes', 'none', ...MISTAKES),
  reads: setting('log: a barrier for each read; verify: a barrier in each term, then VerifyLeader', 'log', 'verify'),
  snapshots: setting('often: a snapshot every 0.5 to 1 s, if there are 20 new entries', 'default', 'often'),
  prevote: setting('whether a candidate first asks for pre-votes', 'on', 'off'),
  heartbeats: setting("fast-path: the library's default; main-loop: the example's default", 'fast-path', 'main-loop'),
  followers: setting('what a follower does with a request', 'forward', 'refuse', 'redirect'),
  election: setting("the election timeout; the library's default is 1 s", 'default', '150ms', '10s'),
  unwritten: setting('what a read of an unwritten key returns; plain-set needs an empty list', 'null', 'empty'),
})
