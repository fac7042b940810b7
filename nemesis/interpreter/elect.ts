/**
 * Makes a node the leader by cuts alone. A write commits on a bare majority that includes the node, which is then connected only to the
 * nodes that lack the write. They need its vote and cannot get it (Raft paper, section 5.4.1), so it wins whatever the timing.
 *
 *     elect n2     n1 n2 | n3     until a write succeeds
 *                  n1 | n2 n3     until a write succeeds again
 */
import { listed } from '../../harness/core/listed.ts'
import { type NodeAction, WITHIN_NS } from '../../harness/core/plan/step.ts'
import { actionText } from '../../harness/core/plan/text.ts'
import { nodesWithClients, nodesWithRole } from '../../harness/core/roles.ts'
import type { Task } from '../tasks/ask.ts'
import { choose, contextOf, type Due, inject, type Stage } from './actions.ts'
import type { ActiveFault } from './faults.ts'
import { Missed, Mistake, RunEnded } from './mistake.ts'
import { seconds } from './step-log.ts'

/** Returns the elected node, after the cuts have been healed. */
export function* elect(stage: Stage, action: NodeAction<'elect'>, due: Due): Task<readonly string[]> {
  const { host, faults, bell, isOver } = stage
  const { sides, waitedNs } = yield* choose(stage, [action.nodes], due)
  const [node, second] = sides.flat()
  if (node === undefined || second !== undefined)
    throw new Mistake(`'${actionText(action)}' must name exactly one node`, 'Write `elect: follower` or `elect: n2`.')
  const [helpers, behind] = yield* halveOtherVoters(stage, node, due)
  const cuts: ActiveFault[] = []
  function* cut(from: readonly string[], to: readonly string[], dueNs: number): Task {
    const text = `cut off ${listed(from)} to elect ${node}`
    const fault = yield* inject(stage, { do: 'cut', from, to, isOneWay: false }, { ...due, dueNs }, text)
    if (fault !== undefined) cuts.push(fault)
    // Wait until this partition is verified to be in force, because the next partition or heal would disturb that check.
    yield* bell.until(() => fault?.state !== 'measuring')
  }
  function* healOldest(): Task {
    const fault = cuts.shift()
    if (fault !== undefined && !isOver())
      yield* faults.heal(fault, { origin: fault.origin, plannedNs: host.nowNs(), isOver })
  }
  try {
    yield* cut(behind, [node, ...helpers], due.dueNs + waitedNs)
    if (due.scope.trap !== undefined) yield* due.scope.trap.release()
    yield* awaitWrite(stage, due, [node, ...helpers], [])
    // Start the second partition before healing the first, or the nodes that must lack the new write could receive it in between.
    yield* cut(helpers, [node, ...behind], host.nowNs())
    yield* healOldest()
    yield* awaitWrite(stage, due, [node, ...behind], behind)
    yield* bell.until(isOver, host.nowNs() + (action.forNs ?? 0))
  } catch (error) {
    if (error instanceof Missed) yield* healOldest()
    throw error
  }
  yield* healOldest()
  return [node]
}

/** Halves the other voters. The half that will commit a write with `node` gets the leader, to save an election, then fault-free nodes. */
function* halveOtherVoters(stage: Stage, node: string, { scope }: Due): Task<readonly [string[], string[]]> {
  const { nodes, roles, faulty } = contextOf(stage, scope)
  const alike = nodesWithRole(nodes, roles, roles?.[nodes.indexOf(node)]?.role ?? '')
  // The voters are the nodes with this node's role. If each has its own role, as is common with compose, use the nodes with clients.
  const voters = alike.length > 1 ? alike : nodesWithClients(nodes, roles)
  const count = voters.includes(node) ? voters.length : 1
  if (count < 3 || count % 2 === 0)
    throw new Mistake(
      `'elect' needs an odd number of voters, at least 3, but ${node} is one of ${count}`,
      'Only then can two majorities have just this node in common. Use 3 or 5 nodes.',
    )
  const leader = stage.hasLeader ? (yield { ask: 'leader' }).leader : undefined
  const rank = (voter: string): number => (voter === leader ? 0 : faulty.includes(voter) ? 2 : 1)
  const others = voters.filter((voter) => voter !== node).sort((a, b) => rank(a) - rank(b))
  return [others.slice(0, others.length / 2), others.slice(others.length / 2)]
}

/** Waits until a newly sent write succeeds on this side of the partition, and the reported leader is not one of the `losers`. */
function* awaitWrite(stage: Stage, { step }: Due, side: readonly string[], losers: readonly string[]): Task {
  const { host, bell, writes, roles, isOver, isRehearsal, hasLeader } = stage
  const { action, withinNs = WITHIN_NS } = step
  const called = nodesWithClients(host.nodes, roles)
  // Clients may call other nodes than the voters, such as gateways.
  const through = side.some((node) => called.includes(node)) ? side : called
  const sinceNs = host.nowNs()
  while (!isRehearsal) {
    if (isOver()) throw new RunEnded(`the run ended during '${actionText(action)}'`, 'Give a longer `--time`, or none.')
    const isWritten = writes.hasSucceeded(sinceNs, through)
    const leader = isWritten && hasLeader && losers.length > 0 ? (yield { ask: 'leader' }).leader : undefined
    if (isWritten && !losers.includes(leader ?? '')) return
    if (host.nowNs() >= sinceNs + withinNs)
      throw isWritten
        ? new Missed(`'${actionText(action)}' made ${leader} the leader`, "The step relies on Raft's rule for votes.")
        : new Missed(
            `'${actionText(action)}' saw no write succeed on ${listed(side, 'or')} within ${seconds(withinNs)}`,
            'It needs a workload that writes, and every voter running. Heal other faults first, or raise `within`.',
          )
    yield* bell.until(isOver, host.nowNs() + host.leaderPollNs)
  }
}
