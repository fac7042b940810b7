/** txn-kv: a transactional store for the simulator, with three isolation levels and planted defects. It does not replicate. */
import { type Settings, setting } from '../../harness/contracts/options.ts'
import type { DiskImage, SimNodeContext, SimSystem } from '../../harness/contracts/sim-system.ts'
import { TRANSACTION } from '../../harness/core/history/op.ts'
import { BUGS } from './bugs.ts'
import { Gateway } from './gateway.ts'
import { outcomes } from './outcomes.ts'
import { Primary } from './primary.ts'
import { promises } from './promises.ts'
import { LEVELS } from './rules.ts'

type Node = Primary | Gateway

export const txnKv: SimSystem = {
  name: 'txn-kv',
  summary: 'a simulated transactional store with three isolation levels',
  runtime: 'sim',
  functions: [TRANSACTION],
  options: {
    isolation: {
      summary: 'the isolation level of all transactions',
      values: Object.keys(LEVELS),
      default: 'serializable',
    },
    bug: { summary: 'a deliberate bug to be found', values: ['none', ...Object.keys(BUGS)], default: 'none' },
  },
  isolation: (settings) => levelOf(settings).promised,
  promises,
  outcomes,
  nodes: { min: 1, max: 7 },
  bugs: Object.keys(BUGS),
  marks: [],
  init: (context) => start(new Map(), context),
  step: (state, event, context) =>
    event.type === 'start'
      ? { state: start(event.disk, context), effects: [] }
      : { state, effects: (state as Node).step(event, context) },
  leader: (states) => [...states].find(([, state]) => state instanceof Primary)?.[0],
  failsOver: () => false,
  describe: (state) => ({ role: state instanceof Primary ? 'primary' : 'gateway', open: (state as Node).open.size }),
}

function start(disk: DiskImage, { node, nodes, settings }: SimNodeContext): Node {
  if (node !== nodes[0]) return new Gateway()
  return new Primary({ ...levelOf(settings).rules, ...BUGS[setting(settings, 'bug')] }, disk)
}

function levelOf(settings: Settings) {
  return LEVELS[setting(settings, 'isolation') as keyof typeof LEVELS]
}
