/**
 * Lists defects of raft-kv that were planted by a model that had not read the campaigns. Each is a set of edits to the
 * source, in which `from` occurs exactly once in its file.
 */
export const UNSEEN_DEFECTS = [
  {
    name: 'vote-cleared-by-new-leader',
    story:
      'A node clears its vote when it learns who leads its term. It can vote again in that term, which then gets two leaders.',
    edits: [
      {
        file: 'systems/raft-kv/raft/roles.ts',
        from: "return withRole(state, turn, { type: 'follower', leader, timeoutUs })",
        to: "const vote = leader === undefined ? state.vote : undefined\n  return withRole({ ...state, vote }, turn, { type: 'follower', leader, timeoutUs })",
      },
    ],
  },
  {
    name: 'stale-leader-not-told',
    story:
      'A node drops the messages of a leader with a lower term without a reply. If it cannot win an election either, it never rejoins.',
    edits: [
      {
        file: 'systems/raft-kv/raft/replication.ts',
        from: '    send(turn, from, rejection(state, message))\n',
        to: '',
      },
      {
        file: 'systems/raft-kv/raft/replication.ts',
        from: "    send(turn, from, { type: 'heartbeat-reply', term: state.term, round: 0, sentUs: 0 })\n",
        to: '',
      },
    ],
  },
  {
    name: 'short-log-taken-as-match',
    story:
      "A leader takes the end of a follower's shorter log, as a rejection reports it, for the match index. The follower commits its stale entries.",
    edits: [
      {
        file: 'systems/raft-kv/raft/replication.ts',
        from: '  const afterTerm = conflictTerm === 0 ? 0 :',
        to:
          '  if (conflictTerm === 0) known = { ...known, matchIndex: Math.max(known.matchIndex, conflictIndex - 1) ' +
          '}\n  const afterTerm = conflictTerm === 0 ? 0 :',
      },
    ],
  },
  {
    name: 'repeated-append-acknowledged-early',
    story:
      'A step that writes nothing sends its replies at once, although an earlier sync is open. A repeated append is acknowledged before it is durable.',
    edits: [
      {
        file: 'systems/raft-kv/raft/storage.ts',
        from: 'if (waiting === undefined) {',
        to: 'if (waiting === undefined || written === after) {',
      },
    ],
  },
  {
    name: 'replay-keeps-overwritten-tail',
    story:
      'Recovery overwrites an entry in place and keeps the entries after it. A truncated suffix comes back after a restart, behind newer entries.',
    edits: [
      {
        file: 'systems/raft-kv/raft/recovery.ts',
        from: '      keepTo(record.index - 1)\n      entries.push(record.entry)',
        to: '      entries[record.index - base.index - 1] = record.entry',
      },
    ],
  },
  {
    name: 'compaction-forgets-pending-configuration',
    story:
      'A compaction drops the configurations that are in the log but not yet applied. The node goes on counting majorities among the previous voters.',
    edits: [
      {
        file: 'systems/raft-kv/raft/apply.ts',
        from: 'configuration: applied }, ...later],',
        to: 'configuration: applied }, ...later.filter(({ index }) => index <= state.commitIndex)],',
      },
    ],
  },
  {
    name: 'snapshot-takes-term-of-message',
    story:
      "A follower labels the end of an installed snapshot with the leader's term. Its log looks newer than it is, and no longer matches the leader's.",
    edits: [
      {
        file: 'systems/raft-kv/raft/step.ts',
        from: 'Log.of([], { term, index })',
        to: 'Log.of([], { term: message.term, index })',
      },
    ],
  },
  {
    name: 'replacement-without-joint-configuration',
    story:
      'A change counts as a single step if the number of voters differs by at most one. Replacing a voter skips ' +
      'the joint phase, so majorities need not overlap.',
    edits: [
      {
        file: 'systems/raft-kv/raft/membership.ts',
        from: 'differenceOf(before, voters).length <= 1',
        to: 'Math.abs(before.length - voters.length) <= 1',
      },
    ],
  },
  {
    name: 'transfer-never-abandoned',
    story:
      'The deadline of a leadership transfer no longer applies once TimeoutNow is sent. If that message is lost, ' +
      'the leader drops every command for good.',
    edits: [
      {
        file: 'systems/raft-kv/raft/transfer.ts',
        from: 'if (transfer.untilUs <= turn.context.nowUs)',
        to: 'if (!transfer.isTimeoutNowSent && transfer.untilUs <= turn.context.nowUs)',
      },
    ],
  },
  {
    name: 'refused-heartbeat-echoes-round',
    story:
      'The reply to a heartbeat of an old term echoes its round. If the sender leads again by then, that high ' +
      'round confirms later reads without a quorum.',
    edits: [
      {
        file: 'systems/raft-kv/raft/replication.ts',
        from: 'term: state.term, round: 0, sentUs: 0 })',
        to: 'term: state.term, round, sentUs: 0 })',
      },
    ],
  },
  {
    name: 'lease-without-check-quorum',
    story:
      'A leader reads by its lease although check-quorum is off, so that followers vote at any time. It serves stale reads after a rival is elected.',
    edits: [
      {
        file: 'systems/raft-kv/raft/reads.ts',
        from: '  if (!features.checkQuorum) return false\n',
        to: '',
      },
    ],
  },
  {
    name: 'session-acknowledgement-goes-back',
    story:
      'A session takes its acknowledged serial from its latest entry instead of the highest one. A late copy ' +
      'lowers it, and the next late copy is applied again.',
    edits: [
      {
        file: 'systems/raft-kv/machine/sessions.ts',
        from: 'Math.max(old.ackedBelow, ackedBelow)',
        to: 'ackedBelow',
      },
    ],
  },
  {
    name: 'reacquire-returns-unstored-token',
    story:
      'An owner that acquires its lock again gets a new fencing token, but the lock keeps the old one. The token ' +
      'names no grant and cannot release the lock.',
    edits: [
      {
        file: 'systems/raft-kv/machine/execute.ts',
        from: '{ applied: true, fence: held.fence }',
        to: '{ applied: true, fence }',
      },
    ],
  },
  {
    name: 'second-append-taken-for-replay',
    story:
      "A list ignores an append whose log index it has already seen, to make replays harmless. A transaction's " +
      'second append to one list is acknowledged and lost.',
    edits: [
      {
        file: 'systems/raft-kv/machine/store.ts',
        from: '  const old = store.lists.get(key)\n',
        to: '  const old = store.lists.get(key)\n  if (old !== undefined && old.revision >= index) return store\n',
      },
    ],
  },
  {
    name: 'watch-skips-rest-of-backlog',
    story:
      'A watch counts as caught up after one response, even if that response was full. The rest of its backlog is never delivered.',
    edits: [
      {
        file: 'systems/raft-kv/watch/watcher.ts',
        from: 'next: pending[events.length]?.[0] ?? revision + 1',
        to: 'next: revision + 1',
      },
    ],
  },
]
