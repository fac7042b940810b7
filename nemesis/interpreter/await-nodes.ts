/** Carries out `await-ready` and `await-sync`, with which a plan waits for a node as a careful operator does. */
import { type NodeAction, WITHIN_NS } from '../../harness/core/plan/step.ts'
import { actionText } from '../../harness/core/plan/text.ts'
import type { Task } from '../tasks/ask.ts'
import { choose, type Due, type Stage } from './actions.ts'
import { notingLostMajority } from './majority.ts'
import { Missed, Mistake, RunEnded } from './mistake.ts'
import { seconds } from './step-log.ts'

const POLL_NS = 100_000_000

/** The index that the nodes must reach. It is read once, because a follower under load never has the leader's very last entry. */
type Goal = { index?: number }

export function* awaitNodes(stage: Stage, action: NodeAction, due: Due): Task<readonly string[]> {
  const { host, bell, log, isOver } = stage
  const { withinNs = WITHIN_NS } = due.step
  const nodes = (yield* choose(stage, [action.nodes], due)).sides.flat()
  const [sinceNs, goal, asksSync] = [host.nowNs(), {}, action.do === 'await-sync']
  for (const node of nodes)
    for (;;) {
      if (isOver())
        throw new RunEnded(`the run ended during '${actionText(action)}'`, 'Give a longer `--time`, or none.')
      const why = (yield { ask: 'answers', node }).failure ?? (asksSync ? yield* whyBehind(node, goal) : undefined)
      if (why === undefined || stage.isRehearsal) break
      if (host.nowNs() >= sinceNs + withinNs) {
        const message = `'${actionText(action)}' gave up on ${node} after ${seconds(withinNs)}: ${why}`
        const missed = new Missed(message, 'Heal the faults on the node first, or raise `within`.')
        throw stage.hasLeader ? notingLostMajority(stage, missed) : missed
      }
      yield* bell.until(isOver, host.nowNs() + POLL_NS)
    }
  const [text, nowNs] = [asksSync ? 'in sync' : 'ready', host.nowNs()]
  log.add(due.scope.originOf(due.step), {
    did: 'trigger',
    text,
    nodes,
    plannedNs: nowNs,
    beganNs: nowNs,
    doneNs: nowNs,
  })
  return nodes
}

/** Waits until the system has recovered, or until its recovery time is over. The next fault could cure a hang, and so hide it. */
export function* awaitRecovery({ host, bell, isOver, holdsBack }: Stage): Task {
  while (!isOver() && holdsBack?.(host.nowNs())) yield* bell.until(isOver, host.nowNs() + POLL_NS)
}

function* whyBehind(node: string, goal: Goal): Task<string | undefined> {
  const { failure, isInSync, statuses } = yield { ask: 'sync', node }
  if (failure !== undefined || isInSync === true) return failure
  if (statuses === undefined)
    throw new Mistake(
      'this system does not report whether a node is in sync',
      "Use `await-ready`, wait for a line of its log with `when`, or let `exec` run the system's own check.",
    )
  const own = statuses.find((each) => each.node === node)
  if (own === undefined) return 'it reports no position in a replicated log'
  if (!statuses.some((each) => each.node === own.leader)) return 'it knows no leader that answers'
  goal.index ??= Math.max(...statuses.map(({ appliedIndex }) => appliedIndex))
  return own.appliedIndex >= goal.index ? undefined : `it has applied ${own.appliedIndex} of ${goal.index} entries`
}
