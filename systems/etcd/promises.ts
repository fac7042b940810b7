/**
 * Lists the guarantees that etcd documents for the tested operations, with the settings and faults under which they
 * hold, and their sources. The cited pages are for etcd 3.6 unless another version is named. Versions 3.5 to 3.7 give
 * the same guarantees.
 */

import type { PromiseRow } from '../../harness/contracts/system-facts.ts'
import type { ElectionFacts } from '../../harness/core/election.ts'
import type { UnsafeStep } from '../../harness/core/results/declared.ts'
import { DAMAGE_FAULTS, QUORUM_FAULTS, WALL_CLOCK_FAULTS } from '../fault-groups.ts'

const API_GUARANTEES = 'etcd.io/docs/v3.6/learning/api_guarantees'
const LEASE_NOTES = 'etcd.io/docs/v3.6/learning/why, "Notes on the usage of lock and lease",'
const FAILURES = 'etcd.io/docs/v3.6/op-guide/failures'

/**
 * The guarantees also hold under wall-clock faults, because Raft orders by terms and indexes, and leases use the
 * monotonic clock. "Failure modes" counts power failures among the failures that etcd tolerates.
 */
const FAULTS = [...QUORUM_FAULTS, ...WALL_CLOCK_FAULTS, 'transfer', 'members', 'upgrade', 'power']

export const election: ElectionFacts = {
  token: 'revision',
  hasUniqueTokens: true,
  guardsCommits: true,
  electsWithinMs: 30_000,
  // A fault must outlast the lease. If it also hits the Raft leader, the election takes up to 2 s, and the new leader
  // extends the 2 s lease by 1 s.
  faultMs: 8_000,
  hasHolders: true,
}

export const promises: readonly PromiseRow[] = [
  {
    guarantee: 'linearizability of write and cas',
    settings: ['fsync=on'],
    faults: FAULTS,
    promised: 'promised',
    citation: `${API_GUARANTEES}, "Strict serializability" and "Linearizability"; ${FAILURES}, "Leader failure" and "Network partition"`,
  },
  {
    guarantee: 'linearizability of read',
    settings: ['reads=linearizable', 'fsync=on'],
    faults: FAULTS,
    promised: 'promised',
    citation: `${API_GUARANTEES}, "Linearizability": for all operations but watches and reads that ask for serializable`,
  },
  {
    guarantee: 'linearizability of read',
    settings: ['reads=serializable'],
    instead: 'reads=linearizable',
    exposedBy: {
      nemesis: '[{ at: 1s, isolate: follower, for: 3s }]',
      workload: 'register',
      anomalies: ['stale-read', 'nonlinearizable'],
    },
    faults: [],
    promised: 'not promised',
    citation: `${API_GUARANTEES}, "Linearizability": a serializable request may see stale data with respect to the quorum`,
  },
  {
    guarantee: 'strict serializability of transactions',
    settings: ['reads=linearizable', 'fsync=on'],
    faults: FAULTS,
    promised: 'promised',
    citation: `${API_GUARANTEES}, "Strict serializability"`,
  },
  {
    guarantee: 'watches are ordered, unique, reliable, atomic, resumable and bookmarkable',
    settings: ['fsync=on'],
    faults: FAULTS,
    promised: 'promised',
    citation: `${API_GUARANTEES}, "Watch APIs"; for previous values and filters, WatchCreateRequest in api/etcdserverpb/rpc.proto`,
  },
  {
    guarantee: 'the events of a transaction that is not nested come in the order of its operations',
    settings: ['fsync=on'],
    faults: FAULTS,
    promised: 'promised',
    citation: 'etcd.io/docs/v3.7/learning/api_guarantees, "Watch APIs", under "Ordered"',
  },
  {
    guarantee: 'read sees only durable writes',
    settings: ['fsync=on'],
    faults: FAULTS,
    promised: 'promised',
    citation: `${API_GUARANTEES}, "Durability": a read never returns data that was not made durable; serializable reads too`,
  },
  {
    guarantee: 'durability of acknowledged writes',
    settings: ['fsync=on'],
    faults: FAULTS,
    promised: 'promised',
    citation: `${API_GUARANTEES}, "Durability": any completed operation is durable`,
  },
  {
    guarantee: 'durability of acknowledged writes',
    settings: ['fsync=off'],
    instead: 'fsync=on',
    exposedBy: { nemesis: '[{ at: 3s, power: all, for: 1s }]', workload: 'register', faults: ['power'] },
    faults: ['power'],
    promised: 'not promised',
    citation: '`etcd --help`: "--unsafe-no-fsync: Disables fsync, unsafe, will cause data loss."',
  },
  {
    guarantee: 'durability of acknowledged writes',
    settings: [],
    faults: ['disk'],
    promised: 'unspecified',
    citation: `${FAILURES}, "Failure modes": it names faulty hardware only in general, and no disk that is slow or returns errors`,
  },
  {
    guarantee: 'a member with damaged files serves correct data',
    settings: [],
    faults: DAMAGE_FAULTS,
    promised: 'unspecified',
    citation:
      'etcd.io/docs/v3.6/op-guide/data_corruption: flags enable checks that compare the members, and an operator ' +
      'must restore a corrupted member',
  },
  {
    guarantee: 'an error says whether the write took effect',
    settings: [],
    faults: [],
    promised: 'not promised',
    citation:
      `${API_GUARANTEES}, "Operation completed": a client may be uncertain of an operation that timed out or ` +
      'lost its connection; see outcomes.ts for what is certain',
  },
  {
    guarantee: 'a key lives for the TTL of its lease after the last acknowledged keep-alive',
    settings: ['fsync=on'],
    faults: FAULTS,
    promised: 'unspecified',
    explains: { anomalies: ['lease-ended-early'] },
    citation:
      'github.com/etcd-io/etcd, api/etcdserverpb/rpc.proto, LeaseGrant: a lease "expires if the server does not ' +
      `receive a keepAlive within a given time to live period"; but ${LEASE_NOTES} allows that a server revokes a lease ` +
      'that its client still counts on, since each has its own clock',
  },
  {
    guarantee: 'a deposed leader does not revoke a lease that is kept alive',
    settings: ['fsync=on'],
    faults: FAULTS,
    promised: 'unspecified',
    citation:
      'github.com/etcd-io/etcd, tests/e2e/v3_lease_no_proxy_test.go, TestLeaseRevoke_IgnoreOldLeader: the documentation ' +
      'is silent, but etcd tests for this and treats such a revocation as a bug',
  },
  {
    guarantee: 'a write that is guarded by a lock or leader key fails after the key is gone',
    settings: ['fsync=on'],
    faults: FAULTS,
    promised: 'promised',
    citation:
      'github.com/etcd-io/etcd, v3lock.proto, Lock: the key "can be used in conjunction with transactions to ' +
      'safely ensure updates to etcd only occur while holding lock ownership"',
  },
  {
    guarantee: 'a lock protects an outside resource that has no fencing',
    settings: [],
    faults: [],
    promised: 'not promised',
    citation:
      'github.com/etcd-io/etcd, contrib/lock/README.md: "a lease-based lock service cannot provide mutual exclusion to processes"',
  },
  {
    guarantee: 'leases end when their time is over',
    settings: [],
    faults: ['clock', 'clock-jump'],
    promised: 'unspecified',
    citation:
      `${API_GUARANTEES}, "Lease APIs": a lease expires by "wall clock time to live", but no accuracy is given; the code ` +
      'counts the monotonic clock of the leader, so the fault comes only when asked for',
  },
  {
    guarantee: 'availability while a quorum is up and connected',
    settings: [],
    faults: FAULTS,
    promised: 'promised',
    citation: `${FAILURES}: the majority side stays available; no writes while a leader is elected`,
  },
]

export const unsafeSteps: readonly UnsafeStep[] = [
  {
    pattern: 'force.new.cluster(?!=false)',
    effect: 'a forced new cluster keeps only what that member knows to be committed',
    citation: 'etcd, server/etcdserver/bootstrap.go, on ForceNewCluster',
  },
  {
    pattern: 'snapshot restore',
    effect: 'a cluster that is restored from a snapshot lacks all later writes',
    citation: 'etcd.io/docs/latest/op-guide/recovery',
  },
  {
    pattern: 'fsync=off|unsafe.no.fsync(?!=false)',
    effect: 'without fsync, a member loses acknowledged writes when it loses power',
    citation: 'etcd --help, on --unsafe-no-fsync',
  },
]
