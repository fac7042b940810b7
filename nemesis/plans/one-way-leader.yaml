# The leader can send but not receive, and later the next leader can receive but not send. In the first case its heartbeats
# keep the followers from electing another, so the cluster stalls unless the leader steps down (CheckQuorum, Raft dissertation,
# section 6.2). In the second case it appends entries that nobody gets, and must drop them when it hears of a new leader.
#   npx ordeal run --system raft-kv --nemesis one-way-leader --set bug=ack-on-leader-write
summary: cuts the links to the leader, and then the links from the leader
steps:
  - { at: 2s, cut: { from: followers, to: leader }, for: 5s }
  - { after: 2s, cut: { from: leader, to: followers }, for: 5s }
