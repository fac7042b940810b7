# This plan forces a finding in docs/findings/rabbitmq-power.md, which has its command.
summary: a RabbitMQ follower installs a snapshot, appends further entries, and loses power
steps:
  # The follower stays down until the leader has dropped the entries that it lacks.
  - { at: 2s, kill: follower, for: 20s }
  - { at: 22s, when: { log: "/queue.*receive_snapshot -> follower/" }, after: 300ms, power: it, for: 1s }
