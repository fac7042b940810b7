/** The faults under which the calls on a disk are slow, fail or lie. */
import type { AppliedFault } from '../../harness/contracts/nemesis.ts'
import type { PortStep } from '../../harness/contracts/ports.ts'
import { TARGETS } from '../../harness/core/faults/fault.ts'
import { readParameter, refuseIdle } from '../../harness/core/plan/declaration.ts'
import type { BuiltInFamily } from './built-in-family.ts'
import { FILES, filesOf } from './real-files.ts'

const MISHAPS = ['slow', 'fail-sync', 'slow-read', 'slow-write', 'fail-read', 'fail-write'] as const
/** Storage engines get syncs wrong most often, so half of the random faults on containers are about syncs. */
const DRAWN_MISHAPS = ['slow', 'fail-sync', ...MISHAPS] as const
const DELAYS_US = [5_000, 50_000, 200_000, 1_000_000] as const
/** With these fsync delays, elections still finish. */
const TOLERABLE_DELAYS_US = [5_000, 50_000, 200_000] as const
/** The delay of a slow disk if a plan does not give one. */
const PLAN_DELAY_US = 200_000

export const DISK_FAULT = {
  group: 'none',
  needs: ['disk'],
  targets: TARGETS,
  verify: ({ id, hit }) => [{ port: 'disk', fault: id, nodes: hit }],
  heal: ({ id }) => [{ port: 'disk', do: 'reset', fault: id }],
} satisfies Partial<BuiltInFamily>

const PARAMETERS = {
  mishap: { choices: MISHAPS, help: 'Each fsync is slow, or the next one fails. The others need containers.' },
  delayUs: { min: 1, max: 60_000_000, help: 'The delay that is added to each slow call.' },
  sharePpm: { min: 1, max: 1_000_000, needsRealFiles: true, help: 'The fault hits a random share of the calls.' },
  ...FILES,
}

/**
 * The fault `disk` makes fsync slow on some nodes, or makes their next fsync fail with EIO. On containers it
 * can also make reads or writes slow, or make all of them fail. The data that a failed
 * fsync should have covered stays in doubt permanently ("Can Applications Recover from fsync Failures?", USENIX ATC
 * 2020).
 */
export const disk: BuiltInFamily = {
  ...DISK_FAULT,
  type: 'disk',
  summary: 'makes fsync slow or fail with EIO, and on containers also reads and writes',
  // The fault counts as stopping a node, because a node exits when an fsync fails.
  effects: ['slows', 'stops-node'],
  sentence: 'The disk of {nodes} was faulty',
  parameters: PARAMETERS,
  plan(random, target) {
    const mishap = random.pick(['slow', 'fail-sync'] as const)
    return { type: 'disk', target, parameters: { mishap, delayUs: mishap === 'slow' ? random.pick(DELAYS_US) : 0 } }
  },
  planLasting: (random, target) => ({
    type: 'disk',
    target,
    parameters: { mishap: 'slow', delayUs: random.pick(TOLERABLE_DELAYS_US) },
  }),
  onRealFiles: {
    plan(random, target) {
      const mishap = random.pick(DRAWN_MISHAPS)
      // Only fsync gets the longest delay. Reads and writes are far more frequent, so that delay on them would stall the server.
      const delays = mishap === 'slow' ? DELAYS_US : TOLERABLE_DELAYS_US
      return { type: 'disk', target, parameters: { mishap, delayUs: isFailure(mishap) ? 0 : random.pick(delays) } }
    },
  },
  planDefaults: (given) => (isFailure(given['mishap']) ? { delayUs: 0 } : { mishap: 'slow', delayUs: PLAN_DELAY_US }),
  apply: (applied) => [stepOf(applied)],
}

function isFailure(mishap: unknown): mishap is `fail-${string}` {
  return typeof mishap === 'string' && mishap.startsWith('fail-')
}

function stepOf({ id, fault, hit }: AppliedFault): PortStep {
  const mishap = readParameter(fault, PARAMETERS, 'mishap')
  const share = 'sharePpm' in fault.parameters && { sharePpm: readParameter(fault, PARAMETERS, 'sharePpm') }
  const place = { fault: id, nodes: hit, ...filesOf(fault), ...share }
  if (isFailure(mishap)) {
    refuseIdle(fault, 'delayUs', `with the mishap ${mishap}`)
    return { port: 'disk', do: mishap, ...place }
  }
  const delayUs = readParameter(fault, PARAMETERS, 'delayUs')
  const call = mishap === 'slow-read' ? 'read' : 'write'
  return { port: 'disk', do: 'slow', ...place, delayUs, ...(mishap !== 'slow' && { call }) }
}

/**
 * The fault `lying-disk` makes some nodes' disks acknowledge fsync without persisting anything, like a drive that does
 * not flush its cache. The damage appears only after a power loss, and no system tolerates it on a majority. It follows
 * Jepsen's use of LazyFS.
 */
export const lyingDisk: BuiltInFamily = {
  ...DISK_FAULT,
  type: 'lying-disk',
  summary: 'acknowledges fsync without persisting anything; takes effect when power is lost',
  beyondPromises: true,
  plan: (_random, target) => ({ type: 'lying-disk', target, parameters: {} }),
  parameters: FILES,
  apply: ({ id, fault, hit }) => [{ port: 'disk', do: 'lie', fault: id, nodes: hit, ...filesOf(fault) }],
}

/** The fault `full-disk` makes every call that needs more space fail with ENOSPC, until healing frees the space again. */
export const fullDisk: BuiltInFamily = {
  ...DISK_FAULT,
  type: 'full-disk',
  summary: 'fails writes that need more space with ENOSPC; not in the simulator',
  // Many servers exit when they cannot write.
  effects: ['stops-node'],
  sentence: 'The disk of {nodes} was full',
  whyNotSimulated: 'simulated disks have no size',
  plan: (_random, target) => ({ type: 'full-disk', target, parameters: {} }),
  apply: ({ id, hit }) => [{ port: 'disk', do: 'fill', fault: id, nodes: hit }],
}
