# Nodes crash and restart in the middle of an election. A node must remember its vote (Raft paper, figure 2), or it may vote
# twice in one term, and the term may get two leaders. On etcd, only the peer proxy sees messages, so add --set peers=proxied.
#   npx ordeal run --system raft-kv --nemesis restart-voters
summary: forces an election every 5 s, and restarts nodes right after they were asked for their vote
# A step that repeats forever does not end the run, so the plan gives its length.
time: 20s
# The items of `parallel` run side by side.
parallel:
  - { at: 2s, every: 5s, times: 3, isolate: leader, for: 3s }
  # `it` is the receiver of the message.
  - { when: { message: vote }, times: forever, after: 5ms, kill: it, for: 10ms }
