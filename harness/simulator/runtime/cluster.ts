/** Wraps the simulator in the SimCluster interface that runs use. */

import type { SimCluster } from '../../contracts/cluster.ts'
import type { Replica } from '../../contracts/replica.ts'
import type { SimRaft, SimSystem } from '../../contracts/sim-system.ts'
import { HarnessError, PluginError, UsageError } from '../../core/errors.ts'
import type { MemberLog, RaftEvidence } from '../../core/raft/evidence.ts'
import type { SystemFailure } from '../../core/results/system-failure.ts'
import { errorText, failureOf } from './node-crash.ts'
import { refuseUnknownKnobs, type SimOptions } from './options.ts'
import { createSimPorts, portTargets } from './ports.ts'
import { World } from './world.ts'

/** A simulated cluster that also exposes its internal state, for evidence and tests. */
export type ObservableSimCluster = SimCluster & {
  /**
   * The simulator time at which `nowNs()` was 0, normally when the cluster became ready. Subtract it from the times
   * that observers receive to get times of the run.
   */
  readonly startUs: number
  /** Returns the internal state of each running or paused node, in node order. The states must not be modified. */
  states(): ReadonlyMap<string, unknown>
  /**
   * Returns the number of simulator events that were processed since `startUs`, which leaves out the cluster's
   * start-up.
   */
  events(): number
  failures(): readonly SystemFailure[]
}

/** The simulated time that a new cluster may take to become ready. */
const START_DEADLINE_US = 60_000_000

/**
 * Starts a simulated cluster and advances it until it is ready, which becomes time 0, as in containers. Throws
 * PluginError SIM_NOT_READY if that takes over a minute of simulated time.
 */
export function startSimCluster(system: SimSystem, options: SimOptions): ObservableSimCluster {
  return assertStarted(tryToStart(system, options))
}

function assertStarted(cluster: ObservableSimCluster): ObservableSimCluster {
  const never = cluster.failures().find(({ name }) => name === 'never-ready')
  if (never !== undefined)
    throw new PluginError('SIM_NOT_READY', never.sentence, {
      hint: 'Check that the system elects a leader and serves without faults.',
    })
  return cluster
}

/** Works like `startSimCluster`, but accepts a cluster that is not ready if it has a leader, which may only be waiting for a write. */
export function startWithLeader(system: SimSystem, options: SimOptions): ObservableSimCluster {
  const cluster = tryToStart(system, options)
  if (cluster.leader?.() === undefined) return assertStarted(cluster)
  return { ...cluster, failures: () => cluster.failures().filter(({ name }) => name !== 'never-ready') }
}

/**
 * Works like `startSimCluster`, but does not throw if the cluster never becomes ready. It returns the cluster anyway,
 * and `failures()` then includes `never-ready`.
 */
export function tryToStart(given: SimSystem, options: SimOptions): ObservableSimCluster {
  const system = withSafeQuestions(given)
  const world = worldOf(system, options)
  while (!isReady(system, world)) {
    if (world.timeline.nowUs <= START_DEADLINE_US && world.advance()) continue
    const sentence = `${system.name} on ${options.nodes} nodes did not become ready within ${START_DEADLINE_US / 1e6} s`
    return clusterOf(system, world, [{ name: 'never-ready', sentence }])
  }
  return clusterOf(system, world)
}

/**
 * Creates a simulated cluster without waiting for it to become ready. Throws UsageError NODE_COUNT if the system cannot
 * have that many nodes.
 */
export function createSimCluster(given: SimSystem, options: SimOptions): ObservableSimCluster {
  const system = withSafeQuestions(given)
  return clusterOf(system, worldOf(system, options))
}

/**
 * Wraps the functions that inspect a system's nodes, so that their exceptions become PluginError SYSTEM_THREW. Such an
 * exception is a bug in the system's definition, whereas an exception in a node is a crash of the system under test.
 */
function withSafeQuestions(system: SimSystem): SimSystem {
  const { leader, ready, raft } = system
  const safe = <Given extends unknown[], Answer>(name: string, ask: (...given: Given) => Answer) =>
    function (this: unknown, ...given: Given): Answer {
      try {
        return ask.apply(this, given)
      } catch (cause) {
        if (cause instanceof HarnessError) throw cause
        throw new PluginError('SYSTEM_THREW', `${system.name}: ${name}() threw: ${errorText(cause)}`, { cause })
      }
    }
  return {
    ...system,
    ...(leader && { leader: safe('leader', leader) }),
    ...(ready && { ready: safe('ready', ready) }),
    ...(raft && {
      raft: { ...raft, status: safe('status', raft.status), stateHash: safe('stateHash', raft.stateHash) },
    }),
  }
}

function worldOf(system: SimSystem, options: SimOptions): World {
  refuseUnknownKnobs(options)
  const { min, max } = system.nodes
  if (!Number.isInteger(options.nodes) || options.nodes < min || options.nodes > max)
    throw new UsageError('NODE_COUNT', `${system.name} runs on ${min} to ${max} nodes, not on ${options.nodes}`, {
      facts: { min, max, got: options.nodes },
    })
  return new World(system, options)
}

/** Wraps the simulation in a SimCluster whose `nowNs()` counts from the current simulator time. */
function clusterOf(
  system: SimSystem,
  world: World,
  whileStarting: readonly SystemFailure[] = [],
): ObservableSimCluster {
  const { nowUs: startUs, count } = world.timeline
  const { leader, raft } = system
  const { trace } = world.deliveries
  return {
    startUs,
    nodes: world.nodes,
    ports: createSimPorts(portTargets(world)),
    versions: { [system.name]: 'simulated' },
    nowNs: () => (world.timeline.nowUs - startUs) * 1000,
    invoke: (node, request, deadlineMs, done) => world.invoke(node, request, deadlineMs, done),
    wakeAt: (timeNs, wake) => world.wakeAt(startUs + Math.ceil(timeNs / 1000), wake),
    wakeFirstAt: (timeNs, wake) => world.timeline.pushFirst(startUs + Math.ceil(timeNs / 1000), { type: 'wake', wake }),
    ready: () => isReady(system, world),
    watch: (watched, notify) => world.watches.add(watched, notify),
    exitsAtStart: world.watches.endStart(),
    findValues: (values, only = world.nodes) =>
      only.flatMap((node) => {
        const { disk } = world.process(node)
        return disk.find(values).map((found) => ({ ...found, node }))
      }),
    marks: () => world.marks,
    eventHash: () => world.timeline.hash.digits,
    advance: () => world.advance(),
    states: () => world.states(),
    events: () => world.timeline.count - count,
    failures: () => [...whileStarting, ...world.crashes.map((crash) => failureOf(crash, startUs, system.raft))],
    ...(leader === undefined ? {} : { leader: () => leader.call(system, world.awakeStates()) }),
    ...(raft === undefined
      ? {}
      : {
          status: () => [...world.awakeStates()].map(([node, state]) => raft.status(node, state)),
          replicas: () => replicasOf(world, raft),
          raftEvidence: (atRest: boolean) => raftEvidence(world, raft, startUs, atRest),
        }),
    ...(trace === undefined
      ? {}
      : {
          messages: {
            count: () => trace.count,
            find: (patterns, sinceN) => trace.find(patterns, sinceN, startUs),
            trace: () => trace.trace(startUs),
          },
        }),
  }
}

/**
 * A cluster is ready when all nodes run, it has a leader with open links to and from all other nodes (if the system has
 * leaders), and the system's own `ready` check, if any, passes.
 */
function isReady(system: SimSystem, world: World): boolean {
  const states = world.awakeStates()
  if (states.size < world.nodes.length) return false
  const leader = system.leader?.(states)
  if (system.leader !== undefined && leader === undefined) return false
  const isReached = (node: string) =>
    leader === undefined ||
    node === leader ||
    (world.deliveries.network.passes(leader, node) && world.deliveries.network.passes(node, leader))
  return world.nodes.every(isReached) && (system.ready === undefined || system.ready(states))
}

/**
 * Collects the evidence that a container run copies from its members' disks, without changing anything. The logs are
 * read as if all nodes were killed now, and the state hashes come from the nodes that are running and not paused.
 */
function raftEvidence(world: World, raft: SimRaft, startUs: number, atRest: boolean): RaftEvidence {
  const trace = world.deliveries.trace?.trace(startUs)
  return {
    members: world.nodes.map((node) => memberLog(world, raft, node)),
    ...(trace === undefined ? {} : { trace }),
    stateHashes: [...world.awakeStates()].map(([node, state]) => raft.stateHash(node, state)),
    atRest,
  }
}

/**
 * Reads a node's Raft log from its simulated disk. If the system cannot parse it, the result has no events and gives
 * the reason in `problem`, and the run does not fail with an error.
 */
function memberLog(world: World, raft: SimRaft, node: string): MemberLog {
  try {
    return { node, events: [...raft.readLog(node, world.process(node).disk.image())] }
  } catch (error) {
    if (!(error instanceof HarnessError)) throw error
    return { node, events: [], problem: error.message }
  }
}

/** A node is a member if any node counts its vote, or if it follows a leader, as a learner does. */
function replicasOf(world: World, raft: SimRaft): readonly Replica[] {
  const states = [...world.awakeStates()]
  const voters = new Set(states.flatMap(([, state]) => raft.view(state).voters.flat()))
  const statuses = states.map(([node, state]) => raft.status(node, state))
  return statuses.filter(({ node, leader }) => voters.has(node) || leader !== undefined)
}
