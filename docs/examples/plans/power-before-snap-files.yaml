# This plan forces the second finding in docs/findings/etcd-snapshot-power.md. It needs --set snapshots=often --set file-system=posix.
summary: an etcd follower installs a snapshot, logs further entries, and loses power
steps:
  - { at: 1s, kill: follower, for: 6s }
  - { when: { log: '"applied snapshot"' }, within: 15s, after: 300ms, power: it, for: 1s }
