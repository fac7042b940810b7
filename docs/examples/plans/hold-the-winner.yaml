summary: the thread that has just won an election waits until another node leads
steps:
  - times: 3
    steps:
      - wait: 5s
      - parallel:
          - { when: { log: election won }, exact: true, hold: it, for: 7s }
          - { after: 200ms, kill: leader, for: 100ms }
      - wait: 2s
      # A damaged leader may serve nothing until it restarts, and clients then see no loss.
      - { kill: all, for: 100ms }
      - wait: 5s
