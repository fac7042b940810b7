/** Makes steps for a scenario that tells none of its own, from its confirmed faults, its requests and its failed assertion. */
import { readAppliedDetail } from '../../../harness/core/faults/applied-detail.ts'
import type { History } from '../../../harness/core/history/history.ts'
import {
  type ClientOp,
  type FaultOp,
  isClientOp,
  isFaultOp,
  isPhaseOp,
  type Op,
} from '../../../harness/core/history/op.ts'
import { nodesOfScenario } from '../../../harness/core/node-names.ts'
import { assertionPlace, assertionsIn } from '../../../harness/core/results/assertion.ts'
import type { ScriptRecord } from '../../../harness/core/results/script-record.ts'
import type { ClientAnswer, NodeBadge, RecordedStep } from '../../../harness/core/sequence.ts'
import { quotedLine } from '../../fault-view.ts'
import { asSentence, listed, seconds, value } from '../../format.ts'
import { partitionText } from '../../suspects/partition.ts'
import { clipped } from '../../visible.ts'
import { type ConfirmedCut, cutsOf } from './cuts.ts'

/** Only the steps that are made here have these fields. */
export type PlacedStep = RecordedStep & {
  /** The index of the step's last op in the history. */
  readonly place?: number
  /** The message of the assertion that failed in this step. */
  readonly failure?: string
}

const MOST_ANSWERS = 5
/** If a script sends no more requests than this, all are shown. More are a load, of which only the cited ones matter. */
const MOST_UNCITED = 20
const STOPPED: ReadonlyMap<string, NodeBadge> = new Map([
  ['kill', 'crashed'],
  ['power', 'crashed'],
  ['pause', 'paused'],
])
const VERBS: ReadonlyMap<string, readonly [applied: string, healed: string]> = new Map([
  ['kill', ['killed', 'restarted']],
  ['power', ['cut the power of', 'restarted']],
  ['pause', ['paused', 'resumed']],
])

/** Returns the ops that the script gave a name, or that a fact or an anomaly points to. */
export function citedOps({ story, results, facts }: ScriptRecord): ReadonlySet<number> {
  return new Set([
    ...Object.values(story.operations),
    ...results.flatMap(({ anomalies }) => anomalies.flatMap(({ ops }) => ops)),
    ...facts.flatMap(({ proofs }) => proofs.flatMap((proof) => ('op' in proof ? [proof.op] : []))),
  ])
}

export function historySteps(record: ScriptRecord, history: History): readonly PlacedStep[] {
  const [assertion] = assertionsIn(record.results)
  if (assertion === undefined) return stepsOfOps(record, history, Number.POSITIVE_INFINITY)
  const { timeNs, message } = assertion
  // In the simulator, the recovery begins at the very time of the failure.
  const next = [...history.ops()].find((op) => op.time > timeNs || (op.time === timeNs && isAfterScript(op)))
  const place = (next?.index ?? history.length) - 1
  const steps = stepsOfOps(record, history, place)
  const count = steps.filter((step) => step.place <= place).length
  const logs =
    steps[count - 1]?.logs ?? nodesOfScenario(record.plan).map((node) => ({ node, commit: 0, overwritten: [] }))
  const sentence = `At ${seconds(timeNs)}, the assertion in ${assertionPlace(assertion)} failed.`
  const failed: PlacedStep = { sentence, status: 'proved', facts: [], answers: [], logs, place, failure: message }
  return [...steps.slice(0, count), failed, ...steps.slice(count)]
}

function isAfterScript(op: Op): boolean {
  return isPhaseOp(op) && op.value.phase !== 'main'
}

/**
 * A step is a fault that began, some faults that healed, or some answers that came with no such change between them. No step
 * reaches across the op at the index `border`.
 */
function stepsOfOps(
  record: ScriptRecord,
  history: History,
  border: number,
): readonly (PlacedStep & { readonly place: number })[] {
  const nodes = nodesOfScenario(record.plan)
  const cuts = cutsOf(record.plan, [...history.ops()].filter(isFaultOp))
  const inForce = new Map<string, NodeBadge>()
  const { pair } = history.columns
  return groupsOf(record, history, border).map((group) => {
    const faults = group.filter(isFaultOp)
    for (const { f, value: change } of faults) {
      const state = STOPPED.get(f)
      if (state === undefined) continue
      for (const node of change.nodes)
        if (change.phase === 'applied') inForce.set(node, state)
        else if (inForce.get(node) === state) inForce.delete(node)
    }
    const logs = nodes.map((node) => {
      const state = inForce.get(node)
      return { node, ...(state && { state }), commit: 0, overwritten: [] }
    })
    const ends = group.filter(isClientOp)
    const answers = ends.map((end) => answerOf(history.op(pair[end.index] as number) as ClientOp, end))
    // A fact is settled by the last of the operations that it rests on.
    const facts = record.facts.filter(({ proofs }) => {
      const last = proofs.reduce(
        (most, proof) => ('op' in proof ? Math.max(most, proof.op, pair[proof.op] ?? -1) : most),
        -1,
      )
      return ends.some(({ index }) => index === last)
    })
    const { index, time } = group.at(-1) as FaultOp | ClientOp
    const asked = listed([...new Set(ends.flatMap(({ node }) => node ?? []))])
    const what =
      faults.length > 0
        ? faults.map((op) => changeText(op, cuts)).join('; ')
        : `${ends.length > 1 ? 'requests' : 'a request'}${asked && ` to ${asked}`} ended`
    const sentence = asSentence(`At ${seconds(time)}, ${what}`)
    return { sentence, status: 'proved', facts: facts.map(({ name }) => name), answers, logs, place: index }
  })
}

function changeText(op: FaultOp, cuts: readonly ConfirmedCut[]): string {
  const { phase, nodes, detail } = op.value
  const { held } = readAppliedDetail(detail)
  if (op.f === 'hold')
    return held === undefined
      ? `ordeal released the thread of ${listed(nodes)}`
      : `ordeal held a thread of ${held.node} at the log line ${quotedLine(held)}`
  const [applied, healed] = VERBS.get(op.f) ?? []
  if (applied !== undefined) return `ordeal ${phase === 'applied' ? applied : healed} ${listed(nodes)}`
  const cut = cuts.find(({ began }) => began === op.index)
  if (cut !== undefined) return partitionText(cut)
  if (cuts.some(({ ended }) => ended === op.index)) return 'a partition was healed'
  return `the fault “${op.f}”${nodes.length > 0 ? ` on ${listed(nodes)}` : ''} ${phase === 'applied' ? 'began' : 'ended'}`
}

function groupsOf(
  record: ScriptRecord,
  history: History,
  border: number,
): readonly (readonly (FaultOp | ClientOp)[])[] {
  const ops = [...history.ops()]
  const ofScript = ops.slice(0, ops.find(isAfterScript)?.index).filter((op) => op.type === 'invoke')
  const cited = new Set([
    ...citedOps(record),
    ...(ofScript.length <= MOST_UNCITED ? ofScript.map(({ index }) => index) : []),
  ])
  const confirmed = new Set(
    ops.flatMap((op) => (isFaultOp(op) && op.value.phase === 'verified' ? [op.value.fault] : [])),
  )
  const kindOf = (op: FaultOp | ClientOp) => (isFaultOp(op) ? op.value.phase : 'answer')
  const groups: (FaultOp | ClientOp)[][] = []
  for (const op of ops) {
    const begun = history.columns.pair[op.index] ?? -1
    const isChange = isFaultOp(op) && confirmed.has(op.value.fault) && ['applied', 'healed'].includes(op.value.phase)
    const isAnswer = isClientOp(op) && op.type !== 'invoke' && begun >= 0 && (cited.has(op.index) || cited.has(begun))
    if (!isChange && !isAnswer) continue
    const latest = groups.at(-1) ?? []
    const last = op.index > border && latest.some(({ index }) => index <= border) ? [] : latest
    const isAlike = last[0] !== undefined && kindOf(last[0]) === kindOf(op) && kindOf(op) !== 'applied'
    // New cuts or rules take the place of the old ones at once, so the end of those is no step.
    const isReplacing =
      kindOf(op) === 'applied' && !STOPPED.has(op.f) && last[0]?.f === op.f && last[0].index === op.index - 1
    if (isReplacing && last.every((each) => kindOf(each) === 'healed')) last.splice(0, 1, op)
    else if (isAlike && last.length < MOST_ANSWERS) last.push(op)
    else groups.push([op])
  }
  return groups
}

function answerOf(begun: ClientOp, ended: ClientOp): ClientAnswer {
  const { f, key, node, index } = begun
  const request = [
    f,
    begun.value === null ? [] : value(begun.value, 40),
    key === undefined ? [] : `on ${key}`,
    node ? `at ${node}` : [],
  ]
  const error = ended.error === undefined ? '' : ` (${clipped(ended.error.message, 80)})`
  const result = ended.value === null ? 'succeeded' : `returned ${resultText(ended)}`
  const answer = { ok: result, fail: `failed${error}` }[ended.type as string] ?? `has an unknown outcome${error}`
  return { sentence: `${request.flat().join(' ')} ${answer}`, op: index }
}

/** Formats a result. [revision, value] is spelled out, because the pair could be mistaken for a Raft entry's (term, index). */
export function resultText(ended: ClientOp | undefined): string {
  const result = ended?.value ?? null
  const isVersioned =
    ['read', 'read-local', 'write'].includes(ended?.f ?? '') && Array.isArray(result) && result.length === 2
  return isVersioned ? `${value(result[1] ?? null)} at revision ${value(result[0] ?? null)}` : value(result, 80)
}
