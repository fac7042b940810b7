summary: two nodes lose each other for a little longer than a net_ticktime of 5 s, while a follower reaches both
time: 9s
steps:
  - { at: 2s, bridge: follower, order: 1583232586, for: 4.8s }
