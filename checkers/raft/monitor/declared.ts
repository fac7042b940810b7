/**
 * The meanings of the anomalies that only the simulator's monitors and the forms from outside report. Both watch a
 * running cluster, so these have no sample histories.
 */
export const MONITOR_MEANINGS: ReadonlyMap<string, string> = new Map([
  ['acknowledged-entry-lost', 'a node acknowledged an entry, and its log lost it although no later leader replaced it'],
  ['leader-lacks-committed-entry', 'the log of a leader lacks an entry that was committed in an earlier term'],
  ['applied-entries-differ', 'two nodes applied different entries at one index'],
  ['two-leaders', 'two nodes were leader of one term'],
  ['vote-forgotten', 'a node restarted without its vote in the current term'],
  ['applied-went-back', 'the applied index of a running node went back'],
  ['applied-beyond-commit', 'a node applied an entry that it did not know to be committed'],
  ['commit-beyond-log', 'a commit index is beyond the end of the log'],
  ['committed-before-synced', 'an entry was committed before a majority of each set of voters had synced it'],
  ['elected-without-quorum', 'a node became leader without the votes of a majority of each set of voters in its term'],
  ['elected-before-synced', 'a node became leader by votes that their voters had not synced'],
  ['read-not-confirmed', 'a read was released although no quorum had confirmed the leader since the read began'],
  ['read-behind-commit', 'a read got an index or a state that lacks an entry that was committed before it began'],
  ['leases-overlap', 'a node used its lease after the leader of a higher term had been elected'],
  [
    'lease-unsafe',
    'a lease was too long for the promised drift, was used after a handover, or a follower voted during it',
  ],
  ['pre-vote-changed-term', 'a pre-vote, or a reply to one, changed the term of a node without a real election'],
  ['voters-differ-from-log', 'a node counts other voters than those of the latest configuration in its log'],
  ['changes-overlap', 'a leader changed the voters before the previous change was committed'],
  ['change-before-own-commit', 'a leader began to change the voters before it had committed an entry of its term'],
  ['no-leader', 'a healed majority elected no leader in time'],
  ['no-write-served', 'a healed majority served no write in time'],
  ['majority-stalled', 'a connected majority acknowledged no write in time, in a form from outside'],
  ['no-read-served', 'a healed majority served no linearizable read in time'],
  ['logs-stay-different', 'the logs of a healed cluster did not become equal in time'],
])
