/**
 * Maps each scripted scenario to deliberate bugs that it must catch, since a scenario that catches none might pass on any system.
 * The unit tests try each scenario and bug with one seed, and the acceptance test `raft-kv-catches` with a hundred.
 */
export const CAUGHT_BY_FORM: { readonly [form: string]: readonly string[] } = {
  'leader-crash-after-commit:small': ['new-leader-drops-uncommitted'],
  'leader-crash-after-commit:full': ['vote-without-log-check', 'new-leader-drops-uncommitted'],
  'leader-crash-after-commit:packets': ['new-leader-drops-uncommitted'],
  'power-loss-after-commit:bare-majority': ['log-before-fsync', 'ack-on-leader-write', 'new-leader-drops-uncommitted'],
  'minority-write-rolled-back:server-answers': ['no-conflict-truncation', 'ack-on-leader-write', 'apply-uncommitted'],
  'minority-write-rolled-back:client-deadline': ['no-conflict-truncation', 'ack-on-leader-write', 'apply-uncommitted'],
  'minority-write-rolled-back:packets': ['no-conflict-truncation', 'ack-on-leader-write', 'apply-uncommitted'],
  'minority-write-committed-later:follower-wins': [
    'commit-old-term-by-count',
    'ack-on-leader-write',
    'apply-uncommitted',
    'new-leader-drops-uncommitted',
  ],
  'minority-write-committed-later:leader-returns': [
    'commit-old-term-by-count',
    'ack-on-leader-write',
    'apply-uncommitted',
    'new-leader-drops-uncommitted',
  ],
  'minority-write-committed-later:packets': [
    'ack-on-leader-write',
    'apply-uncommitted',
    'new-leader-drops-uncommitted',
  ],
  'old-term-entry-overwritten:figure-8d': [
    'commit-old-term-by-count',
    'no-conflict-truncation',
    'ack-on-leader-write',
    'apply-uncommitted',
  ],
  'old-term-entry-committed-indirectly:figure-8e': [
    'commit-old-term-by-count',
    'vote-without-log-check',
    'no-conflict-truncation',
    'ack-on-leader-write',
    'apply-uncommitted',
  ],
}
