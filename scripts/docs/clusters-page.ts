/** Generates the table of what works on which kind of cluster. test/scripts/clusters-page.slow.test.ts tries each of its cells. */
import { resolveSettings } from '../../harness/contracts/options.ts'
import type { System } from '../../harness/contracts/system.ts'
import type { AttachedCluster } from '../../harness/core/scenario.ts'
import { attachedSystem } from '../../harness/plugins/attached-system.ts'
import { commandClient } from '../../harness/plugins/command-system-client.ts'
import { defineSystem } from '../../harness/plugins/define-system.ts'
import { whyNotInjected } from '../../harness/scenario/possible-families.ts'
import { BUILT_IN_FAMILIES, PLAN_FAMILIES } from '../../nemesis/index.ts'
import { etcd } from '../../systems/etcd/system.ts'
import { raftKv } from '../../systems/raft-kv/system.ts'
import { code, markdownTable } from './markdown.ts'

type Kind = { readonly chosenBy: string; readonly system: System; readonly attached?: AttachedCluster }

const MINE = { name: 'mine', client: commandClient(['client']) }

function ofUser(chosenBy: string, attached: AttachedCluster): Kind {
  return { chosenBy, attached, system: attachedSystem({ ...attached, client: 'client' }, 'register') as System }
}

const KINDS = {
  simulated: { chosenBy: '`--system raft-kv`', system: raftKv },
  shipped: { chosenBy: '`--system etcd`', system: etcd },
  defined: { chosenBy: '`--system ./mine.ts`', system: defineSystem({ ...MINE, image: 'mine', port: 1 }) },
  'compose file': ofUser('`--compose ./compose.yaml`', { compose: './compose.yaml' }),
  running: ofUser('`--attach` or `--compose PROJECT:SERVICE`', { containers: [] }),
  local: {
    chosenBy: 'a definition with `local: true`',
    system: defineSystem({ ...MINE, local: true, start: () => ({ command: ['server'] }) }),
  },
  servers: ofUser('`--servers`, `--kill` and `--start`', { servers: [], kill: 'kill', start: 'start' }),
} satisfies { readonly [name: string]: Kind }

const NAMES = Object.keys(KINDS) as readonly (keyof typeof KINDS)[]

const COMMANDS: { readonly [command: string]: typeof NAMES } = {
  'ordeal run': NAMES,
  'ordeal run --nemesis crash-points': ['shipped', 'defined', 'compose file', 'running'],
  'ordeal guarantees': ['simulated', 'shipped', 'defined', 'compose file'],
  'ordeal suite': ['simulated', 'shipped', 'defined', 'compose file', 'local'],
  'ordeal bisect': ['shipped', 'defined'],
  'ordeal explore': ['simulated', 'shipped', 'defined', 'compose file', 'local'],
}

export function clustersPage(): string {
  const row = (head: string, works: (kind: keyof typeof KINDS) => boolean) => [
    code(head),
    ...NAMES.map((kind) => (works(kind) ? 'yes' : '–')),
  ]
  const commands = Object.entries(COMMANDS).map(([command, kinds]) => row(command, (kind) => kinds.includes(kind)))
  const faults = [...BUILT_IN_FAMILIES, ...PLAN_FAMILIES].map((family) =>
    row(family.type, (kind) => {
      const { system, ...cluster }: Kind = KINDS[kind]
      return whyNotInjected(family, system, { ...cluster, settings: resolveSettings(system.options, {}) }).length === 0
    }),
  )
  return [
    '# What works on which kind of cluster\n\n',
    markdownTable(
      ['command or fault', ...NAMES],
      [['chosen by', ...NAMES.map((kind) => KINDS[kind].chosenBy)], ...commands, ...faults],
    ),
    '\n`members`, `transfer`, `upgrade`, `clock` and `clock-jump` also depend on the system, and `--dry-run` says whether yours has them.\n',
    'Some faults also [need something of the engine](../reference/engines.md). With `peers=proxied`, links can be cut but not degraded.\n\n',
    'A run in which no requested fault is possible is refused, and so is a plan with one impossible step. If only some random faults are\n',
    'impossible on that kind of cluster, the run leaves them out, and cannot be valid.\n',
  ].join('')
}
