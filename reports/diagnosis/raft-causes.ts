/** The usual mistakes in a Raft store, and the clues for and against each. raft-clues.ts explains the names of the clues. */
export type RaftCause = {
  readonly mistake: string
  /** The rule that the mistake breaks, with its place in the Raft paper. */
  readonly rule: string
  /** The cause is considered only if one of these clues was seen. */
  readonly supports: readonly string[]
  /** The mistake can produce these clues too, but they do not point to it. */
  readonly explains?: readonly string[]
  /** A mistake that could explain nearly anything would hide all others, so `explains` counts only with one of these clues. */
  readonly confirmedBy?: readonly string[]
  /** The cause is not named if one of these clues was seen. A race that held contradicts nothing. */
  readonly contradicts?: readonly string[]
}

/** These clues show a lost entry. A stopped cluster is among them, since a node may halt when its leader tells it to drop a committed entry. */
const LOSS = ['lost', 'no-write-served', 'stalled-exit']
const RESTARTS = [
  'write-survives-restart',
  'earlier-value-survives',
  'write-survives-older-log',
  'later-write-survives',
]
const VOTES = ['write-survives-second-candidate', 'write-survives-voter-restart', 'write-survives-late-vote']
const ROLLBACKS = ['write-stays-rolled-back', 'leaders-agree', 'tail-is-replaced', 'lost in longer-older-log']
const FIGURE_8 = 'old-entry-is-not-committed'
/** These forms all make a deposed leader replace its entries, so they fail with any mistake in that. */
const REPAIRS = [
  ...LOSS,
  ...ROLLBACKS,
  ...VOTES,
  FIGURE_8,
  'answer-is-true',
  'later-write-survives',
  'write-survives-longer-log',
  'write-survives-old-leader',
]
const STATE = ['state-is-restored', 'missing', 'removed']
const AFTER_RESTART = [
  ...LOSS,
  ...RESTARTS,
  ...STATE,
  FIGURE_8,
  'write-survives-power-loss',
  'write-survives-voter-restart',
]
const FAILOVERS = [
  'write-survives-leader',
  'write-survives-late-reply',
  'write-survives-late-append',
  'write-stays-committed',
  'write-applies-once',
]
/** These forms let a deposed leader resume. */
const PAUSING_FORMS = ['deposed-leader-reads', 'late-replies', 'double-vote', 'double-vote-pre-vote', 'late-vote']
const ANY_LOSS = [...REPAIRS, ...AFTER_RESTART, ...FAILOVERS]

export const CAUSES: Readonly<Record<string, RaftCause>> = {
  'answer-before-commit': {
    mistake: 'The leader acknowledges a write before a majority has stored it.',
    rule: 'Answer a client only after its entry is committed and applied (Figure 2, and section 5.3).',
    supports: [
      'write-not-acknowledged',
      'write-survives-leader',
      'write-survives-restart',
      'not-in-files',
      'earlier-kept',
    ],
    explains: [...ANY_LOSS, 'write-is-invisible', 'stale-read', 'first-read-has-write', 'deposed-leader-is-silent'],
    confirmedBy: ['write-not-acknowledged', 'earlier-kept'],
    contradicts: ['write-not-acknowledged held'],
  },
  'answer-by-index': {
    mistake:
      'A deposed leader acknowledges a write when its index is applied, although another entry was committed there.',
    rule: 'Only index and term together identify an entry, so compare both before answering (section 5.3).',
    supports: ['answer-is-true', 'lost in deposed-leader-reads', 'late-answer'],
    explains: ['lost', FIGURE_8, 'write-survives-late-reply', 'missing', 'stale-read'],
  },
  'unknown-as-failure': {
    mistake: 'The store or its client reports an error such as “leadership lost” or a timeout as a definite failure.',
    rule: 'A later leader may commit any entry that reached a log, so report such a write as `info` (sections 5.4.2 and 8).',
    supports: ['failure-is-final', 'aborted-read'],
  },
  'vote-ignores-log': {
    mistake:
      'A node votes for a candidate that lacks committed entries: the comparison of the logs is missing or incomplete.',
    rule: 'Refuse a candidate whose last entry has an older term, or the same term and a lower index (section 5.4.1).',
    supports: [
      'write-survives-leader',
      'write-survives-restart',
      'earlier-value-survives',
      'in-files',
      'earlier-lost',
      'lost in first-read',
      'lost in leader-alone',
    ],
    explains: ANY_LOSS,
    contradicts: ['earlier-kept', 'not-in-files'],
  },
  'vote-by-length': {
    mistake: 'A voter compares logs by their length, so a longer log of an older term wins.',
    rule: 'Compare the terms of the last entries first, and the lengths only if those are equal (section 5.4.1).',
    supports: ['write-survives-longer-log'],
    explains: [...REPAIRS, 'write-survives-late-reply'],
  },
  'second-vote': {
    mistake:
      'A running node votes twice in one term, for example because it clears its vote whenever it becomes a follower.',
    rule: 'Vote for at most one candidate in a term, and clear the vote only when the term rises (section 5.2).',
    supports: ['write-survives-second-candidate', 'two-leaders'],
    explains: [...LOSS, ...VOTES],
  },
  'vote-not-stored': {
    mistake: 'A node votes twice in one term, probably because it forgets its vote or its term when it restarts.',
    rule: 'Write currentTerm and votedFor to stable storage before replying (Figure 2, and section 5.2).',
    supports: ['write-survives-voter-restart', 'two-leaders', 'lost in double-vote', 'lost in double-vote-pre-vote'],
    explains: LOSS,
  },
  'late-vote-counted': {
    mistake: 'A candidate counts a vote that was given in one of its earlier elections.',
    rule: 'A leader needs the votes of a majority for the same term, so drop replies of older terms (section 5.2).',
    supports: ['write-survives-late-vote', 'two-leaders', 'lost in late-vote'],
    explains: LOSS,
  },
  'term-not-stored': {
    mistake: 'A node forgets its term when it restarts, so an older log can win an election.',
    rule: 'Write currentTerm and votedFor to stable storage before replying (Figure 2, and section 5.1).',
    supports: ['write-survives-older-log', 'lost in forgotten-term', 'term-went-back'],
    explains: [...AFTER_RESTART, 'two-leaders', 'write-stays-rolled-back', 'write-stays-committed'],
  },
  'log-not-stored': {
    mistake: 'A node loses acknowledged entries when it restarts: it writes them to a file too late, or not at all.',
    rule: 'Write each entry to stable storage before acknowledging it (Figure 2, and section 5.3).',
    supports: [...RESTARTS, 'not-in-files', 'no-marker', 'earlier-lost'],
    explains: [...AFTER_RESTART, 'write-survives-leader', 'write-stays-rolled-back', 'write-stays-committed'],
    contradicts: ['in-files', 'write-survives-restart held'],
  },
  'log-not-loaded': {
    mistake: 'A node writes its log to a file, but does not load all of it when it starts.',
    rule: 'A restarted node recovers its snapshot and every entry after it (Figure 2, and section 7).',
    supports: [...RESTARTS, 'in-files', 'earlier-lost'],
    explains: [...AFTER_RESTART, 'write-stays-committed'],
    contradicts: [
      'not-in-files',
      'write-survives-restart held',
      'earlier-value-survives held',
      'write-stays-committed held',
    ],
  },
  'log-not-synced': {
    mistake: 'A node acknowledges entries that it has not synced. (Ordeal does not see sync() and syncfs().)',
    rule: 'Stable storage needs an fsync of the log before each reply, and of its folder for a new file (Figure 2).',
    supports: ['write-survives-power-loss', 'lost in power-loss'],
    explains: LOSS,
  },
  'leader-drops-entries': {
    mistake: 'A new leader drops the entries that it does not know to be committed.',
    rule: 'A leader never overwrites or deletes entries in its own log (Figure 3, and section 5.3).',
    supports: ['write-survives-leader', 'write-survives-restart', 'in-files', 'earlier-kept'],
    explains: ANY_LOSS,
    contradicts: ['write-stays-committed held', 'not-in-files'],
  },
  'old-leader-obeyed': {
    mistake: 'A node accepts entries from a deposed leader, for example one that resumes after a pause.',
    rule: 'Reject every request whose term is below currentTerm (Figure 2, and section 5.1).',
    supports: ['write-survives-old-leader', ...PAUSING_FORMS.map((form) => `lost in ${form}`)],
    explains: [...REPAIRS, ...FAILOVERS],
  },
  'no-consistency-check': {
    mistake:
      'A follower accepts entries without checking the term of the entry before them, and so keeps stale entries.',
    rule: 'Reject AppendEntries unless the entry at prevLogIndex has prevLogTerm (Figure 2, and section 5.3).',
    supports: ['write-stays-rolled-back', 'tail-is-replaced', 'lost in longer-older-log', 'survives-restart'],
    explains: [...REPAIRS, ...FAILOVERS, ...STATE],
    contradicts: ['cured-by-restart'],
  },
  'conflict-not-truncated': {
    mistake: 'A follower keeps its own entries where they conflict with those that the leader sends.',
    rule: 'Delete a conflicting entry and all that follow it (Figure 2, and section 5.3).',
    supports: [...ROLLBACKS, 'survives-restart'],
    explains: [...REPAIRS, ...FAILOVERS, ...STATE],
    contradicts: ['cured-by-restart', 'leaders-agree held', 'write-stays-rolled-back held'],
  },
  'truncation-not-stored': {
    mistake: 'A follower drops conflicting entries in memory, but leaves its file wrong.',
    rule: 'A truncation must reach stable storage before the entries that follow it (Figure 2, and section 5.3).',
    supports: ['later-write-survives', 'lost in then-restart'],
    explains: LOSS,
  },
  'truncation-without-conflict': {
    mistake: 'A follower cuts its log at every AppendEntries, so a late one removes entries that it has acknowledged.',
    rule: 'Delete entries only if they conflict with new ones (Figure 2, and section 5.3).',
    supports: ['write-survives-late-append', 'lost in late-replies', 'lost in deposed-leader-reads'],
    explains: [...LOSS, ...FAILOVERS],
  },
  'uncommitted-applied': {
    mistake:
      'A node applies uncommitted entries: its commit index passes entries that the leader has not matched, or it applies them early.',
    rule: 'Set commitIndex to min(leaderCommit, index of the last new entry), and apply nothing beyond it (Figure 2, and section 5.3).',
    supports: [...ROLLBACKS, 'write-is-invisible', 'cured-by-restart', 'snapshot-may-keep'],
    explains: [...REPAIRS, 'write-survives-late-reply'],
  },
  'wrong-match-index': {
    mistake: 'A leader takes a late reply as the acknowledgement of entries that the request did not carry.',
    rule: 'Set matchIndex to prevLogIndex plus the entries of that request, and drop replies of older terms (Figure 2, and section 5.3).',
    supports: ['write-survives-late-reply', 'lost in late-replies', 'lost in deposed-leader-reads'],
    explains: [...LOSS, ...FAILOVERS, FIGURE_8, 'write-survives-restart', 'answer-is-true'],
  },
  'old-term-commit': {
    mistake: 'A leader commits an entry of an earlier term as soon as a majority has it.',
    rule: 'Count replicas only for entries of the current term (Figure 8, and section 5.4.2).',
    supports: [
      FIGURE_8,
      'lost in figure-8',
      'lost in figure-8-backlog',
      'no-write-served in figure-8',
      'no-write-served in figure-8-backlog',
    ],
    explains: LOSS,
    contradicts: ['late-answer'],
  },
  'no-read-barrier': {
    mistake: 'A new leader answers reads before it has applied the entries of earlier terms.',
    rule: 'Commit and apply an entry of the new term before the first read (section 8).',
    supports: ['first-read-has-write', 'stale-read'],
  },
  'local-read': {
    mistake: 'A node answers reads from its own state, without confirming after their arrival that it still leads.',
    rule: 'Exchange heartbeats with a majority before each read, or send reads through the log (section 8).',
    supports: ['deposed-leader-is-silent', 'stale-read'],
    explains: ['first-read-has-write'],
  },
  'partial-restore': {
    mistake: 'A node that catches up from far behind, or restarts, rebuilds only a part of its state.',
    rule: 'Apply every committed entry in order (section 5.3). If there are snapshots, save and load the whole state (section 7).',
    supports: ['state-is-restored', 'missing', 'lost in after-snapshot', 'snapshot-may-keep'],
    explains: [...AFTER_RESTART, ...REPAIRS],
  },
  'merging-restore': {
    mistake: 'Restoring a snapshot adds to the old state, so removed data stays.',
    rule: 'Reset the state machine to the contents of the snapshot (Figure 13, and section 7).',
    supports: ['removed'],
    contradicts: ['missing'],
  },
  'no-election': {
    mistake:
      'The node that could win does not campaign, or its requests for votes get no answer. Its election timer may have stopped.',
    rule: 'Every follower and candidate campaigns after a timeout, also one that has led before (Figure 2, and section 5.2).',
    supports: ['stalled-no-leader'],
    explains: ['no-write-served'],
  },
  'follower-left-behind': {
    mistake:
      'The leader cannot bring a follower up to date. It may send no snapshot, never lower nextIndex, or not reconnect.',
    rule: 'Retry until the logs match (section 5.3), and send a snapshot if the entries are compacted (section 7).',
    supports: ['stalled-lagging'],
    explains: ['no-write-served'],
  },
  'sent-twice': {
    mistake: 'A node or the client sends a change again while its outcome is unknown, and both copies are applied.',
    rule: 'Give each command a serial number and apply it once, or report the outcome as unknown (section 8).',
    supports: ['write-applies-once'],
    explains: ['doubled', 'lost', 'stale-read', 'nonlinearizable'],
  },
  'applied-twice': {
    mistake: 'A change takes effect twice: it is sent again, or replayed onto a saved state that already has it.',
    rule: 'A saved state must be the one at its index (section 7), and a repeated command needs a serial number (section 8).',
    supports: ['doubled'],
  },
}
