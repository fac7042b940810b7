/**
 * A scenario holds the fully resolved options of a run, which is all that is needed to repeat it. It is written as
 * scenario.json before anything starts. In the simulator it fixes the run bit for bit. On containers it fixes the fault
 * plan and every random draw, but not the interleaving.
 */
import * as v from 'valibot'
import { configurationSchema } from './configuration.ts'
import { electionSchema } from './election.ts'
import { EVERY_TARGET, hitsFollowers } from './faults/fault.ts'
import { parseFile } from './file-schema.ts'
import { nodeLimitsSchema } from './node-limits.ts'
import { positiveInteger } from './option-kinds.ts'
import { FIELD_SCHEMAS } from './option-rows.ts'
import { nodeRoleSchema } from './roles.ts'

export const SCENARIO_FORMAT = 1

/** A requested fault family. Without a target, the family picks a new target for each fault. */
const nemesisRequest = v.pipe(
  v.strictObject({
    family: v.string(),
    target: v.optional(v.picklist(EVERY_TARGET)),
    /** If set, only nodes with this role or name are hit. `kill:worker` has the target `one` and the role `worker`. */
    role: v.optional(v.string()),
    /** The user's file that defines the fault family, as typed. It is absent for built-in families. */
    from: v.optional(v.string()),
  }),
  v.check(
    (aim) => aim.role === undefined || aim.target === 'one' || hitsFollowers(aim),
    "a role needs the target 'one'",
  ),
)

/** A requested plan of faults. */
const planRequest = v.strictObject({
  name: v.string(),
  /**
   * The `--nemesis` argument that selects this fault plan: a file, a built-in plan's name, or inline steps. It is
   * absent if the plan was passed as an object through the API.
   */
  from: v.optional(v.string()),
  /** The user's files whose fault families the plan may use, relative to the working folder. */
  families: v.optional(v.array(v.string())),
})

const servicePort = v.strictObject({ service: v.string(), port: positiveInteger })

/** A cluster of the user's that ordeal attaches to. It is already running, unless it comes from a compose file. */
const attachedCluster = v.strictObject({
  /** The compose file, as typed, if ordeal starts and removes the project. */
  compose: v.optional(v.string()),
  /** The variables that the compose file gets. A secret has a placeholder. */
  variables: v.optional(v.record(v.string(), v.string())),
  /**
   * The container name of each node, or with `compose` the name of its service and replica. It is absent if `servers`
   * lists the nodes instead.
   */
  containers: v.optional(v.pipe(v.array(v.string()), v.minLength(1))),
  /** The addresses (host:port) of servers that run outside containers. */
  servers: v.optional(v.pipe(v.array(v.string()), v.minLength(1))),
  /**
   * `port` is the port on which each container listens, and `client` is the user's command that starts a client, as
   * typed. A built-in or plugin system has its own client, and needs no port.
   */
  port: v.optional(positiveInteger),
  client: v.optional(v.string()),
  reportsStatus: v.optional(v.literal(true)),
  /** The services that a client may call, if `--port` names any. The field `port` above is the port of the first service. */
  services: v.optional(v.array(servicePort)),
  /** The service that stands in for EventBridge, if the compose file has one, and the region in which clients call it. */
  standIn: v.optional(v.strictObject({ service: v.string(), region: v.string() })),
  /**
   * `kill` and `start` are shell commands that act on the server named in ORDEAL_NODE. `before` is a shell command that
   * runs before the clients begin.
   */
  kill: v.optional(v.string()),
  start: v.optional(v.string()),
  before: v.optional(v.string()),
})

export const scenarioSchema = v.strictObject({
  format: v.literal(SCENARIO_FORMAT),
  /** The scenario's name, which also names the folder of the run's files. */
  name: v.string(),
  system: v.string(),
  // Each row of options.ts that names a `field` adds it here, such as `version` and `maxOutageMs`.
  ...FIELD_SCHEMAS,
  /** Every setting of the system, defaults included. */
  settings: v.record(v.string(), v.string()),
  /** Where the vendor-specific settings came from, and which of the user's settings were not applied. */
  configuration: v.optional(configurationSchema),
  nodes: positiveInteger,
  /** The role of each node, such as 'store' or 'worker', in node order. It is absent if all nodes are alike. */
  roles: v.optional(v.array(nodeRoleSchema)),
  /** The values of `--to` after the first, if it was repeated. */
  alsoTo: v.optional(v.array(v.string())),
  /** The instances that `app()` has started in a test with `cluster()`. */
  instances: v.optional(v.array(v.string())),
  /** The running cluster to attach to. It is absent if ordeal starts the cluster. */
  attached: v.optional(attachedCluster),
  /** The resource limits of each node, if the user set any. Otherwise the defaults of this version of ordeal apply. */
  limits: v.optional(nodeLimitsSchema),
  workload: v.string(),
  /** The families whose faults are drawn at random. */
  nemeses: v.array(nemesisRequest),
  /** The plans of faults, which run side by side with each other and with the random faults. */
  plans: v.optional(v.array(planRequest)),
  /** If set, the random faults come from schedule.json in the run's folder, and differ from those that the seed gives. */
  storedSchedule: v.optional(v.literal(true)),
  /**
   * If set, random faults are timed to force failovers, and wait for the cluster to recover from the previous fault.
   * Otherwise they come at fixed times, as they did in releases without this field.
   */
  pace: v.optional(v.literal('adaptive')),
  /**
   * The isolation level that the system claims for transactions. `ordeal check` needs it, since it does not load a
   * user's system.
   */
  isolation: v.optional(v.string()),
  /**
   * The system's claims about its leader election. They are stored because `ordeal check` does not load a user's
   * system.
   */
  election: v.optional(electionSchema),
  /**
   * The number of client workers. Each runs one operation at a time and always calls the same node. The workers are
   * spread round robin over the nodes that have clients.
   */
  concurrency: positiveInteger,
  /** The average number of operations that all workers together start per second. */
  rate: v.pipe(v.number(), v.minValue(0.001)),
  /** The length of the main phase, in which clients and the nemesis run before everything is healed. */
  timeMs: positiveInteger,
  /** If set, `timeMs` is only the minimum, and the main phase lasts until shortly after the last plan has ended. */
  untilPlansEnd: v.optional(v.literal(true)),
  /** If set, monitors check Raft's safety at every step of the simulated nodes. The scenarios of earlier releases lack it. */
  monitors: v.optional(v.literal(true)),
  /** If set, the run also stops at a violation that only a Raft monitor has seen. */
  stopOnMonitors: v.optional(v.literal(true)),
  /**
   * The timeout after which the harness records an operation's outcome as unknown, whatever the client library does.
   */
  deadlineMs: positiveInteger,
  seed: v.pipe(v.number(), v.integer(), v.minValue(0), v.maxValue(2 ** 32 - 1)),
})

export type Scenario = v.InferOutput<typeof scenarioSchema>
export type AttachedCluster = v.InferOutput<typeof attachedCluster>
export type ServicePort = v.InferOutput<typeof servicePort>
export type TimeRange = NonNullable<Scenario['faultTime']>
export type Intensity = NonNullable<Scenario['intensity']>
export type NemesisRequest = v.InferOutput<typeof nemesisRequest>
export type PlanRequest = v.InferOutput<typeof planRequest>
/** A run meets an expectation if it has this verdict and, if a name is given, an anomaly or a doubt of that name. */
export type Expectation = NonNullable<Scenario['expect']>

/** Reads a scenario from parsed JSON. Throws UsageError SCENARIO_FORMAT, which names the first invalid field. */
export function parseScenario(json: unknown): Scenario {
  return parseFile(scenarioSchema, json, {
    code: 'SCENARIO_FORMAT',
    what: 'scenario',
    hint: 'Give the scenario.json of a run made by this version.',
  })
}

/** Returns the scenario without its random faults, and without the fields that concern only them. */
export function withoutRandomFaults(scenario: Scenario): Scenario {
  const { intensity, beyondPromises, faultTime, quietTime, ...rest } = scenario
  return { ...rest, nemeses: [] }
}
