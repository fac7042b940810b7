summary: the nodes are restarted one by one, while one of them is cut off
time: 11.7s
steps:
  - { at: 2s, halves: all, order: 4166409559, for: 7.2s }
  - { at: 2.1s, rolling-restart: all, order: 2329210755, downMs: 200, for: 7.6s, background: true }
