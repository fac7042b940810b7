/**
 * Assembles the simulator's fault ports, each of which injects and verifies one kind of fault synchronously. A port
 * verifies a fault by inspecting the simulation, and does not just remember that it injected it.
 */

import {
  type CheckOf,
  type Measurement,
  noAdministration,
  noMessageRules,
  noSuchPort,
  type PortName,
  type PortOf,
  type SimPorts,
  type StepOf,
} from '../../contracts/ports.ts'
import { simPortNames, simulatedPorts } from '../../contracts/sim-ports.ts'
import { CLIENT_MISHAPS } from '../../core/faults/client-links.ts'
import type { MessageRule } from '../../core/faults/message-rule.ts'
import { EPOCH_US } from '../../core/faults/wall-skew.ts'
import type { Json } from '../../core/json.ts'
import { AdminPort, type Operator } from './admin-port.ts'
import { ClientsPort, type ClientWays } from './clients-port.ts'
import { ClockPort, type Clocks } from './clock-port.ts'
import { SimDataPort } from './data-port.ts'
import { type Disks, SimDiskPort } from './disk-port.ts'
import { type Links, SimLinksPort } from './links-port.ts'
import type { Process } from './process.ts'
import { type Processes, SimProcessPort } from './process-port.ts'
import { type Qualities, SimQualityPort } from './quality-port.ts'
import { SimWallClockPort, type WallClocks } from './wall-clock-port.ts'
import type { World } from './world.ts'

/**
 * The simulator's functions that fault injection calls, such as killing a process or cutting a link. Tests replace them
 * with broken ones, to show that verification notices a fault that did not happen.
 */
export type PortTargets = {
  readonly nodes: readonly string[]
  readonly processes: Processes
  readonly links: Links
  readonly qualities: Qualities
  readonly clocks: Clocks
  readonly wallClocks: WallClocks
  readonly disks: Disks
  readonly processOf: (node: string) => Process
  readonly clientWays: ClientWays
  /**
   * Sends requests for leadership transfers and membership changes. It is undefined if the system lacks either of them.
   */
  readonly operator: Operator | undefined
  /**
   * Holds the rules that drop, delay or hold messages between nodes. It is undefined if the simulator cannot decode
   * those messages.
   */
  readonly traffic: { rules: readonly MessageRule[] } | undefined
}

/**
 * The implementation of one kind of fault: `perform` starts or ends a fault, and `measure` verifies that it is in
 * force.
 */
type Handler<Port extends PortName> = {
  perform(step: StepOf<Port>): void
  measure(check: CheckOf<Port>): Measurement
}

/**
 * The implementation of each kind of fault, by port name. An entry is undefined if the simulated system does not
 * support that kind.
 */
type Handlers = { readonly [Port in PortOf<'simulator'>]: Handler<Port> | undefined }

/** A system needs both of these client functions to have the `admin` port. */
export function createSimPorts({ nodes, traffic, operator, ...targets }: PortTargets): SimPorts {
  const handlers: Handlers = {
    process: new SimProcessPort(nodes, targets.processes),
    links: new SimLinksPort(nodes, targets.links),
    messages: traffic && messageRules(traffic),
    quality: new SimQualityPort(nodes, targets.qualities),
    clock: new ClockPort(nodes, targets.clocks),
    'wall-clock': new SimWallClockPort(nodes, targets.wallClocks),
    clients: new ClientsPort(nodes, targets.clientWays),
    disk: new SimDiskPort(nodes, targets.disks),
    data: new SimDataPort(targets.processOf),
    admin: operator && new AdminPort(nodes, operator),
  }
  return {
    names: simulatedPorts(traffic !== undefined, operator !== undefined),
    perform: (step) => handlerOf(handlers, step.port).perform(step),
    measure: (check) => handlerOf(handlers, check.port).measure(check),
  }
}

function handlerOf(handlers: Handlers, port: PortName): Handler<PortName> {
  const handler = handlers[port as keyof Handlers]
  if (handler !== undefined) return handler
  if (port === 'messages') throw noMessageRules()
  throw port === 'admin' ? noAdministration() : noSuchPort(port)
}

function messageRules(traffic: NonNullable<PortTargets['traffic']>): Handler<'messages'> {
  return {
    perform({ rules }) {
      traffic.rules = rules
    },
    measure: ({ rules }) => ({
      holds: JSON.stringify(traffic.rules) === JSON.stringify(rules),
      detail: { rules: traffic.rules.length },
    }),
  }
}

export function portTargets(world: World): PortTargets {
  const { nodes, machines, deliveries } = world
  const { network } = deliveries
  const at = (act: (process: Process) => void) => (node: string) => act(world.process(node))
  return {
    nodes,
    processes: {
      kill: at((process) => machines.kill(process)),
      power: at((process) => machines.power(process)),
      start: at((process) => machines.start(process)),
      pause: at((process) => machines.pause(process)),
      resume: at((process) => machines.resume(process)),
      state: (node) => world.process(node).condition,
    },
    processOf: (node) => world.process(node),
    links: network,
    qualities: {
      worsen: (fault, from, to, quality) => network.linkOf(from, to).worsen(fault, quality),
      recover: (fault) => {
        for (const link of network.links) link.recover(fault)
      },
      quality: (from, to) => network.linkOf(from, to).quality,
      changed: () => deliveries.unclog(network.links),
    },
    clocks: {
      setRate: (node, ratePpm) => machines.setClock(world.process(node), ratePpm, 0),
      jump: (node, jumpUs) => machines.setClock(world.process(node), world.process(node).clock.ratePpm, jumpUs),
      ratePpm: (node) => world.process(node).clock.ratePpm,
      nowUs: (node) => world.process(node).clock.at(world.timeline.nowUs),
    },
    wallClocks: {
      nowUs: () => world.timeline.nowUs,
      set: (node, fault, skew) => world.process(node).wallClock.set(world.timeline.nowUs, fault, skew),
      reset: (node, fault) => world.process(node).wallClock.reset(fault),
      offsetUs: (node, timeUs) => world.process(node).wallClock.at(timeUs) - EPOCH_US - timeUs,
    },
    clientWays: {
      harm: (node, fault, mishap) => world.clientLinks.harm(world.process(node), fault, mishap),
      restore: (fault) => world.clientLinks.restore(fault),
      isUnder: (node, mishap) => world.clientLinks.isUnder(world.process(node), mishap),
    },
    operator: operatorOf(world),
    disks: {
      slow: (node, fault, delayUs) => world.process(node).syncs.slow(fault, delayUs),
      failNext: (node, fault) => world.process(node).syncs.failNext(fault),
      lie: (node, fault) => world.process(node).syncs.lie(fault),
      flip: (node, fault, records) => world.process(node).disk.flip(fault, records),
      reset: (node, fault) => {
        world.process(node).syncs.reset(fault)
        world.process(node).disk.forgetFlips(fault)
      },
      sufferingOf: (node, fault) => {
        const { syncs, disk } = world.process(node)
        return syncs.effectOf(fault) ?? disk.flipsOf(fault)
      },
    },
    traffic: deliveries.traffic,
  }
}

/** Sends an operator's requests to the node that the system itself regards as its leader. */
function operatorOf(world: World): PortTargets['operator'] {
  const { system } = world
  if (!simPortNames(system).includes('admin')) return undefined
  return {
    askLeader: (request) => {
      const leader = system.leader?.(world.awakeStates())
      return leader === undefined ? undefined : world.ask(leader, request)
    },
    after: (delayUs, act) => world.wakeAt(world.timeline.nowUs + delayUs, act),
  }
}

/**
 * Returns a snapshot of all simulator state that the faults with these ids can have changed. The conformance tests of
 * fault families compare such snapshots before and after a fault. Only clock jumps and operator requests are read
 * through `ports`, which alone remember them.
 */
export function pictureOf(targets: PortTargets, ports: SimPorts, faults: readonly number[]): Json {
  const { nodes, wallClocks } = targets
  const links = nodes.flatMap((from) => nodes.filter((to) => to !== from).map((to) => [from, to] as const))
  return {
    states: nodes.map((node) => targets.processes.state(node)),
    open: links.filter(([from, to]) => targets.links.passes(from, to)).map((pair) => pair.join('>')),
    qualities: links.map(([from, to]) => targets.qualities.quality(from, to) ?? null),
    rates: nodes.map((node) => targets.clocks.ratePpm(node)),
    jumps: nodes.map((node) =>
      faults.map((jumpedBy) => ports.measure({ port: 'clock', nodes: [node], jumpedBy }).holds),
    ),
    wall: nodes.map((node) =>
      [0, 50_000, 1_000_000].map((laterUs) => wallClocks.offsetUs(node, wallClocks.nowUs() + laterUs)),
    ),
    asked: faults.map((fault) => ports.measure({ port: 'admin', fault }).holds),
    clients: nodes.map((node) => CLIENT_MISHAPS.filter((mishap) => targets.clientWays.isUnder(node, mishap))),
    disks: nodes.map((node) => faults.map((fault) => targets.disks.sufferingOf(node, fault) ?? null)),
  }
}
