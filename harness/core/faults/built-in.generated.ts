/** `npm run docs` writes this file from the declarations of fault families and verbs. Change those instead. */

/** The built-in families that are verbs of plans. */
export const FAMILY_VERBS: readonly string[] = [
  'kill', 'pause', 'power', 'restart-storm', 'rolling-restart', 'partition', 'halves', 'bridge', 'majorities-ring', 'minority-third', 'one-way',
  'client-cut', 'client-stall', 'client-reset', 'cpu', 'packet', 'netem', 'rate', 'clock', 'clock-jump', 'wall-jump', 'wall-drift', 'wall-strobe',
  'disk', 'transfer', 'members', 'lying-disk', 'bit-flip', 'upgrade', 'graceful-stop', 'full-disk', 'lost-reply', 'client-lag', 'wipe', 'backup',
  'restore', 'kill-process', 'exec', 'hold-outputs', 'hold-commits', 'cut-off', 'disconnect', 'fail-outputs', 'backlog', 'hold', 'hold-request',
  'refuse-outputs', 'refuse-database', 'slow-connection', 'fail-call', 'restart'
]

/** The families that act on the links between nodes. */
export const ON_LINKS: readonly string[] = [
  'partition', 'halves', 'bridge', 'majorities-ring', 'minority-third', 'one-way', 'packet', 'netem', 'rate'
]

/** For each kind of action, the built-in families whose faults always perform it. */
export const FAMILIES_WITH_STEP = {
  'process kill': ['kill', 'restart-storm', 'rolling-restart', 'graceful-stop', 'wipe', 'restore', 'restart'],
  'process power': ['power'],
  'process pause': ['pause', 'backup'],
  'data wipe': ['wipe'],
  'data restore': ['restore'],
  'clock set': ['clock'],
  'clock jump': ['clock-jump'],
  'wall-clock set': ['wall-jump', 'wall-drift', 'wall-strobe'],
  'disk flip': ['bit-flip'],
  'disk truncate': [],
  'disk lie': ['lying-disk'],
  'disk fail-sync': [],
  'disk fail-call': ['fail-call'],
} as const
