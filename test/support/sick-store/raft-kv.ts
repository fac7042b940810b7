/** These are copies of raft-kv that fall ill when a node restarts. Unlike the sick store, they have leaders and replicas. */
import { knownSystem } from '../../../systems/lookup.ts'

const RAFT_KV = knownSystem('raft-kv')

export const healthy = { ...RAFT_KV, name: 'healthy' }

/** Each node panics at its first restart, and works once the simulator has started it again. */
export const crashing = {
  ...RAFT_KV,
  name: 'crashing',
  step: (state, event, context) => ({
    ...RAFT_KV.step(state, event, context),
    ...(context.life === 2 && { effects: [{ type: 'exit', reason: 'panic: bad index' }] }),
  }),
}

/** One node panics while the new cluster starts, and works once the simulator has started it again. */
export const crashingAtFirst = {
  ...RAFT_KV,
  name: 'crashing-at-first',
  step: (state, event, context) => ({
    ...RAFT_KV.step(state, event, context),
    ...(context.node === 'n3' && context.life === 1 && { effects: [{ type: 'exit', reason: 'panic: no peers' }] }),
  }),
}

/** A leader panics at the moment when it steps down, and so leaves its open requests unanswered. */
export const crashingLeader = {
  ...RAFT_KV,
  name: 'crashing-leader',
  step(state, event, context) {
    const wasLeader = state.role.type === 'leader'
    const next = RAFT_KV.step(state, event, context)
    const hasSteppedDown = wasLeader && next.state.role.type !== 'leader'
    return hasSteppedDown ? { ...next, effects: [{ type: 'exit', reason: 'panic: stepped down' }] } : next
  },
}

/** The nodes that have restarted in the cluster that was started last. */
const restarted = new Set()

function init(context) {
  if (context.life === 1) restarted.clear()
  else restarted.add(context.node)
  return RAFT_KV.init(context)
}

export const readOnly = {
  ...RAFT_KV,
  name: 'read-only',
  init,
  step(state, event, context) {
    if (restarted.size === 0 || event.type !== 'request' || event.body.f === 'read')
      return RAFT_KV.step(state, event, context)
    const completion = { type: 'fail', value: event.body.value, error: { code: 'FULL', message: 'the disk is full' } }
    return { state, effects: [{ type: 'reply', request: event.request, completion }] }
  },
}

/** The first node that restarts reports that it has applied nothing. Its clients notice no difference. */
export const lagging = {
  ...RAFT_KV,
  name: 'lagging',
  init,
  raft: {
    ...RAFT_KV.raft,
    status: (node, state) => ({
      ...RAFT_KV.raft.status(node, state),
      ...(node === [...restarted][0] && { appliedIndex: 0 }),
    }),
  },
}

/**
 * Ordeal can read no log of this store, so a replica's state shows only when it leads. While n3 leads, `damage` may replace its answers.
 * It gets the request, the right answer, and the time for which n3 has led.
 */
export function opaque(name, damage = () => undefined) {
  const { raft: _, ...outside } = RAFT_KV
  const requests = new Map()
  let sinceUs: number | undefined
  function step(before, event, context) {
    const { state, effects } = RAFT_KV.step(before, event, context)
    if (context.node !== 'n3') return { state, effects }
    if (event.type === 'request') requests.set(event.request, event.body)
    sinceUs = state.role.type === 'leader' ? (sinceUs ?? context.nowUs) : undefined
    const damaged = (effect) => {
      if (effect.type !== 'reply' || effect.completion.type !== 'ok' || sinceUs === undefined) return effect
      const answer = damage(requests.get(effect.request), effect.completion.value, (context.nowUs - sinceUs) / 1000)
      return answer === undefined
        ? effect
        : { ...effect, completion: answer.type ? answer : { type: 'ok', value: answer } }
    }
    return { state, effects: effects.map(damaged) }
  }
  return { ...outside, name, step }
}
