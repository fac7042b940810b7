# A follower that has missed committed entries returns at the moment when the leader dies. It has been asking for votes all
# along, but must not win, or it would overwrite those entries (the election restriction, Raft paper, section 5.4.1).
#   npx ordeal run --system raft-kv --nemesis stale-follower --set bug=vote-without-log-check --set pre-vote=off
summary: lets a follower fall behind, and reconnects it when the leader dies, three times
steps:
  # A group of steps repeats as a whole, and each round chooses its nodes anew.
  - at: 2s
    times: 3
    steps:
      - { isolate: follower, as: stale }
      - { after: 2s, kill: leader, for: 3s, background: true }
      - { when: exit, heal: stale }
      - { wait: 4s }
