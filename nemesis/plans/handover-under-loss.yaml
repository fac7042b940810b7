# An operator moves the leadership again and again, as before maintenance, while the network loses packets. A handover bypasses
# the election timeout (Raft dissertation, section 3.10), so it also ends the old leader's lease early.
#   npx ordeal run --system raft-kv --nemesis handover-under-loss --set reads=lease
summary: transfers the leadership every 3 s while the links of a minority lose and delay packets
parallel:
  # A family's parameters stand beside its verb, with their units.
  - { at: 1s, packet: minority, loss: 10%, delay: 20ms, for: 13s }
  # `transfer` names the node that is to lead. New rounds begin for 12 s.
  - { at: 2s, every: 3s, during: 12s, transfer: follower, for: 1s }
