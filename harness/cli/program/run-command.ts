/** Declares the options and help of `ordeal run`, which ../commands/run.ts implements. */
import { type Command, Help } from 'commander'
import { DEFAULTS, LIMITS_HELP } from '../../core/defaults.ts'
import { printMessage } from '../terminal/output.ts'
import { collect } from './collect.ts'
import type { Ended } from './ended.ts'
import { addMachineOptions } from './machine-options.ts'

export function addRun(program: Command, ended: Ended): void {
  const command = program
    .command('run')
    .summary('test a system: run clients and faults, then check the history')
    .description('Runs clients against a system while faults happen, and checks their history.')
    .argument('[scenarios...]', 'stored folders or scenario.json to repeat, or a system')
  addTested(command)
  addConfiguration(command)
  addRunningCluster(command)
  addFaults(command)
  command.option('--dry-run', 'print the timeline of the faults, and start nothing')
  addLoad(command, 'repeats all random choices (default: random, and printed)')
  addOutcome(command)
  addNodeLimits(command)
  addMachineOptions(command)
  shortenHelp(command)
  command.action(async (scenarios, options) =>
    ended(await (await import('../commands/run.ts')).run(scenarios, options)),
  )
}

function addTested(command: Command): void {
  command
    .optionsGroup('System:')
    .option('--system <name>', `etcd, kafka, ... or ./file.ts (default: ${DEFAULTS.system})`)
    .option(
      '--version <version>',
      'version to test, also one that only the vendor has (default: see `ordeal list systems`)',
    )
    .option('--upgrade-to <version>', 'second version, newer or older, for --nemesis upgrade')
    .option('--image <reference>', 'container image to test instead')
    .option('--same-image <name@digest>', 'image of an earlier run, used if it can still be had; repeatable', collect)
    .option('--nodes <count>', `number of nodes (default: ${DEFAULTS.nodes})`)
    .option('--set <name=value>', 'repeatable; see `ordeal list systems NAME`', collect)
    .option('--plugin <file>', 'file with systems, workloads or checkers of your own; repeatable', collect)
}

export function addConfiguration(command: Command): void {
  command
    .optionsGroup('Your configuration (singly: --set server.KEY=VALUE, and so on):')
    .option('--server-config <file>', "server.properties, rabbitmq.conf, or etcd's YAML or variables")
    .option('--topic-config <file>', 'properties of a Kafka topic')
    .option('--queue-config <file>', 'arguments or policy of a RabbitMQ queue, or definitions.json')
    .option('--client-config <file>', 'settings of the clients, such as producer.properties')
}

/** Adds the options for testing a compose file, or a cluster that is already running. */
export function addRunningCluster(command: Command, title = 'Compose file, or cluster that is already running:'): void {
  command
    .optionsGroup(title)
    .option('--attach <containers>', 'containers to test, such as kv-1,kv-2,kv-3')
    .option('--compose <project>', 'compose file to start, or running [PROJECT:]SERVICE')
    .option('--env <name=value>', 'variable for the compose file, over those of the environment; repeatable', collect)
    .option('--others <names>', 'containers or services that faults hit but no client calls')
    .option('--port <ports>', 'PORT or SERVICE:PORT,...; A:PORT+B:PORT spreads clients')
    .option('--servers <addresses>', 'servers outside containers, such as localhost:7101,localhost:7102')
    .option('--client <command>', 'client in any language, which talks on stdin and stdout')
    .option('--kill <command>', 'command that kills the server $ORDEAL_NODE of --servers')
    .option('--start <command>', 'command that starts it again')
    .option('--before <command>', 'command to run first, for example to empty the store')
}

/** Warns that a second `--nemesis` replaces the first, which is easy to miss if one names a plan file and the other a fault. */
function lastNemesis(value: string, earlier: string | undefined): string {
  if (earlier !== undefined)
    printMessage(`warning: only the last --nemesis counts; to have both, write --nemesis ${earlier},${value}`)
  return value
}

export function addFaults(command: Command): void {
  command
    .optionsGroup('Faults:')
    .option(
      '--nemesis <faults>',
      `kill:leader,pause or ./plan.yaml, all or none; see \`ordeal list nemeses\` (default: ${DEFAULTS.nemesis}, ` +
        'and kill:all for real nodes that keep their data)',
      lastNemesis,
    )
    .option(
      '--intensity <name>',
      'calm, normal or harsh: rotate through random subsets of the faults (default with several faults: normal)',
    )
    .option('--beyond-promises', 'with --nemesis all: also faults that the system does not claim to tolerate')
    .option(
      '--fault-time <duration>',
      'how long each random fault lasts: 15s, 10s..20s (default: 3s..6s, and on the leader until another node leads)',
    )
    .option(
      '--quiet-time <duration>',
      'the time between two random faults (default: 2s..4s, and until operations succeed again)',
    )
    .option(
      '--pace <name>',
      'adaptive: faults aim at failovers and wait for the system; fixed: they do not (default: adaptive)',
    )
    .option('--tolerance <duration>', 'a step of a plan that is later than this makes the run unknown (default: 2s)')
}

export function addLoad(command: Command, seedHelp: string): void {
  command
    .optionsGroup('Clients:')
    .option('--workload <name>', "see `ordeal list workloads` (default: the system's own)")
    .option('--time <duration>', `such as 500ms or 2m (default: ${DEFAULTS.time}, or as a plan needs)`)
    .option('--rate <operations>', `operations per second of all clients together (default: ${DEFAULTS.rate})`)
    .option('--concurrency <clients>', `in total, or per node as in 2n (default: ${DEFAULTS.workersPerNode}n)`)
    .option('--deadline <duration>', `after it an operation's outcome is unknown (default: ${DEFAULTS.deadline})`)
    .option('--seed <integer>', seedHelp)
}

function addOutcome(command: Command): void {
  command
    .optionsGroup('Verdict and files:')
    .option('--expect <verdict>', 'exit 0 only for this: valid, unknown, invalid[:ANOMALY]')
    .option('--max-outage <time>', 'fail if a connected majority serves nothing for longer')
    .option('--stop-on-violation', 'stop once linearizability or a Raft monitor fails')
    .option('--confirm <times>', 're-run an invalid scenario this many times, on fresh clusters (default: 0)')
    .option('--name <name>', 'name of the folder of the run')
    .option('--out <folder>', 'where runs are kept', 'runs')
    .option('--trust-plugins', 'allow the code, images and targets that a folder from another machine names')
    .option('--verbose', 'also print the witness, or all figures')
    .option('--json', 'print the record as JSON')
}

export function addNodeLimits(command: Command): void {
  command
    .optionsGroup('Limits of each node in containers:')
    .option('--node-memory <size>', LIMITS_HELP.memory)
    .option('--node-processes <count>', LIMITS_HELP.processes)
    .option('--node-log <size>', LIMITS_HELP.log)
}

/** Most runs need only these options, so the short help lists no others. */
const COMMON = [
  'system',
  'set',
  'nodes',
  'compose',
  'port',
  'client',
  'nemesis',
  'workload',
  'time',
  'seed',
  'expect',
  'max-outage',
  'dry-run',
  'verbose',
  'help',
  'help-all',
]

/** Makes `--help` show only the common options. `--help-all` and the page in docs/generated show all of them. */
function shortenHelp(command: Command): void {
  let [isPrinted, isWhole] = [false, false]
  command
    .optionsGroup('Help:')
    .helpOption('-h, --help', 'show the common options')
    .option('--help-all', 'show all options')
    .on('beforeHelp', () => {
      isPrinted = true
    })
    .on('option:help-all', () => {
      isWhole = true
      command.help()
    })
    .configureHelp({
      ...command.configureHelp(),
      visibleOptions(of) {
        const all = Help.prototype.visibleOptions.call(this, of)
        return isPrinted && !isWhole ? all.filter(({ long }) => COMMON.includes(long?.slice(2) ?? '')) : all
      },
    })
}
