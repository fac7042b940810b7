/** Checks the sentences about faults against the history, and against what the nodes and the network really did. */
import { BUGS } from '../../../systems/raft-kv/bugs/index.ts'
import { WATCH_BUGS } from '../../../systems/raft-kv/watch/bugs.ts'
import { claim, isSameSet, timesIn } from './grammar.ts'

const PARTITIONS = ['partition', 'one-way', 'halves', 'bridge', 'majorities-ring', 'minority-third']

function faultOf({ faults }, types, from, to, nodes) {
  return faults.find(
    (fault) =>
      types.includes(fault.type) &&
      from.is(fault.from) &&
      (to?.is(fault.to) ?? true) &&
      (nodes === undefined || isSameSet(nodes, fault.nodes)),
  )
}

/** No packet may have passed on a link that is said to be cut, and only another partition may have dropped one elsewhere. */
function isPartition(run, from, to, drops) {
  const fault = faultOf(run, PARTITIONS, from, to)
  if (fault === undefined) return false
  const others = run.faults.filter((other) => other !== fault && PARTITIONS.includes(other.type))
  const during = run.trace.packets.filter(({ time }) => fault.from < time && time < fault.to)
  // A paused node handles the messages that had arrived earlier when it resumes.
  const hasWaited = ({ to, time }) => run.trace.lives.some((life) => life.node === to && life.time === time)
  return during.every((packet) =>
    drops(packet.from, packet.to)
      ? packet.isCut || hasWaited(packet)
      : !packet.isCut || others.some((other) => other.from <= packet.time && packet.time <= other.to),
  )
}

const isDown = ({ trace }, nodes, time) =>
  trace.at(time.to).every(({ node, role }) => !nodes.includes(node) || role === 'down')
const lasting =
  (...types) =>
  (run, nodes, from, to) =>
    faultOf(run, types, from, to, nodes)

const MAY_LAST = /^(power|disk|lying-disk|bit-flip|clock-jump|wall-)/

/** An item is either 'kill leader (n1) at 3.000 s' or 'kill 5 times from 3.000 s to 9.000 s'. */
function isListed({ faults }, item) {
  const [first, last] = timesIn(item)
  const same = faults.filter(({ type }) => item.startsWith(`${type} `))
  const nodes = item.match(/n\d+/g) ?? []
  if (last === undefined) return same.some((fault) => first.is(fault.from) && isSameSet(nodes, fault.nodes))
  const number = Number(/(\d+) times/.exec(item)[1])
  const within = same.filter(({ from }) => first.from <= from && from <= last.to)
  return number <= within.length && [first, last].every((time) => within.some(({ from }) => time.is(from)))
}

export const FAULT_CLAIMS = [
  claim('From {time} to {time}, a partition cut off every node from all others', (run, from, to) =>
    isPartition(run, from, to, () => true),
  ),
  claim(
    'From {time} to {time}, a partition cut off {nodes} from {nodes}[, but not from {nodes}]',
    (run, from, to, few, many, rest = []) =>
      few.length <= many.length &&
      isSameSet(run.nodes, [...few, ...many, ...rest]) &&
      isPartition(
        run,
        from,
        to,
        (a, b) => (few.includes(a) && many.includes(b)) || (few.includes(b) && many.includes(a)),
      ),
  ),
  claim(
    'From {time} to {time}, a one-way partition dropped the packets from {nodes} to {nodes}',
    (run, from, to, senders, receivers) =>
      isSameSet(run.nodes, [...senders, ...receivers]) &&
      isPartition(run, from, to, (a, b) => senders.includes(a) && receivers.includes(b)),
  ),
  claim('From {time} to {time}, a partition cut the links {text}', (run, from, to, links) =>
    isPartition(run, from, to, (a, b) =>
      [`${a} → ${b}`, `${a} ↔ ${b}`, `${b} ↔ ${a}`].some((link) => links.includes(link)),
    ),
  ),
  claim(
    '{nodes} {was|were} killed at {time}',
    (run, nodes, _, time) => faultOf(run, ['kill'], time, undefined, nodes) && isDown(run, nodes, time),
  ),
  claim(
    'Power failed on {nodes} at {time}',
    (run, nodes, time) => faultOf(run, ['power'], time, undefined, nodes) && isDown(run, nodes, time),
  ),
  claim('{nodes} {was|were} paused from {time} to {time}', (run, nodes, _, from, to) =>
    faultOf(run, ['pause'], from, to, nodes),
  ),
  claim('The clock of {nodes} jumped at {time}', lasting('clock-jump')),
  claim('The clock of {nodes} jumped from {time} to {time}', lasting('clock-jump')),
  claim('The wall clock of {nodes} was wrong from {time} to {time}', lasting('wall-jump', 'wall-drift', 'wall-strobe')),
  claim('The clock of {nodes} ran at a wrong rate from {time} to {time}', lasting('clock')),
  claim('The disk of {nodes} was faulty from {time} to {time}', lasting('disk')),
  claim('The links of {nodes} were unreliable from {time} to {time}', (run, nodes, from, to) => {
    const fault = faultOf(run, ['packet'], from, to, nodes)
    return fault && (fault.parameters.direction === 'both' || nodes.length === run.nodes.length)
  }),
  claim(
    "The one-way fault '{word}' hit the packets {from|to} {nodes} {to|from} {its peers|the other nodes} from {time} to {time}",
    (run, type, way, nodes, _, __, from, to) =>
      faultOf(run, [type], from, to, nodes)?.parameters.direction === (way === 'from' ? 'outbound' : 'inbound'),
  ),
  claim("The fault '{word}' hit {the leader |}{nodes} from {time} to {time}", (run, type, leader, nodes, from, to) => {
    const led = run.trace.at(from.from).some(({ node, role }) => node === nodes[0] && role === 'leader')
    return faultOf(run, [type], from, to, nodes) && (leader === '' || led)
  }),
  claim('When that ended, the clock went back by up to {time}', ({ faults }, by) =>
    faults.some(({ type, parameters: { offsetMs = 0, ratePpm = 0 }, from, to }) => {
      const seconds = offsetMs / 1e3 + (ratePpm / 1e6) * (to - from)
      return type.startsWith('wall-') && by.is(Math.abs(seconds))
    }),
  ),
  claim('No measurement confirmed that fault', ({ faults }) => faults.some(({ isConfirmed }) => !isConfirmed)),
  claim('Other faults may have mattered too: {text}', (run, list) =>
    list.split('; ').every((item) => isListed(run, item)),
  ),
  claim('{int} earlier {fault|faults} had ended by {time}', ({ faults }, number, _, time) => {
    const ended = faults.filter(({ to }) => to <= time.to)
    // The others had an effect that lasts, and are listed among the faults that may have mattered.
    const brief = ended.filter(({ type }) => !MAY_LAST.test(type))
    return ended.some(({ to }) => time.is(to)) && brief.length <= number && number <= ended.length
  }),
  claim('The run was given {text}', ({ settings }, list) =>
    list.split(/, | and /).every((each) => Object.entries(settings).some((pair) => pair.join('=') === each)),
  ),
  claim('This case happened before the first fault', ({ faults, operations, lead, violation }) => {
    const witness = operations.filter(({ call }) => lead.ops.includes(call))
    if (witness.length === 0) return faults.every(({ from }) => violation < from)
    return witness.every(({ start, end, outcome }) =>
      faults.every(({ from }) => (outcome === 'info' ? start : end) < from),
    )
  }),
  claim(
    'Deliberate bug: {text}',
    ({ settings }, mistake) =>
      mistake === settings.bug ||
      [...BUGS, ...WATCH_BUGS].some(
        ({ name, story }) => name === settings.bug && story.slice(1).startsWith(mistake.slice(1)),
      ),
  ),
]
