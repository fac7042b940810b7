/**
 * A scenario with every choice made: what a run is started from, and all that is needed to run it again. Written as
 * scenario.json before anything starts. Together with the seed it fixes the simulator's run bit for bit; on containers
 * it fixes the plan of faults and every draw, never the interleaving.
 */
import * as v from 'valibot'
import { electionSchema } from './election.ts'
import { EVERY_TARGET } from './faults/fault.ts'
import { parseFile } from './file-schema.ts'
import { nodeLimitsSchema } from './node-limits.ts'
import { nodeRoleSchema } from './roles.ts'

export const SCENARIO_FORMAT = 1

/** How hard the faults of a rotation are: nemesis/intensity.ts. */
export const INTENSITIES = ['calm', 'normal', 'harsh'] as const
export type Intensity = (typeof INTENSITIES)[number]

/** A requested fault family; without a target the family picks one anew for each fault. */
const nemesisRequest = v.pipe(
  v.strictObject({
    family: v.string(),
    target: v.optional(v.picklist(EVERY_TARGET)),
    /** Only nodes of this role are hit: `kill:worker` has the target `one` and the role `worker`. */
    role: v.optional(v.string()),
    /** The user's file that holds the family, as typed; absent for the families of ordeal. */
    from: v.optional(v.string()),
  }),
  v.check(({ target, role }) => role === undefined || target === 'one', "a role needs the target 'one'"),
)

/** `--expect invalid:stale-read`: the run meets it when its verdict is this, and some anomaly has this name. */
const expectation = v.strictObject({
  verdict: v.picklist(['valid', 'invalid', 'unknown']),
  anomaly: v.optional(v.string()),
})

const positiveInteger = v.pipe(v.number(), v.integer(), v.minValue(1))

/** A cluster that was running before. */
const attachedCluster = v.strictObject({
  /** Names of its containers, one a node. Absent: `servers` has its nodes. */
  containers: v.optional(v.pipe(v.array(v.string()), v.minLength(1))),
  /** Servers outside containers, as host:port. */
  servers: v.optional(v.pipe(v.array(v.string()), v.minLength(1))),
  /** Where each container listens, and the client's command as typed; absent where the system is one of a plugin or of ordeal. */
  port: v.optional(positiveInteger),
  client: v.optional(v.string()),
  /** Shell commands that kill and start the server ORDEAL_NODE, and one that is run before the clients begin. */
  kill: v.optional(v.string()),
  start: v.optional(v.string()),
  before: v.optional(v.string()),
})

const scenarioSchema = v.strictObject({
  format: v.literal(SCENARIO_FORMAT),
  /** Names the folder of the run's files. */
  name: v.string(),
  /** Files or packages of the user's that hold what the names below mean, as typed; absent: all is ordeal's own. */
  plugins: v.optional(v.array(v.string())),
  system: v.string(),
  /** The version under test; absent for simulated systems. */
  version: v.optional(v.string()),
  /** The version that the nemesis `upgrade` moves the nodes to, and back from. */
  upgradeTo: v.optional(v.string()),
  /** A container image to use in place of the one built for `version`. */
  image: v.optional(v.string()),
  /** Every setting of the system, defaults included. */
  settings: v.record(v.string(), v.string()),
  nodes: positiveInteger,
  /** Of each node, in order; absent: all nodes have the same. */
  roles: v.optional(v.array(nodeRoleSchema)),
  /** Absent: ordeal starts the cluster. */
  attached: v.optional(attachedCluster),
  /** What each node may take of the machine, where the user said so; absent: the defaults of this version. */
  limits: v.optional(nodeLimitsSchema),
  workload: v.string(),
  nemeses: v.array(nemesisRequest),
  /** Random subsets of the nemeses take turns, so hard; absent: each goes at its own pace, minding no other. */
  intensity: v.optional(v.picklist(INTENSITIES)),
  /** What a rotation may do is not limited to what systems promise to work under. */
  beyondPromises: v.optional(v.literal(true)),
  /** The level that the system promised for transactions. `ordeal check` needs it, since it does not load a user's system. */
  isolation: v.optional(v.string()),
  /** The same for its election. */
  election: v.optional(electionSchema),
  /** Workers that each run one operation at a time; worker w talks to node w modulo `nodes`. */
  concurrency: positiveInteger,
  /** Operations a second that all workers start together, on average. */
  rate: v.pipe(v.number(), v.minValue(0.001)),
  /** How long clients and nemesis work before everything is healed. */
  timeMs: positiveInteger,
  /** The main phase ends at the first violation seen while the run continues. */
  stopOnViolation: v.optional(v.literal(true)),
  /** After which the harness calls an operation's outcome unknown, whatever the client library does. */
  deadlineMs: positiveInteger,
  seed: v.pipe(v.number(), v.integer(), v.minValue(0), v.maxValue(2 ** 32 - 1)),
  expect: v.optional(expectation),
})

export type Scenario = v.InferOutput<typeof scenarioSchema>
export type AttachedCluster = v.InferOutput<typeof attachedCluster>
export type NemesisRequest = v.InferOutput<typeof nemesisRequest>
export type Expectation = v.InferOutput<typeof expectation>

/** Reads a scenario from parsed JSON. Throws UsageError SCENARIO_FORMAT naming the first field that is wrong. */
export function parseScenario(json: unknown): Scenario {
  return parseFile(scenarioSchema, json, {
    code: 'SCENARIO_FORMAT',
    what: 'scenario',
    hint: 'Give the scenario.json of a run made by this version.',
  })
}
