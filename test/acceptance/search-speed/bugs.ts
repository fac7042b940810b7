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
  [/^rabbitmq/, /^crash-(badmatch-in-ra-log-meta-init|mnesia-tm-crashed)/, 'rabbitmq-power.md: meta.dets'],
  [/^rabbitmq/, /^crash-segment-writer-segment-write/, 'rabbitmq-power.md: a torn header'],
  [/^rabbitmq/, /^crash-cannot-extend-in-ra-range-extend/, 'rabbitmq-wal.md'],
  [/^rabbitmq/, /^crash-function-clause-in-thoas-encode-value/, 'rabbitmq-management.md: the status of a queue'],
  [/^rabbitmq/, /^crash-function-clause-in-proplists-get-keys/, 'rabbitmq-management.md: the list of nodes'],
  [/^rabbitmq-4.0.5/, /^crash-case-clause-in-rabbit-quorum-queue-status/, 'rabbitmq-server#15003'],
  [/^rabbitmq/, /^replica-behind$/, 'ra#649', 'release 2222000', 'release 2222001'],
  [/^rabbitmq/, /^crash-missing-key-in-ra-log-segment-fold/, 'ra#581'],
  [/^rabbitmq-4.2.5/, /^replica-behind$/, 'rabbitmq-young-queue.md', 'now 2222001'],
  [/^kafka/, /^(lost-write|poll-skip)$/, 'KAFKA-10207', 'now 2222001'],
  [/^kafka/, /^deleted-key-returned$/, 'kafka-compaction.md'],
  [/^ratis/, /^crash-eofexception-in-store-load/, 'ratis-snapshot.md'],
]

/** These findings are true, but have neither an issue nor a control, so they do not count. */
const UNCONFIRMED = [
  [/^etcd/, /^wrong-previous-value$/, 'etcd-previous-values.md', 'now 2222015'],
  [/^rabbitmq-4.0.5/, /^crash-noproc-in-gen-server2-terminate/, 'a closing channel flushes a writer that has ended'],
  [
    /^rabbitmq-4.0.5/,
    /^degraded$/,
    "rabbitmq-4.3.md: a deleted queue's record stays",
    'now 2222001',
    'release 2222001',
  ],
  [/^ratis/, /^stale-read$/, 'a deposed leader of Ratis answers reads', 'now 2222005'],
  [/^ratis/, /^nonlinearizable$/, 'a deposed leader of Ratis answers reads', 'now 2222011', 'release 2222008'],
  [
    /^ratis/,
    /^crash-null-pointer-exception-in-log-appender-base/,
    'a follower needs the first entry that purging has left',
  ],
]

/** No traced bug needs the rules of POSIX, so it counts under any rules. Any other finding that may need them is ignored. */
export function bugsAmong(build, subject, findings) {
  const bugIn = (rows, { name, seed }) =>
    rows.find(
      ([releases, names, , ...draws]) =>
        releases.test(subject) && names.test(name) && (draws.length === 0 || draws.includes(`${build} ${seed}`)),
    )?.[2]
  const byBug = Map.groupBy(findings, (finding) => bugIn(TRACED, finding))
  const untraced = (byBug.get(undefined) ?? [])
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
    untraced: untraced.map(({ name, seed }) => `${subject}, seed ${seed}: ${name}`),
  }
}
