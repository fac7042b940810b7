# All nodes are killed after they have renamed a new snapshot into place, and before they trim their journals.
# The rename is held in a forked process, so the nodes commit more writes meanwhile. See docs/findings/pysyncobj-journal.md.
time: 12s
steps:
  - { at: 2s, when: { file: dump, call: rename, moment: after }, after: 700ms, kill: all, for: 1s }
