/**
 * The contract of workloads: what clients do, and which checkers judge it. A workload knows no system; a system says
 * which functions its client can carry out, and the runner matches the two.
 */
import type { ElectionFacts } from '../core/election.ts'
import type { OpSchema } from '../core/history/op-schema.ts'
import type { Random } from '../core/random.ts'
import type { Generator } from './generator.ts'
import type { OptionTable, Settings } from './options.ts'
import type { SystemFacts } from './system-facts.ts'

export type WorkloadContext = {
  /** The workload's own stream. */
  readonly random: Random
  /** Number of client workers. */
  readonly concurrency: number
  /** Number of nodes with clients; worker w calls node w modulo this. Absent: each worker has a node of its own. */
  readonly nodes?: number
  /** Of the system, for a workload that asks who leads. */
  readonly election?: ElectionFacts
  /** The functions that the system's client has; absent: all of the schema. Only those marked `optional` there can be missing. */
  readonly functions?: readonly string[]
  /** Those of the run; absent: the defaults of the workload's `options`. */
  readonly settings?: Settings
  /** Whether the node of this worker refuses writes; absent: none does. */
  readonly onlyReads?: (worker: number) => boolean
}

export type Workload = {
  readonly name: string
  /** One line for `ordeal list workloads`. */
  readonly summary: string
  readonly schema: OpSchema
  /** Its own settings for `--set`. */
  readonly options?: OptionTable
  /**
   * Whether its values are those of an ordinary client, without revisions: it runs on systems that say the same of theirs. Absent: it
   * runs on all.
   */
  readonly plainValues?: boolean
  /** How many workers a node has and how many operations a second there are, unless the user says; absent: as for any workload. */
  readonly pace?: { readonly workersPerNode: number; readonly rate: number }
  /** A run with fewer workers for each node is refused. `functions`: those that the system's client has. */
  readonly minWorkersPerNode?: (functions: readonly string[]) => number
  /** Every operation of the main phase, without end or pace: the runner limits time and rate. */
  generator(context: WorkloadContext): Generator
  /**
   * Operations of the final phase, begun when every fault is healed. It hears of all events from the run's start, so it
   * can know which objects were touched. Must end by itself.
   */
  finalGenerator(context: WorkloadContext): Generator
  /** Nothing can be read of its objects, so a run without final reads says as much. */
  readonly hasNoReads?: true
  /** Names of the checkers that judge it, in the order in which they are reported. */
  readonly checkers: readonly string[]
  /** Name of the model that the linearizability checker holds it against. */
  readonly model?: string
}

/** All settings of a run. A system may define a setting of the workload again, for example with another default. */
export function optionsOfRun(system: Pick<SystemFacts, 'options'>, workload: Pick<Workload, 'options'>): OptionTable {
  return { ...workload.options, ...system.options }
}

/** What a system says of its client. */
export type ClientFacts = Pick<SystemFacts, 'functions' | 'acceptsAnyFunction' | 'doesWhatIsAsked' | 'plainValues'>

/** `missing`: the functions that the workload needs and the client lacks. */
export type Unsupported = { readonly reason: string; readonly missing: readonly string[] }

/** Why a system with this client cannot run the workload; undefined if it can. */
export function unsupported(
  { schema, plainValues }: Pick<Workload, 'schema' | 'plainValues'>,
  client: ClientFacts,
): Unsupported | undefined {
  const missing = Object.keys(schema).filter((f) => schema[f]?.optional !== true && !canDo(client, f, schema))
  if (missing.length > 0) return { reason: `its client has no ${missing.join(', ')}`, missing }
  if (plainValues === undefined || plainValues === (client.plainValues ?? false)) return undefined
  const reason = plainValues
    ? 'its client does not answer with plain values'
    : 'its client answers with plain values only'
  return { reason, missing }
}

/** The workload as a system with this client runs it: without the optional functions that the client lacks. */
export function workloadFor(workload: Workload, client: ClientFacts): Workload {
  const functions = Object.keys(workload.schema).filter((f) => canDo(client, f, workload.schema))
  return {
    ...workload,
    schema: Object.fromEntries(Object.entries(workload.schema).filter(([f]) => functions.includes(f))),
    generator: (context) => workload.generator({ ...context, functions }),
    finalGenerator: (context) => workload.finalGenerator({ ...context, functions }),
  }
}

/**
 * Returns whether the client may be asked for functions that its system does not list. It reads both names of that field.
 * @example
 * acceptsAnyFunction({ functions: [], doesWhatIsAsked: true }) // true
 */
export function acceptsAnyFunction(client: ClientFacts): boolean {
  return (client.acceptsAnyFunction ?? client.doesWhatIsAsked) === true
}

function canDo(client: ClientFacts, f: string, schema: OpSchema): boolean {
  return client.functions.includes(f) || (acceptsAnyFunction(client) && schema[f]?.optional !== true)
}
