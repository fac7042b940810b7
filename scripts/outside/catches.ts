/** Finds out which defects of raft-kv the forms from outside catch with no more evidence than a user's store gives. */
import { PluginError } from '../../harness/core/errors.ts'
import { isRetried } from '../../harness/core/results/script-record.ts'
import { type PreparedAttempt, prepareAttempts } from '../../harness/execute/guarantees/prepare-attempts.ts'
import { simulateTry } from '../../harness/execute/guarantees/simulated-attempt.ts'
import { judgeAttempt } from '../../harness/run/attempt/judge-attempt.ts'
import type { Bug } from '../../systems/raft-kv/bugs/bug.ts'
import { DISK_BUGS } from '../../systems/raft-kv/bugs/disks.ts'
import { LOCK_BUGS } from '../../systems/raft-kv/bugs/locks.ts'
import { MEMBERSHIP_BUGS } from '../../systems/raft-kv/bugs/membership.ts'
import { READ_BUGS } from '../../systems/raft-kv/bugs/reads.ts'
import { SESSION_BUGS } from '../../systems/raft-kv/bugs/sessions.ts'
import { SNAPSHOT_BUGS } from '../../systems/raft-kv/bugs/snapshots.ts'
import { TRANSACTION_BUGS } from '../../systems/raft-kv/bugs/transactions.ts'
import { VOTE_BUGS } from '../../systems/raft-kv/bugs/votes.ts'

export const SEEDS = [1, 2, 3, 4, 5]

/** These replace the settings that a defect declares. */
const SETTINGS: Readonly<Record<string, Bug['settings']>> = {
  'commit-old-term-by-count': { batch: '8' },
  'append-from-old-term': { 'check-quorum': 'off' },
  'stale-vote-counted': { 'pre-vote': 'off', 'check-quorum': 'off' },
}
const CLIENT_CHECKERS = ['linearizability', 'closing-reads', 'progress']

/** Every other defect concerns replication. */
const TOPICS: Readonly<Record<string, readonly (Bug | string)[]>> = {
  elections: [...VOTE_BUGS, 'forget-vote-on-restart', 'vote-without-log-check'],
  storage: [...DISK_BUGS, 'log-before-fsync'],
  reads: [...READ_BUGS, 'readindex-before-own-term-commit', 'leader-local-read', 'lease-read-skew'],
  snapshots: SNAPSHOT_BUGS,
  'client sessions': [...SESSION_BUGS, 'retry-applied-twice'],
  'changes of membership': MEMBERSHIP_BUGS,
  locks: LOCK_BUGS,
  transactions: TRANSACTION_BUGS,
}

export function topicOf(bug: Bug): string {
  return Object.entries(TOPICS).find(([, bugs]) => bugs.includes(bug) || bugs.includes(bug.name))?.[0] ?? 'replication'
}

/** No form changes the membership, takes a lock or sends a transaction. */
export function isExercised(bug: Bug): boolean {
  return ![...MEMBERSHIP_BUGS, ...LOCK_BUGS, ...TRANSACTION_BUGS].includes(bug)
}

export function settingsOf({ name, settings = {} }: Bug): string[] {
  return Object.entries(SETTINGS[name] ?? settings).map((pair) => pair.join('='))
}

/** Returns the first form that catches the defect on three nodes, among the named ones or all. */
export function catcherOf(bug: Bug, seed: number, names: readonly string[] = []): string | undefined {
  const options = { system: 'raft-kv', by: 'outside', nodes: '3', set: [`bug=${bug.name}`, ...settingsOf(bug)] }
  try {
    const spec = prepareAttempts(names, options, seed).find((form) => catches(form, 1))?.spec
    return spec && `${spec.scenario}:${spec.form}`
  } catch (error) {
    // A defect may keep the cluster from serving its first read. No form runs then.
    if (error instanceof PluginError && error.code === 'SIM_NOT_READY') return undefined
    throw error
  }
}

/** The monitors, the parsed logs and the nodes' own assertions do not count. */
function catches(form: PreparedAttempt, attempt: number): boolean {
  const { monitors: _, ...spec } = { ...form.spec, attempt }
  const judged = judgeAttempt(simulateTry({ ...form, spec }))
  return (
    judged.facts.some(({ kind, status }) => kind === 'held' && status === 'refuted') ||
    judged.results.some(({ checker, verdict }) => verdict === 'invalid' && CLIENT_CHECKERS.includes(checker)) ||
    (isRetried(judged, attempt) && catches(form, attempt + 1))
  )
}
