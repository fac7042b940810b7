/**
 * Keeps requests flowing to a node that is cut off. Such a node may hang on writes and answer reads with old values, or hang on reads
 * and acknowledge writes that nobody else has. Within milliseconds, the kind that hangs would hold all its clients until the deadline,
 * and the kind that shows the bug would never be sent.
 */
import type { Context, Generator, OpRequest, Worker } from '../contracts/generator.ts'
import { isPlainRead, type Steering } from '../core/outages/steering.ts'
import { followedBy, isClient } from './steps.ts'

/** The fewest clients that a cut-off node needs for one to be held in reserve. With fewer, the node would get too few requests. */
const CLIENTS_MIN = 3

export type SpareClient = {
  readonly steering: Steering
  nodeOf(worker: number): string
  /** Returns true if a fault has disabled this node or cut it off. */
  isOut(node: string): boolean
}

/** Keeps a dead or isolated node's clients from all hanging on reads, or all on writes, by giving the last such op to another node. */
export function spareClient(rules: SpareClient, inner: Generator): Generator {
  return sparing(rules, [], inner)
}

/** `readers` holds the workers whose latest operation only reads. */
function sparing(rules: SpareClient, readers: readonly Worker[], inner: Generator): Generator {
  return {
    next(context) {
      let { free } = context
      let step = inner.next(context)
      while (step.type === 'op' && free.includes(step.op.worker) && holdsNode(rules, readers, step.op, context)) {
        free = free.toSpliced(free.indexOf(step.op.worker), 1)
        step = inner.next({ ...context, free })
      }
      return step.type === 'done' ? step : followedBy(step, sparing(rules, readers, step.next))
    },
    update(event) {
      const { type, worker } = event
      const reads = type === 'invoke' && isPlainRead(event, rules.steering)
      const changes = type === 'invoke' && isClient(worker) && readers.includes(worker) !== reads
      const toggled = () => (reads ? [...readers, worker] : readers.filter((other) => other !== worker))
      return sparing(rules, changes ? toggled() : readers, inner.update(event))
    },
  }
}

function holdsNode(
  { nodeOf, isOut, steering }: SpareClient,
  readers: readonly Worker[],
  op: OpRequest,
  { workers, free }: Context,
): boolean {
  const { worker } = op
  if (!isClient(worker) || !isOut(nodeOf(worker))) return false
  const others = workers.filter(isClient).filter((other) => other !== worker && nodeOf(other) === nodeOf(worker))
  const isAlike = (other: number): boolean =>
    !free.includes(other) && readers.includes(other) === isPlainRead(op, steering)
  return others.length + 1 >= CLIENTS_MIN && others.every(isAlike)
}
