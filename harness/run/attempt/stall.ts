/** Decides whether a wait that has failed was a stall, in which a connected majority commits no write. */

import type { ScriptConductor } from '../../conductor/script-conductor.ts'
import type { ClientRequest } from '../../contracts/client.ts'
import { ANSWER_MS, onlyLinks, type Served, tryInTurn } from '../../contracts/outside-steps.ts'
import { ANY_CLIENT, NotReached, type Script } from '../../contracts/script.ts'
import type { Steps } from '../../contracts/script-runtime.ts'
import { begin, cut, finish, now, type Step } from '../../contracts/script-steps.ts'
import type { Op } from '../../core/history/op.ts'
import { listed } from '../../core/listed.ts'
import { STALLED, type Stall, type StallName } from '../../core/results/script-record.ts'
import { connectedMajority } from './connected-majority.ts'
import { signOfStall } from './stall-sign.ts'
import type { StallWatch } from './stall-watch.ts'

/** The failed wait may have sent only reads, so every node gets writes for at least this share of the timeout. */
export const WRITING_SHARE = 0.25
/** Each wait writes a value of its own above this one. A value of ten digits is not in a file by chance. */
const MARKER = 1_592_648_073
/** A client may give up a little before its deadline. */
const DEADLINE_SHARE = 0.9

export type StallParts = {
  readonly conductor: ScriptConductor
  readonly watch: StallWatch
  readonly members: readonly string[]
  /** The history, which grows with each request. */
  readonly ops: readonly Op[]
}

/** Runs a script under the watch, and returns why it gave up, if it did. */
export function* problemOf({ conductor, watch, members }: StallParts, script: Script): Steps<string | undefined> {
  try {
    yield* conductor.run(script, () => watch.look(members, conductor))
    return undefined
  } catch (error) {
    if (error instanceof NotReached) return error.message
    throw error
  }
}

/**
 * Call this when a script has given up, before its faults are healed. An attempt waits out only one stall. If an injected packet delay may have
 * caused the outage, it returns that as a further reason for giving up.
 */
export function* noteStall(parts: StallParts): Steps<readonly NotReached[]> {
  const { conductor, watch, members } = parts
  const majority = connectedMajority(members, conductor)
  if (majority === undefined || !watch.isSuspicious) return []
  const wasDelayed = conductor.verbs.runner.faults.active.some(({ label }) => label.family === 'packet')
  const hadOutage = watch.outageMs > ANSWER_MS
  watch.stall ??= yield* stallOf(parts, majority, STALLED)
  if (!wasDelayed || !hadOutage || watch.stall !== undefined) return []
  return [new NotReached('ordeal was delaying packets meanwhile, and a write succeeded without that delay')]
}

/** Sends writes to the majority for the rest of the timeout. Returns undefined as soon as one succeeds. */
export function* stallOf(parts: StallParts, majority: readonly string[], name: StallName): Steps<Stall | undefined> {
  const { watch, members } = parts
  let stall: Stall | undefined
  function* script(): Script {
    stall = yield* probe(parts, majority, name)
  }
  const haveExited = () => 2 * majority.filter((node) => !watch.exited.includes(node)).length <= members.length
  const problem = haveExited() ? undefined : yield* problemOf(parts, script())
  if (!haveExited())
    return problem === undefined
      ? stall
      : { status: 'doubted', sentence: `the wait for a write ended early: ${problem}` }
  const sentence = `${listed(majority)} could commit no write, because ${listed(watch.exited)} exited without being killed: see nodes/*/server.log`
  return { status: 'found', sign: 'exit', sentence }
}

function* probe(parts: StallParts, majority: readonly string[], name: StallName): Step<Stall | undefined> {
  const { conductor, watch, members, ops } = parts
  const marker = MARKER + ops.length
  yield { do: 'delay', links: {}, ms: 0 }
  // A node that no client calls may still vote. It is cut off from the minority, whose elections could otherwise disturb the majority through it.
  const { members: nodes } = conductor.verbs.commands
  const bystanders = nodes.filter((node) => !members.includes(node))
  if (bystanders.length > 0 && majority.length + conductor.verbs.commands.waitingFor('start').length < members.length)
    yield* cut(onlyLinks(nodes, [[...majority, ...bystanders]]))
  const [beganNs, timeoutMs] = [yield* now(), watch.timeoutMs(name)]
  const write = (id: number | string) => ({ f: 'write', key: `stall-${beganNs}-${id}`, value: marker })
  const leftMs = Math.max(timeoutMs - watch.outageMs, WRITING_SHARE * timeoutMs - watch.writingMs(majority))
  const tried = yield* tryInTurn(majority, write, leftMs)
  if (typeof tried !== 'string') return undefined
  const isRepeated = watch.isRepeated(name)
  const lastWrites = isRepeated ? [] : yield* writeOnceMore(majority, write)
  // Any acknowledgement ends the outage, also the late one of a write that the script has left open.
  if (watch.hasServedSince(beganNs)) return undefined
  const outage = { nodes: majority, seconds: Math.floor(watch.outageMs / 1000), untilNs: yield* now() }
  const claim = `${listed(majority)} were a connected majority, but acknowledged no write for ${outage.seconds} s${faultsBeside(majority, parts)}`
  if (isRepeated)
    return { status: 'repeated', sentence: `${claim}. Ordeal waited no longer, since an earlier attempt had stalled` }
  const doubt = watch.doubtAbout(majority)
  if (doubt !== undefined) return doubted(claim, doubt)
  const unanswered = lastWrites.filter((operation) => isUnanswered(operation, ops)).map(({ node }) => node)
  const seen = yield* signOfStall({ majority, marker, ops, roles: watch.roles, beganNs, outage, unanswered })
  const answers = lastWrites.map(({ node, completion }) => `${node}: ${completion.error?.message || 'no answer'}`)
  const sentence = [
    claim,
    lastLeaderOf(parts) ?? [],
    seen?.sentence ?? [],
    `The last answers were ${answers.join('; ')}`,
  ]
    .flat()
    .join('. ')
  return { status: 'found', ...seen, sentence, outage }
}

/** Sends each node one write with a long timeout, since all tries may have been too short for a slow store. */
function* writeOnceMore(nodes: readonly string[], write: (node: string) => ClientRequest): Step<readonly Served[]> {
  const open = new Map<string, number>()
  for (const node of nodes) open.set(node, yield* begin(node, write(node), ANSWER_MS, ANY_CLIENT))
  const ended: Served[] = []
  for (const [node, operation] of open) ended.push({ node, operation, completion: yield* finish(operation) })
  return ended
}

/** Clients have their own words for a timeout, so only the time shows that a write ran into its deadline. */
function isUnanswered({ operation }: Served, ops: readonly Op[]): boolean {
  const [begun, ended] = ops.filter(({ process }) => process === ops[operation]?.process)
  return (ended?.time ?? 0) - (begun?.time ?? 0) >= DEADLINE_SHARE * ANSWER_MS * 1e6
}

/** Returns a clause on the faults in force. Each member outside a connected majority is stopped or cut off. */
function faultsBeside(majority: readonly string[], { members, conductor }: StallParts): string {
  const { commands } = conductor.verbs
  const stateOf = (node: string) => {
    if (commands.waitingFor('start').includes(node)) return 'down'
    return commands.waitingFor('resume').includes(node) ? 'paused' : 'cut off'
  }
  const others = members.filter((node) => !majority.includes(node))
  const clauses = [...Map.groupBy(others, stateOf)].map(
    ([state, nodes]) => `${listed(nodes)} ${nodes.length === 1 ? 'was' : 'were'} ${state}`,
  )
  return clauses.length === 0 ? ', without any fault in force' : `, while ${listed(clauses)}`
}

function lastLeaderOf({ watch, conductor }: StallParts): string | undefined {
  const reported = watch.roles.filter(({ role }) => role === 'leader').sort((a, b) => b.term - a.term)[0]
  if (reported !== undefined) return `By its own status, ${reported.node} led last, in term ${reported.term}`
  const { leader, isInferred } = conductor.lastLeader
  return leader && `The last leader that ordeal ${isInferred ? 'inferred' : 'saw'} was ${leader}`
}

export function doubted(claim: string, reason: string): Stall {
  return { status: 'doubted', sentence: `${claim}. The store may not be to blame, because ${reason}` }
}
