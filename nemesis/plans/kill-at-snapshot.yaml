# A follower crashes while it installs a snapshot, and again while it recovers from that. Installing a snapshot replaces both
# the log and the state, and a crash between the two must leave a node that can start and that agrees with the others.
# The log line is etcd's, and the leader sends a snapshot only if it has compacted its log:
#   npx ordeal run --system etcd --nemesis kill-at-snapshot --set snapshots=often
summary: lets a follower fall behind, and kills it while it installs a snapshot (etcd, with snapshots=often)
steps:
  - { at: 2s, isolate: follower, for: 4s }
  # If no node logs this within 20 s, the run is unknown, because it did not test what the plan is about.
  - { when: { log: applying snapshot }, within: 20s, kill: it, for: 1s }
  # The heal of the kill starts the node, which fires this trigger.
  - { when: start, after: 100ms, kill: it, for: 1s }
