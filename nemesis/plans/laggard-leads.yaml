# A follower falls behind, catches up, and then leads. Most stores answer all reads from the leader's state, so a snapshot
# that was taken or restored wrongly shows only then. Let the store take snapshots often, and prefer a workload that
# appends or removes, such as list or plain-set.
#   npx ordeal run --system raft-kv --nemesis laggard-leads
summary: lets a follower fall behind and catch up, and then makes it the leader, three times
steps:
  - at: 2s
    times: 3
    steps:
      - { isolate: follower, as: laggard, for: 3s }
      # The election waits until the laggard has caught up. With `for`, the old leader stays away while the clients read.
      - { after: 1s, elect: laggard, for: 2s }
      - { wait: 2s }
