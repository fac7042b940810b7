// Written by `npm run docs` from the registries and harness/core/options.ts; changes here are overwritten.
import type { System } from '../contracts/system.ts'
import type { NemesisName, ScenarioName, SystemName, WorkloadName } from '../core/shipped-names.generated.ts'
import type { PlanValue } from './definition.ts'

export type RunDefinition = OfRunAndCell & OfRunAndCellAndGuarantee & OfRun
export type CellDefinition = OfRunAndCell & OfRunAndCellAndGuarantee & OfCell & OfCellAndGuarantee
export type GuaranteeDefinition = OfGuarantee & OfRunAndCellAndGuarantee & OfCellAndGuarantee

type OfRunAndCell = {
  /** `--system`: name, ./file.ts or the result of defineSystem() (default: raft-kv) */
  readonly system?: SystemName | System
  /** `--upgrade-to`: second version, newer or older, for --nemesis upgrade */
  readonly upgradeTo?: string
  /** `--nodes`: number of nodes (default: 3) */
  readonly nodes?: number
  /** `--set`: setting from `ordeal list systems NAME` */
  readonly settings?: { readonly [name: string]: string }
  /** `--compose`: compose file to start, or running [PROJECT:]SERVICE */
  readonly compose?: string
  /** `--app`: starts your unmodified service, with {brokers} or {url} */
  readonly app?: string
  /** `--from`: topic, queue, exchange:NAME[:KEY] or 'POST /path' of its inputs */
  readonly from?: string
  /** `--to`: topic, queue or exchange:NAME[:KEY] to which it writes */
  readonly to?: string | readonly string[]
  /** `--results`: prints a line for each row that it stores, as an SQL query does */
  readonly results?: string
  /** `--message`: file or text of an input, with {id} in it (default: {"id": {id}}) */
  readonly message?: string
  /** `--encode`: turns an input's body from text into bytes */
  readonly encode?: string
  /** `--decode`: turns a result's body from bytes into text */
  readonly decode?: string
  /** `--nemesis`: kill:leader,pause or ./plan.yaml, risks, all, none; see `ordeal list nemeses` (default: kill,partition, from 30s also kill:all
   * if servers keep data; one container: kill,pause; local processes and --servers with --kill: kill) */
  readonly nemesis?: NemesisName | PlanValue | readonly (NemesisName | PlanValue)[]
  /** `--intensity`: calm, normal, harsh or storm: rotate through random subsets of the faults (default with several faults: normal) */
  readonly intensity?: 'calm' | 'normal' | 'harsh' | 'storm' | (string & {})
  /** `--beyond-promises`: with --nemesis all: also faults that the system does not claim to tolerate */
  readonly beyondPromises?: boolean
  /** `--fault-time`: how long each random fault lasts: 15s, 10s..20s (default: 3s..6s, and on the leader until another node leads) */
  readonly faultTime?: string
  /** `--quiet-time`: the time between two random faults (default: 2s..4s, and until operations succeed again) */
  readonly quietTime?: string
  /** `--pace`: adaptive: faults aim at failovers and wait for the system; fixed: they do not (default: adaptive) */
  readonly pace?: 'adaptive' | 'fixed' | (string & {})
  /** `--stall-time`: how long a crash point stalls its link (default: 1s, or 6s if the victim calls Kafka), or a step of --app holds outputs or commits */
  readonly stallTime?: string
  /** `--tolerance`: a step of a plan that is later than this makes the run unknown (default: 2s) */
  readonly tolerance?: string
  /** `--skip-fault`: line of a plan whose fault is left out */
  readonly skipFault?: readonly string[]
  /** `--workload`: see `ordeal list workloads` (default: the system's own) */
  readonly workload?: WorkloadName
  /** `--time`: length such as 2m (default: 60s, or as a plan needs) */
  readonly time?: string
  /** `--rate`: operations per second of all clients together (default: 1000) */
  readonly rate?: number
  /** `--concurrency`: in total, or per node as in 2n (default: 4n) */
  readonly concurrency?: number | `${number}n`
  /** `--in-flight`: messages that a client of Kafka or RabbitMQ sends without waiting (default: 1) */
  readonly inFlight?: number
  /** `--deadline`: after it an operation's outcome is unknown (default: 2s) */
  readonly deadline?: string
  /** `--retire-after`: move on to fresh queues or logs this often (default: 2m, or longer at a low rate) */
  readonly retireAfter?: string
  /** `--producer`: one of several producers to compare on Kafka or RabbitMQ; for a single one, use --client */
  readonly producer?: readonly string[]
  /** `--keep-client`: never replace your client; a crash, or staying broken after the faults, fails the run */
  readonly keepClient?: boolean
  /** `--client-recovery`: how long a producer or a kept client may stay broken after the recovery (default: 30s) */
  readonly clientRecovery?: string
  /** `--expect`: pass only if: valid, unknown[:CODE], invalid[:ANOMALY] */
  readonly expect?: 'valid' | 'invalid' | 'unknown' | (string & {})
  /** `--max-outage`: fail if a connected majority serves nothing for longer */
  readonly maxOutage?: string
  /** `--recovery-time`: how long the system may take to work again after a fault (default: 60s; with --app, the broker's own limit) */
  readonly recoveryTime?: string
  /** `--known`: anomalies (such as any-loss), findings and crashes to tolerate, each with a reason or a link; any other fails */
  readonly known?: { readonly [name: string]: string }
  /** `--skip-leader-turns`: do not make each node lead at the end to read its own replica */
  readonly skipLeaderTurns?: boolean
  /** `--probes`: measure outages closely with extra requests (default: with --max-outage) */
  readonly probes?: boolean
  /** `--stop-on-violation`: stop a run once linearizability or a Raft monitor fails */
  readonly stopOnViolation?: boolean
  /** `--steps`: stop a checker's search after this many steps (default: 50M) */
  readonly steps?: number
  /** `--memory`: stop a checker's search when it uses this much memory (default: 1GB) */
  readonly memory?: string
}

type OfRunAndCellAndGuarantee = {
  /** `--version`: version to test, also one that only the vendor has (default: see `ordeal list systems`) */
  readonly version?: string
  /** `--image`: container image to test instead */
  readonly image?: string
  /** `--plugin`: file with systems, workloads, checkers or scenarios of your own */
  readonly plugin?: readonly string[]
  /** `--server-config`: server.properties, rabbitmq.conf, or etcd's YAML or variables */
  readonly serverConfig?: string | readonly string[]
  /** `--topic-config`: properties of a Kafka topic */
  readonly topicConfig?: string | readonly string[]
  /** `--queue-config`: arguments or policy of a RabbitMQ queue, or definitions.json */
  readonly queueConfig?: string | readonly string[]
  /** `--client-config`: settings of the clients, such as producer.properties */
  readonly clientConfig?: string | readonly string[]
  /** `--env`: variable for the compose file, over those of the environment */
  readonly env?: { readonly [name: string]: string }
  /** `--others`: containers or services that faults hit but no client calls */
  readonly others?: string
  /** `--port`: PORT or SERVICE:PORT,...; A:PORT+B:PORT spreads clients */
  readonly port?: number | string
  /** `--client`: your client, or producer for a broker, in any language */
  readonly client?: string
  /** `--reports-status`: your client can report term and role */
  readonly reportsStatus?: boolean
  /** `--before`: command to run first, for example to empty the store */
  readonly before?: string
  /** `--weak-reads`: reads may be stale, or show an undone write if you report it as info; losses fail */
  readonly weakReads?: boolean
  /** `--fail-on-crash`: a crash in a server's log makes the verdict unknown */
  readonly failOnCrash?: boolean
  /** `--node-memory`: memory: 512m, 2g (default: as the system states, else no limit) */
  readonly nodeMemory?: string
  /** `--node-processes`: number of processes and threads (default: 4096) */
  readonly nodeProcesses?: number
  /** `--node-log`: size of the server log: 512m, 2g; the run ends when it is reached (default: 1g) */
  readonly nodeLog?: string
}

type OfRun = {
  /** `--seed`: repeats all random choices (default: 1 in a test; else random, and stored in record.scenario.seed) */
  readonly seed?: number
  /** `--out`: where runs are kept */
  readonly out?: string
}

type OfCell = {
  /** scenario to run: NAME, NAME:FORM, a file, or all for all guarantees */
  readonly scenario?: ScenarioName
  /** `--name`: name of the suite or cell in reports (default: made of the file name or the options) */
  readonly name?: string
  /** seeds to run, such as [1, 2] or '1..200' (default: drawn) */
  readonly seeds?: string | readonly (number | string)[]
  /** each seed is a random case in the simulator, as with `ordeal explore` */
  readonly campaign?: boolean
  /** each seed draws a whole test of a real cluster, as with `ordeal explore` */
  readonly explore?: boolean
  /** damage under conditions that the promises leave open also fails an exploration */
  readonly failOnUnspecified?: boolean
  /** each seed of a campaign gives the same case in every version */
  readonly standard?: boolean
}

type OfCellAndGuarantee = {
  /** `--by`: only forms that use messages (a proxy between the nodes), packets or clients, or that test from outside */
  readonly by?: 'messages' | 'packets' | 'clients' | 'outside' | (string & {})
  /** `--power-loss`: in containers, also run the forms with disk faults, whose helper needs more rights */
  readonly powerLoss?: boolean
  /** `--accept`: only warn of majority-stalled, of unexpected-exit, or of both with a comma */
  readonly accept?: 'majority-stalled' | 'unexpected-exit' | 'majority-stalled,unexpected-exit' | (string & {})
}

type OfGuarantee = {
  /** `--system`: name or ./file.ts (default: etcd) */
  readonly system?: SystemName
  /** `--nodes`: number of nodes (default: as each form needs) */
  readonly nodes?: number
  /** `--set`: setting of the systems that have it */
  readonly settings?: { readonly [name: string]: string }
  /** `--compose`: compose file, which each try starts anew */
  readonly compose?: string
  /** scenario to run: NAME, NAME:FORM, a file, or all for all guarantees */
  readonly scenario: ScenarioName
  /** `--seed`: seed of the first simulated attempt; the next ones count up (default: 1) */
  readonly seed?: number
  /** `--expect`: pass only if the worst verdict is this: valid, unknown, invalid[:FACT or ANOMALY] */
  readonly expect?: 'valid' | 'invalid' | 'unknown' | (string & {})
  /** `--recovery-time`: how long a connected majority may commit no write (default from outside: 125s) */
  readonly recoveryTime?: string
  /** `--known`: crashes and other findings to tolerate, each with a reason or a link */
  readonly known?: { readonly [name: string]: string }
  /** `--stop-on-violation`: run no further form after the first violation */
  readonly stopOnViolation?: boolean
  /** `--repeat`: attempts of each form (default: 1) */
  readonly repeat?: number
  /** `--out`: where attempts are kept */
  readonly out?: string
}
