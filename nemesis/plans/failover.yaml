# The cluster loses two leaders in a row. The first is cut off but still serves its clients, so it must neither acknowledge a
# write nor answer a read with an old value. The second dies soon after its election, when its log may be ahead of the others.
#   npx ordeal run --system raft-kv --nemesis failover --set bug=leader-local-read --set check-quorum=off
summary: isolates the leader, kills the next one, and heals both at once
steps:
  # `as` names the nodes that the step hit. Without `for`, the fault stays in force.
  - { at: 5s, isolate: leader, as: old }
  # If no other node leads at 8 s, the step waits for one.
  - { at: 8s, kill: { role: leader, not: old } }
  - { at: 12s, heal: all }
