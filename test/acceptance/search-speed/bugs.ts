/** Says which bug each finding of the benchmark is. A row needs an upstream issue or a control, which docs/findings has. */

/** A row has the releases, the names of the findings, and the bug. If other bugs can cause those findings, it also lists the draws whose logs were read. */
const TRACED = [
  [/^etcd/, /^(event-before-start|stale-progress)$/, 'etcd#20221'],
  // etcd#17529, #18089 and #19179 all show in this way, so they count as one.
  [/^etcd-3.5.12/, /^(missing-event|torn-transaction)$/, 'etcd#18089'],
  [/^etcd/, /^crash-failed-to-find-local-id/, 'etcd#21966'],
  [/^etcd-3.5.12/, /^crash-.*nil-pointer-dereference-in-bbolt-tx-bucket/, 'etcd#18810'],
  [/^etcd/, /^crash-nil-pointer-dereference-in-bbolt-cursor-seek/, 'etcd#17223'],
  [/^rabbitmq/, /^crash-bad-return-from-state-function/, 'ra#649'],
  [/^rabbitmq/, /^crash-badmatch-(in-ra-log-meta-init|e7fdd1)/, 'rabbitmq-power.md: meta.dets'],
  [/^rabbitmq/, /^crash-cannot-extend-in-ra-range-extend/, 'rabbitmq-wal.md'],
  [/^rabbitmq/, /^crash-function-clause-in-thoas-encode-value/, 'rabbitmq-management.md: the status of a queue'],
  [/^rabbitmq/, /^crash-function-clause-in-proplists-get-keys/, 'rabbitmq-management.md: the list of nodes'],
  [/^rabbitmq-4.0.5/, /^crash-case-clause-in-rabbit-quorum-queue-status/, 'rabbitmq-server#15003'],
  [/^rabbitmq/, /^replica-behind$/, 'ra#649', 'release 2222000', 'release 2222001', 'now 3333008'],
  [/^rabbitmq/, /^crash-missing-key-in-ra-log-segment/, 'ra#581'],
  [/^rabbitmq-4.2.5/, /^replica-behind$/, 'rabbitmq-young-queue.md', 'now 3333007'],
  [/^rabbitmq-4.0.5/, /^degraded$/, 'rabbitmq-young-queue.md', 'now 3333006'],
  [/^rabbitmq-4.0.5/, /^crash-badmatch-in-osiris-replica-reader-setopts/, 'osiris#228'],
  [/^rabbitmq-4.0.5/, /^crash-function-clause-in-rabbit-quorum-queue-handle-tick/, 'rabbitmq-server#12950'],
  // The nodes logged running_partitioned_network, and both sides went on serving under pause_minority.
  [/^rabbitmq-4.0.5/, /^(lost-object|deleted-object-returned)$/, 'rabbitmq-server#17319', 'now 3333008'],
  [/^kafka/, /^deleted-key-returned$/, 'kafka-compaction.md'],
  [/^ratis/, /^crash-eofexception-in-store-load/, 'ratis-snapshot.md'],
]

/** These findings are true, but have neither an issue nor a control, so they do not count. */
const UNCONFIRMED = [
  [/^etcd/, /^wrong-previous-value$/, 'etcd-previous-values.md', 'now 3333001'],
  [/^rabbitmq-4.0.5/, /^crash-noproc-in-gen-server2-terminate/, 'a closing channel flushes a writer that has ended'],
  [/^rabbitmq-4.0.5/, /^degraded$/, "rabbitmq-4.3.md: a deleted queue's record stays", 'release 2222001'],
  [/^rabbitmq-4.0.5/, /^crash-badarg-in-ets-/, 'a process uses a table that a stopping application has deleted'],
  [/^rabbitmq-4.0.5/, /^lost-object$/, 'Mnesia syncs a new queue on one node only', 'now 3333006'],
  [/^rabbitmq-4.2.5/, /^crash-assert-in-ra-server-make-rpc-effect/, 'a leader lacks an entry after a full disk'],
  [/^ratis/, /^stale-read$/, 'a deposed leader of Ratis answers reads', 'now 3333005'],
  [/^ratis/, /^nonlinearizable$/, 'a deposed leader of Ratis answers reads', 'release 2222008'],
  [
    /^ratis/,
    /^crash-null-pointer-exception-in-log-appender-base/,
    'a follower needs the first entry that purging has left',
  ],
]

/** In these crashes, the server only stopped on purpose after an error of its disk or the loss of a leader. */
const FALSE =
  /^crash-(bad-return-value-badmatch|segment-writer-segment-write|cannot-create-table|mnesia-not-running|ra-command-failed)/

/** No traced bug needs the rules of POSIX, so it counts under any rules. Any other finding that may need them is ignored. */
export function bugsAmong(build, subject, findings) {
  const bugIn = (rows, { name, seed }) =>
    rows.find(
      ([releases, names, , ...draws]) =>
        releases.test(subject) && names.test(name) && (draws.length === 0 || draws.includes(`${build} ${seed}`)),
    )?.[2]
  const byBug = Map.groupBy(findings, (finding) => bugIn(TRACED, finding))
  const others = (byBug.get(undefined) ?? [])
    .filter(
      ({ isUnspecified, isOfObservation, isAfterStrictLoss }) =>
        !(isUnspecified || isOfObservation || isAfterStrictLoss),
    )
    .filter((finding) => bugIn(UNCONFIRMED, finding) === undefined)
  byBug.delete(undefined)
  return {
    bugs: [...byBug].map(([bug, same]) => ({
      subject,
      bug,
      seconds: same[0].seconds,
      by: [...new Set(same.map(({ by }) => by))],
    })),
    wrong: [...new Set(others.map(({ name }) => name).filter((name) => FALSE.test(name)))],
    untraced: others
      .filter(({ name }) => !FALSE.test(name))
      .map(({ name, seed }) => `${subject}, seed ${seed}: ${name}`),
  }
}
