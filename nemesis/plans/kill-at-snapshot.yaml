# A follower that has fallen behind crashes while it starts, and again while it installs a snapshot. Installing a snapshot replaces
# both the log and the state, and a crash between the two must leave a node that can start and that agrees with the others.
# The log line is etcd's, and the leader sends a snapshot only if it has compacted its log:
#   npx ordeal run --system etcd --nemesis kill-at-snapshot --set snapshots=often
summary: lets a follower fall behind, and kills it while it installs a snapshot (etcd, with snapshots=often)
steps:
  # A short partition would not do, because TCP delivers the missed entries when it ends.
  - { at: 2s, kill: follower, for: 3s }
  # Healing a kill starts the node, which fires this trigger.
  - { when: start, kill: it, for: 1s }
  # If no node logs this within 20 s, the run is unknown, because it did not test what the plan is about.
  - { when: { log: applying snapshot }, within: 20s, kill: it, for: 1s }
