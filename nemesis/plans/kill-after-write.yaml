# The leader dies right after a client was told that its write succeeded. The write must survive, and the next leader must show it
# at once, although it may not know yet that the entry is committed. The workload must have the function `write`, as `register` has.
#   npx ordeal run --system raft-kv --nemesis kill-after-write --set bug=ack-on-leader-write
summary: kills the leader right after an acknowledged write, three times
steps:
  # Slow links widen the gap between the leader and its followers. With `background`, the next step does not wait for the heal.
  - { at: 1s, packet: all, delay: 20ms, for: 15s, background: true }
  # A trigger remembers events from before its step was reached. `at` drops them, so each kill follows its write at once.
  - { at: 2s, when: { operation: { f: write, type: ok } }, kill: leader, for: 3s }
  - { at: 7s, when: { operation: { f: write, type: ok } }, kill: leader, for: 3s }
  - { at: 12s, when: { operation: { f: write, type: ok } }, kill: leader, for: 3s }
