/** Says what to write in place of an option or a command that belongs to Jepsen, or to another command of ordeal. */
import type { Command } from 'commander'
import { quoted } from '../../core/replay-command.ts'

/** Advice for a wrong flag, given only by commands with the option that `needs` names. `text` receives the user's value. */
type Remedy = { readonly flags: string; readonly needs: string; readonly text: (value?: string) => string }

/** Jepsen's options count in seconds, and have no unit. */
const seconds = (value: string) => (/^[\d.]+$/.test(value) ? `${value}s` : quoted(value))

const REMEDIES: readonly Remedy[] = [
  { flags: '--time-limit --duration', needs: '--time', text: (value = '60') => `Write --time ${seconds(value)}` },
  {
    flags: '--nemesis-interval',
    needs: '--fault-time',
    text: (value = '10') => `Write --fault-time ${seconds(value)} --quiet-time ${seconds(value)}`,
  },
  { flags: '--test-count --seeds', needs: '--repeat', text: (value = '10') => `Write --repeat ${quoted(value)}` },
  { flags: '--test-count', needs: '--seeds', text: () => 'Use --seeds, as --help describes it.' },
  {
    flags: '--test-count --seeds --repeat',
    needs: '--seed',
    text: (value = '10') =>
      `A run has one seed. For more runs, put its options into a suite: ordeal suite FILE --seeds 1..${quoted(value)}\n` +
      `In the simulator: ordeal explore --seeds ${quoted(value)}`,
  },
  {
    flags: '--bug',
    needs: '--set',
    text: (value = 'NAME') =>
      `For a simulated system, write --set ${quoted(`bug=${value}`)}\n` +
      `Some bugs show only with certain settings and faults. To search for those: ordeal explore --bug ${quoted(value)}`,
  },
  {
    flags: '--faults --fault --nemeses --plan',
    needs: '--nemesis',
    text: (value = 'kill') => `Write --nemesis ${quoted(value)}`,
  },
  { flags: '--workers', needs: '--jobs', text: (value = '2') => `Write --jobs ${quoted(value)}` },
  { flags: '-w', needs: '--workload', text: (value = 'NAME') => `Write --workload ${quoted(value)}` },
  { flags: '-r', needs: '--rate', text: (value = '100') => `Write --rate ${quoted(value)}` },
  { flags: '--db', needs: '--system', text: (value = 'NAME') => `Write --system ${quoted(value)}` },
  {
    flags: '-n --node --nodes-file --username --password --ssh-private-key --strict-host-key-checking --no-ssh',
    needs: '--servers',
    text: () =>
      'Ordeal starts its own nodes and does not log in to them: --nodes 5 sets their number.\n' +
      'To test nodes that are already running, use --attach, --compose or --servers.',
  },
  {
    flags: '--leave-db-running',
    needs: '--compose',
    text: () =>
      'Ordeal removes the clusters that it starts. To keep one, start it yourself and use --attach or --compose.',
  },
  { flags: '--logging-json', needs: '--json', text: () => 'Write --json to get the result as JSON.' },
  {
    flags: '--ops-per-key --key-count --max-txn-length --max-writes-per-key --consistency-models',
    needs: '--set',
    text: () =>
      'Systems and workloads take their settings with --set. `ordeal list workloads NAME` shows those of a workload.',
  },
]

const JEPSEN_COMMANDS: ReadonlyMap<string, string> = new Map([
  ['test', 'To run a test: ordeal run --system NAME'],
  ['test-all', 'To run many tests: ordeal suite FILE'],
  ['analyze', 'To check the last run again: ordeal check runs/latest'],
  ['serve', 'Reports need no server. To write a page with all runs: ordeal report --index'],
])

/** Returns the argument parser's error message. Specific advice, if there is any, replaces the parser's "Did you mean" guess. */
export function withAdvice(message: string, command: Command): string {
  const [line = ''] = message.split('\n')
  const advice = adviceFor(line, command)
  return advice === undefined ? message : `${line}\n${advice.replace(/^/gm, '  ')}\n`
}

function adviceFor(line: string, command: Command): string | undefined {
  const has = (flag: string) => command.options.some(({ long }) => long === flag)
  const [, kind, word = ''] = /^error: unknown (option|command) '(.*)'$/.exec(line) ?? []
  if (kind === 'command') return command.parent === null ? JEPSEN_COMMANDS.get(word) : undefined
  if (kind === 'option') {
    const [, flag = word, attached] = /^(.*?)=(.*)$/.exec(word) ?? []
    const next = command.args[command.args.indexOf(word) + 1]
    const remedy = REMEDIES.find(({ flags, needs }) => flags.split(' ').includes(flag) && has(needs))
    return remedy?.text(attached ?? (next?.startsWith('-') ? undefined : next)) ?? ownersOf(flag, command)
  }
  const isBare = line.startsWith('error: too many arguments') && command.registeredArguments.length === 0
  return isBare && has('--system') ? `To name a system, write --system ${quoted(command.args[0] ?? '')}` : undefined
}

function ownersOf(flag: string, { parent }: Command): string | undefined {
  const owners = (parent?.commands ?? []).filter(({ options }) => options.some(({ long }) => long === flag))
  return owners.length === 0
    ? undefined
    : `Only these commands have it: ${owners.map((each) => each.name()).join(', ')}`
}
