/** Explains an election anomaly from the faults and from whom the nodes reported as leader, as their internal state is not recorded. */
import type { Claim, Commit } from '../../harness/core/election.ts'
import type { History } from '../../harness/core/history/history.ts'
import type { RunRecord } from '../../harness/core/results/record.ts'
import { answersOf, claimsAfterStops, type OkAnswer } from '../../harness/core/tenures.ts'
import type { Anomaly } from '../../harness/core/verdict.ts'
import { declaredFor } from '../declared.ts'
import type { FaultView } from '../fault-view.ts'
import { listed, seconds } from '../format.ts'
import type { Cause } from '../suspects/circumstances.ts'
import { partitionOf } from '../suspects/partition.ts'

/** A change of leader shows in the history within this time, because clients poll each node several times a second. */
const NOTICED_NS = 1e9

type Claims = readonly OkAnswer<Claim>[]
type Scene = {
  readonly record: RunRecord
  readonly faults: readonly FaultView[]
  readonly claims: Claims
  /** What the system calls its leadership epoch, such as 'term' or 'ballot'. */
  readonly word: string
}

export function electionCause(
  record: RunRecord,
  history: History,
  { name, ops }: Anomaly,
  all: readonly FaultView[],
): Cause | undefined {
  // An old stored run may name a user's workload that is not loaded, so use the built-in workload `leadership` instead.
  const { election, electsAlone } = declaredFor({ ...record.scenario, workload: 'leadership' }, record.declared)
  const claims = election === undefined ? [] : answersOf<Claim>(history, 'leads')
  if (claims.length === 0) return undefined
  if (name === 'no-leader' || name === 'leaders-remain')
    return unsettled(record, history, claims, ops, name === 'no-leader')
  const faults = all.filter(({ state }) => state === 'in force')
  const scene = { record, faults, claims, word: election?.token ?? 'token' }
  const commits = answersOf<Commit>(history, 'commit').filter(({ invoked }) => ops.includes(invoked))
  const [first, second] = commits
  if (first === undefined || second === undefined) return undefined
  // A majority of the nodes means nothing if a separate store or lock service decides who leads.
  const [minority] = electsAlone ? commits.flatMap((commit) => inMinority(scene, commit) ?? []) : []
  return minority ?? succession(scene, first, second)
}

/** Returns the node's first reply that claims leadership in this term (`token`), and its reply just before that. */
function electionOf(claims: Claims, node: string, token: number) {
  const own = claims.filter((claim) => claim.node === node)
  const at = own.findIndex(({ value }) => value.token === token)
  return { before: own[at - 1], first: own[at] }
}

function inMinority({ record, faults, claims, word }: Scene, commit: OkAnswer<Commit>): Cause | undefined {
  const { node, invokedNs, completedNs, value } = commit
  for (const fault of faults) {
    const { summary, startNs = 0, endNs = 0 } = fault
    const isDuring = startNs < invokedNs && completedNs < endNs && summary.flapNs === undefined
    const partition = isDuring ? partitionOf(summary, record) : undefined
    if (partition === undefined) continue
    const { nodes, drops } = partition
    const reached = nodes.filter((other) => other === node || !(drops(node, other) || drops(other, node)))
    if (2 * reached.length > nodes.length) continue
    const { before } = electionOf(claims, node, value.token)
    const elected = (before?.invokedNs ?? 0) > startNs ? `became leader with ${word} ${value.token} and ` : ''
    const peers = reached.filter((other) => other !== node)
    const whom = peers.length === 0 ? 'with no other node' : `only with ${listed(peers)}`
    const sentence =
      `Meanwhile ${node} ${elected}acknowledged its commit, although it could exchange packets ${whom}: ` +
      `${reached.length} of ${nodes.length} nodes, which is no majority.`
    return { sentences: [sentence], faults: [fault] }
  }
  return undefined
}

/** Explains the change of leader between two conflicting commits, of which `first` was acknowledged before `second`. */
function succession(
  { record, faults, claims, word }: Scene,
  first: OkAnswer<Commit>,
  second: OkAnswer<Commit>,
): Cause | undefined {
  const [older, newer] = first.value.token <= second.value.token ? [first, second] : [second, first]
  const led = electionOf(claims, newer.node, newer.value.token)
  const commitText = ({ node, value, completedNs }: OkAnswer<Commit>) =>
    `${node} acknowledged its commit with ${word} ${value.token} at ${seconds(completedNs)}`
  if (second.value.token <= first.value.token && first.completed < second.invoked) {
    const { before, first: again } = electionOf(
      claims.filter(({ invoked }) => invoked > first.completed),
      second.node,
      second.value.token,
    )
    if (before !== undefined && again !== undefined) {
      const sentence =
        `${commitText(first)}. ` +
        `By ${seconds(again.completedNs)} ${second.node} had become leader with ${word} ${second.value.token}, which is not higher.`
      return { sentences: [sentence] }
    }
  }
  if (led.first === undefined || older.value.token === newer.value.token) return undefined
  const since = `${word} ${newer.value.token} at ${seconds(led.first.completedNs)}`
  if (led.first.completed < older.invoked)
    return { sentences: [`${commitText(older)}, although ${newer.node} had led with the higher ${since}.`] }
  if (older !== first || (led.before?.invoked ?? 0) < older.completed) return undefined
  const cut = faults.find(
    ({ summary, startNs = 0, endNs = 0 }) =>
      startNs < older.invokedNs &&
      older.completedNs < endNs &&
      summary.flapNs === undefined &&
      partitionOf(summary, record)?.drops(older.node, newer.node),
  )
  const unreached = cut === undefined ? '' : `, when its packets did not reach ${newer.node}`
  return {
    sentences: [
      `${commitText(older)}${unreached}. Later ${newer.node} was elected and led with ${since}, but did not keep the committed value.`,
    ],
    ...(cut !== undefined && { faults: [cut] }),
  }
}

/** Names the change of leaders from which the cluster did not recover. */
function unsettled(
  record: RunRecord,
  history: History,
  claims: Claims,
  ops: readonly number[],
  isLeaderless: boolean,
): Cause | undefined {
  const late = claims.filter(({ invoked }) => ops.includes(invoked))
  const end = Math.max(...late.map(({ completed }) => completed))
  const earlier = claims.filter(({ completed }) => completed <= end)
  if (isLeaderless) {
    const last = earlier.findLast(({ value }) => value.token !== null)
    if (last === undefined) return undefined
    const sentence = `${last.node} was the last node to answer that it led, at ${seconds(last.completedNs)}.`
    return {
      sentences: [sentence, ...effortSentences(claimsAfterStops(history, earlier, record.ownFamilies), last, late)],
      sinceNs: last.completedNs,
    }
  }
  const starts = late.flatMap(({ node }) => {
    const own = earlier.filter((claim) => claim.node === node)
    return own[own.findLastIndex(({ value }) => value.token === null) + 1] ?? []
  })
  const since = listed(starts.map(({ node, completedNs }) => `${node} since ${seconds(completedNs)}`))
  const sentence = `None of them gave way to another: they had been answering that they led, ${since}.`
  return { sentences: [sentence], sinceNs: Math.max(...starts.map(({ completedNs }) => completedNs)) }
}

/** Says whether the nodes tried to elect a successor to the last leader. This needs the nodes to report election message counts. */
function effortSentences(
  claims: ReturnType<typeof claimsAfterStops>,
  last: OkAnswer<Claim>,
  late: Claims,
): readonly string[] {
  if (late.some(({ value }) => value.messages === undefined)) return []
  const counts = new Map<string, number>()
  let busy: OkAnswer<Claim> | undefined
  for (const { claim, stop } of claims) {
    const count = claim.value.messages ?? 0
    const before = counts.get(claim.node) ?? 0
    // A node's counter restarts at 0 when its process restarts.
    if (count > (stop === 'kill' || count < before ? 0 : before)) busy = claim
    counts.set(claim.node, count)
  }
  if (busy === undefined || busy.completed <= last.completed)
    return ['After that, no node reported a further election message.']
  const isOver = late.every(({ completedNs }) => completedNs - busy.completedNs > NOTICED_NS)
  return [
    `The nodes reported further election messages until ${seconds(busy.completedNs)}${isOver ? ', and then none' : ''}.`,
  ]
}
