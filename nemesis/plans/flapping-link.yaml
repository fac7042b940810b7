# The link between the leader and one follower comes and goes, as with a loose cable. The other nodes reach both. A follower
# that misses heartbeats must not depose a leader that still has a majority (pre-vote, Raft dissertation, section 9.6).
#   npx ordeal run --system raft-kv --nemesis flapping-link
summary: flaps the link between the leader and a follower, first quickly and then slowly
# A step that begins later than this makes the run unknown. The default is 2 s.
tolerance: 1s
steps:
  # `choose` only names nodes, so that both flaps hit the same link even if the leader changes.
  - { at: 2s, choose: leader, as: a }
  - { choose: follower, as: b }
  # The link is down for 100 ms and up for 100 ms, which delays messages but is too short for an election timeout.
  - { cut: [a, b], flap: 100ms, for: 4s }
  # Now each outage is longer than the election timeout.
  - { cut: [a, b], flap: 2500ms, for: 10s }
