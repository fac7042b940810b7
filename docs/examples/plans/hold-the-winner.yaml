summary: the thread that has just won an election waits until the old leader has returned and leads again
steps:
  - times: 3
    steps:
      - wait: 4s
      - parallel:
          - { when: { log: election won }, exact: true, hold: it, for: 7s }
          # The old leader gets entries that the winner lacks, so their logs later conflict.
          - { after: 200ms, partition: leader, for: 4s }
      - wait: 2s
      # A damaged leader may serve nothing until it restarts, and clients then see no loss.
      - { kill: all, for: 100ms }
      - wait: 4s
