summary: n2 is killed while it adds the replica of n3, which must wait because the leader n1 is down
steps:
  - { at: 2s, members: n3, as: removal }
  - { after: 1s, kill: n1 }
  - { after: 1s, heal: removal }
  - { after: 8s, kill: n2 }
  - { after: 1s, heal: all }
