# This plan forces a finding in docs/findings/etcd-leases.md, which has its command.
summary: etcd's leader hands over its leadership, and its Raft thread stalls before it steps down
parallel:
  - { at: 1s, transfer: n1, for: 1s }
  - { at: 6s, transfer: n2, for: 1s }
  - { at: 5s, when: { log: received a MsgVote message with higher term, node: n1 }, hold: it, for: 6s }
