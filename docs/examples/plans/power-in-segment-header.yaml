# This plan forces a finding in docs/findings/rabbitmq-power.md, which has its command.
summary: a RabbitMQ node loses power before it has synced the header of its first segment
steps:
  # Ra syncs a new segment as soon as it has written the header. The seed decides how many of its eight bytes survive.
  - { when: { file: "*.segment", call: sync }, power: it, torn: true, seed: 260892, for: 1s }
