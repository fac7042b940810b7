# This plan forces a finding in docs/findings/kafka-power.md, which has its command.
summary: a Kafka broker loses power after it has begun a new segment, and before it has synced the old one
steps:
  # A broker syncs the snapshot of its producers first. That commits the name of the new segment too.
  - { at: 8s, when: { file: "*/k0-0/*.snapshot", call: sync, moment: after }, power: it, for: 300ms }
