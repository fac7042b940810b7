/** Makes steps for a scenario that tells none of its own, from the confirmed faults and the cited requests in its history. */
import type { History } from '../../../harness/core/history/history.ts'
import { type ClientOp, type FaultOp, isClientOp, isFaultOp } from '../../../harness/core/history/op.ts'
import { nodesOfScenario } from '../../../harness/core/node-names.ts'
import type { ScriptRecord } from '../../../harness/core/results/script-record.ts'
import type { ClientAnswer, NodeBadge, RecordedStep } from '../../../harness/core/sequence.ts'
import { partitionText } from '../../diagnosis/partition.ts'
import { asSentence, listed, seconds, value } from '../../format.ts'
import { clipped } from '../../visible.ts'
import { type ConfirmedCut, cutsOf } from './cuts.ts'

/** `place` is the index of the step's last op in the history. Only the steps that are made here have one. */
export type PlacedStep = RecordedStep & { readonly place?: number }

const MOST_ANSWERS = 5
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

/** A step is a fault that began, some faults that healed, or some answers that came with no such change between them. */
export function historySteps(record: ScriptRecord, history: History): readonly PlacedStep[] {
  const nodes = nodesOfScenario(record.plan)
  const cuts = cutsOf(record.plan, [...history.ops()].filter(isFaultOp))
  const inForce = new Map<string, NodeBadge>()
  const { pair } = history.columns
  return groupsOf(record, history).map((group) => {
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
  const { phase, nodes } = op.value
  const [applied, healed] = VERBS.get(op.f) ?? []
  if (applied !== undefined) return `ordeal ${phase === 'applied' ? applied : healed} ${listed(nodes)}`
  const cut = cuts.find(({ began }) => began === op.index)
  if (cut !== undefined) return partitionText(cut)
  if (cuts.some(({ ended }) => ended === op.index)) return 'a partition was healed'
  return `the fault “${op.f}”${nodes.length > 0 ? ` on ${listed(nodes)}` : ''} ${phase === 'applied' ? 'began' : 'ended'}`
}

function groupsOf(record: ScriptRecord, history: History): readonly (readonly (FaultOp | ClientOp)[])[] {
  const cited = citedOps(record)
  const ops = [...history.ops()]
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
    const last = groups.at(-1) ?? []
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
