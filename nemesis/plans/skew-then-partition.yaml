# Two nodes disagree about the time, and then lose the rest of the cluster. Raft's safety depends on no clock, but a lease, a
# TTL or a timestamp that uses the wall clock does. With three nodes the pair is a majority, and with five it is a minority.
#   npx ordeal run --system raft-kv --nemesis skew-then-partition
summary: sets the wall clocks of a follower ahead and of the leader back, and then cuts both off
steps:
  - { at: 2s, skew: follower, by: +30s, as: ahead }
  - { skew: leader, by: -30s, as: behind }
  - { wait: 1s }
  # The nodes of a list stay connected to each other.
  - { partition: [ahead, behind], for: 5s }
  # `heal` takes `all`, a name, nodes or a verb.
  - { after: 1s, heal: skew }
