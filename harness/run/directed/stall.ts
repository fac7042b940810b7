/** Decides whether a wait that has failed was a stall, in which a connected majority commits no write. */
import type { ScriptConductor } from '../../conductor/script-conductor.ts'
import { onlyLinks, tryInTurn } from '../../contracts/outside-steps.ts'
import { NotReached, type Script } from '../../contracts/script.ts'
import type { Steps } from '../../contracts/script-runtime.ts'
import { cut, now, type Step } from '../../contracts/script-steps.ts'
import { isClientOp, type Op } from '../../core/history/op.ts'
import { plainValue } from '../../core/history/plain-value.ts'
import { listed } from '../../core/listed.ts'
import { STALLED, type Stall, type StallName } from '../../core/results/script-record.ts'
import { connectedMajority } from './connected-majority.ts'
import type { ServiceWatch } from './service-watch.ts'

/** The failed wait may have sent only reads, so every node gets writes for at least this share of the patience. */
export const WRITING_SHARE = 0.25
/** Each wait writes a value of its own above this one. A value of ten digits is not in a file by chance. */
const MARKER = 1_592_648_073

export type Watched = {
  readonly conductor: ScriptConductor
  readonly watch: ServiceWatch
  readonly members: readonly string[]
  /** The history, which grows with each request. */
  readonly ops: readonly Op[]
}

/** Runs a script under the watch, and returns why it gave up, if it did. */
export function* problemOf({ conductor, watch, members }: Watched, script: Script): Steps<string | undefined> {
  try {
    yield* conductor.run(script, () => watch.look(members, conductor))
    return undefined
  } catch (error) {
    if (error instanceof NotReached) return error.message
    throw error
  }
}

/** Call this when a script has given up, before its faults are healed. An attempt waits out only one stall. */
export function* noteStall(parts: Watched): Steps<void> {
  const { conductor, watch, members } = parts
  const majority = connectedMajority(members, conductor)
  if (majority !== undefined && watch.isSuspicious) watch.stall ??= yield* stallOf(parts, majority, STALLED)
}

/** Sends writes to the majority for the rest of the patience. Returns undefined as soon as one succeeds. */
export function* stallOf(parts: Watched, majority: readonly string[], name: StallName): Steps<Stall | undefined> {
  const { conductor, watch, members } = parts
  const marker = MARKER + parts.ops.length
  let stall: Stall | undefined
  function* writeInVain(): Script {
    yield { do: 'delay', links: {}, ms: 0 }
    // A node that no client calls may be a voter, and must then be no bridge to the minority.
    const { members: nodes } = conductor.verbs.commands
    const bystanders = nodes.filter((node) => !members.includes(node))
    if (bystanders.length > 0 && majority.length + conductor.verbs.commands.waitingFor('start').length < members.length)
      yield* cut(onlyLinks(nodes, [[...majority, ...bystanders]]))
    const [key, patienceMs] = [`stall-${yield* now()}`, watch.patienceMs(name)]
    const write = (tries: number) => ({ f: 'write', key: `${key}-${tries}`, value: marker })
    const answers = yield* tryInTurn(majority, write, Math.max(patienceMs - watch.outageMs, WRITING_SHARE * patienceMs))
    if (typeof answers !== 'string') return
    const outage = `${listed(majority)} were a connected majority, but committed no write for ${Math.floor(watch.outageMs / 1000)} s`
    const doubt = watch.doubtAbout(majority)
    if (watch.isRepeated(name))
      stall = {
        status: 'repeated',
        sentence: `${outage}. Ordeal waited no longer, since an earlier attempt had stalled`,
      }
    else if (doubt !== undefined)
      stall = { status: 'doubted', sentence: `${outage}. The store may not be to blame, because ${doubt}` }
    else {
      const seen = yield* signIn(parts, majority, marker)
      stall = {
        status: 'found',
        ...seen,
        sentence: [outage, seen?.sentence ?? [], `The last answers were ${answers}`].flat().join('. '),
      }
    }
  }
  const haveExited = () => 2 * majority.filter((node) => !watch.exited.includes(node)).length <= members.length
  const problem = haveExited() ? undefined : yield* problemOf(parts, writeInVain())
  if (!haveExited())
    return problem === undefined
      ? stall
      : { status: 'doubted', sentence: `the wait for a write ended early: ${problem}` }
  const sentence = `${listed(majority)} could commit no write, because ${listed(watch.exited)} exited without being killed: see nodes/*/server.log`
  return { status: 'found', sign: 'exit', sentence }
}

/** Only a leader adds a write to its log, so the files tell a majority without a leader from a follower that stays behind. */
function* signIn(
  { ops }: Watched,
  majority: readonly string[],
  marker: number,
): Step<Omit<Stall, 'status'> | undefined> {
  const writes = ops.filter(isClientOp).filter(({ f, type }) => f === 'write' && type === 'ok')
  // An earlier marker shows whether values can be seen in the files at all.
  const earlier = writes
    .map(({ value }) => plainValue(value))
    .filter((value) => typeof value === 'number')
    .filter((value) => value > 1e9)
  const { found = [] } = yield { do: 'find', values: [marker, ...new Set(earlier.slice(0, 2))], nodes: majority }
  const holders = majority.filter((node) => found.some((place) => place.node === node && place.value === marker))
  const lacking = listed(majority.filter((node) => !holders.includes(node)))
  if (found.length === 0 || holders.length === majority.length) return undefined
  return holders.length === 0
    ? {
        sign: 'no-leader',
        sentence: `The files suggest that ${lacking} elected nobody, since no node stored a new write`,
      }
    : {
        sign: 'lagging',
        sentence: `The files suggest that ${lacking} never caught up, since only ${listed(holders)} stored new writes`,
      }
}
