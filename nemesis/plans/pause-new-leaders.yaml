# Each leader freezes just after its election, as in a long garbage collection. When it resumes, it believes that it still leads,
# and finds the requests that arrived meanwhile. It must answer none of them before it has heard from a majority.
#   npx ordeal run --system raft-kv --nemesis pause-new-leaders --nodes 5
summary: pauses the leader five times, each time 200 ms after it has begun to lead
steps:
  # `it` is the node at which the trigger fired. The trigger stays armed, so it sees the election that happens during a pause.
  # The pause must last longer than an election, or the same node would continue to lead.
  - { when: new-leader, times: 5, after: 200ms, pause: it, for: 4s }
