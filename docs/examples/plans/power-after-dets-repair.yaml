# This plan forces a finding in docs/findings/rabbitmq-power.md, which has its command.
summary: a RabbitMQ node repairs meta.dets after a kill, and loses power before the new file has been written back
steps:
  - { at: 1s, kill: follower, for: 100ms }
  - { when: { file: "*meta.dets*", call: rename, moment: after }, choose: it, as: repaired }
  # The disk commits the rename within 5 s, but the file's data only after 30 s. A paused node cannot sync it for another reason.
  - { pause: repaired }
  - { wait: 6s }
  - { power: repaired, for: 1s }
