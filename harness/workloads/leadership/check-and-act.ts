/**
 * The main phase of `leadership`. The first worker of each node behaves like an application: it checks that the node leads, works until
 * its next turn, and then writes. A pause between the check and the write makes the write stale (Kleppmann, "How to do distributed
 * locking", 2016). The other workers commit, so a commit that hangs does not delay the checks.
 */
import type { Generator, GeneratorEvent, OpRequest } from '../../contracts/generator.ts'
import type { Claim } from '../../core/election.ts'
import { isClient, pending } from '../../generator/steps.ts'

type NodeState = {
  /** The fencing token that the node reported when it confirmed its leadership. Its next write carries this token. */
  readonly token: number | null
  /**
   * The node's place in its cycle of checking leadership and writing. In 'working', the write is due. In 'finishing',
   * the write's last attempt is due at once. In 'written', the next leadership check is due at once.
   */
  readonly stage: 'idle' | 'working' | 'finishing' | 'written'
  /** The number of unsuccessful attempts to write since the last check. */
  readonly failures: number
}

type State = {
  readonly commits: boolean
  readonly nodes: readonly NodeState[]
  /** Workers take turns in order, so that the answers of a node are evenly spaced. */
  readonly lastWorker: number
  readonly nextValue: number
}

const IDLE: NodeState = { token: null, stage: 'idle', failures: 0 }
/**
 * After this many failed writes, the node is asked again whether it leads. The number exceeds 1, so that a node that
 * resumes from a pause usually gets the stale write first.
 */
const FAILURES_BEFORE_CHECK = 3

export function checkAndAct(nodes: number, commits: boolean): Generator {
  return generatorOf({ commits, nodes: Array.from({ length: nodes }, () => IDLE), lastWorker: -1, nextValue: 1 })
}

function generatorOf(state: State): Generator {
  const { commits, nodes, lastWorker, nextValue } = state
  const hasWork = (worker: number) => worker < nodes.length || (commits && nodes[worker % nodes.length]?.token !== null)
  return {
    next({ free }) {
      const workers = free.filter(isClient).filter(hasWork)
      const urgent = workers.find(
        (worker) => nodes[worker]?.stage === 'written' || nodes[worker]?.stage === 'finishing',
      )
      if (urgent !== undefined) return { type: 'op', op: requestOf(state, urgent), next: this }
      const worker = workers.find((each) => each > lastWorker) ?? workers[0]
      if (worker === undefined) return pending(this, undefined)
      const op = requestOf(state, worker)
      const after = { commits, nodes, lastWorker: worker, nextValue: nextValue + (op.f === 'commit' ? 1 : 0) }
      return { type: 'op', op, next: generatorOf(after) }
    },
    update(event) {
      const { type, worker } = event
      if (type === 'invoke' || worker === 'nemesis' || worker >= nodes.length) return this
      const node = afterAnswer(nodes[worker] as NodeState, event)
      return node === nodes[worker] ? this : generatorOf({ ...state, nodes: nodes.with(worker, node) })
    },
  }
}

function requestOf({ nodes, nextValue }: State, worker: number): OpRequest {
  const { token, stage, failures } = nodes[worker % nodes.length] as NodeState
  if (worker >= nodes.length) return { worker, f: 'commit', value: { token, value: nextValue } }
  const writes = stage === 'finishing' || (stage === 'working' && failures < FAILURES_BEFORE_CHECK)
  return writes ? { worker, f: 'act', value: token } : { worker, f: 'leads', value: null }
}

function afterAnswer(node: NodeState, { type, f, value }: GeneratorEvent): NodeState {
  const enter = (stage: NodeState['stage']): NodeState => ({ token: node.token, stage, failures: 0 })
  if (f === 'act')
    return type === 'ok' || node.stage === 'finishing' ? enter('written') : { ...node, failures: node.failures + 1 }
  if (f !== 'leads') return node
  // If a leader does not answer the leadership check, keep its write due. It may be paused, and then writes when it
  // resumes.
  if (type !== 'ok') return node.token === null ? node : enter('working')
  // If the write has failed before, try it once more whatever this leadership check answered, because the write began
  // before the check.
  if (node.failures > 0) return enter('finishing')
  const { token } = value as Claim
  return token === null ? IDLE : { token, stage: 'working', failures: 0 }
}
