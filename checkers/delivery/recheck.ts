/** Rechecks the anomalies of `delivery` from the raw ops. It shares no code with that checker. */
import type { RecheckFinding } from '../../harness/contracts/checker.ts'
import type { History } from '../../harness/core/history/history.ts'
import { type ClientOp, isClientOp, isPhaseOp } from '../../harness/core/history/op.ts'
import {
  ASK_BROKER,
  type BrokerAnswer,
  COUNT_LEFT,
  type DeliveryRules,
  LATE,
  type LeftCount,
} from '../../harness/core/own-code.ts'

export function recheckDelivery(history: History): readonly RecheckFinding[] {
  const ops = Array.from({ length: history.length }, (_, index) => history.op(index))
  const final = ops.find((op) => isPhaseOp(op) && op.value.phase === 'final')?.index ?? Infinity
  const began = ({ index }: ClientOp) => history.columns.pair[index] as number
  const byKey = Map.groupBy(ops.filter(isClientOp), ({ key = '' }) => key)
  return [...byKey.keys()].flatMap((key) => {
    const all = (f: string, type = 'ok', of = key) =>
      byKey.get(of)?.filter((op) => op.f === f && op.type === type) ?? []
    const rules = all('declare').at(-1)?.value as DeliveryRules | undefined
    if (rules === undefined) return []
    const asked = ['read-all', ASK_BROKER].flatMap((f) => all(f, 'invoke').slice(-1))
    const answerTo = (f: string) => all(f).find((op) => asked.some(({ index }) => index === began(op)))?.value
    const stored = (answerTo('read-all') ?? []) as readonly string[]
    const answer = answerTo(ASK_BROKER) as BrokerAnswer | undefined
    const { places = [], unsettled } = answer ?? {}
    const isLegible = !unsettled && places.every(({ kind, nameless }) => kind === 'other' || nameless === 0)
    const isProof = isLegible && asked.every(({ f, index }) => index > final && answerTo(f) !== undefined)
    const readAt = isProof && asked.length > 0 ? Math.min(...asked.map(({ index }) => index)) : -1
    const arrived = rules.consumer ? all('receive').map(idOf) : stored
    const acknowledged = all('produce', 'ok', rules.topic)
    const sends = all('produce', 'invoke', rules.topic).filter(
      ({ value }) => !(Array.isArray(value) && value[2] === LATE),
    )
    const isNotBrokers = () => {
      const [list, contents] = asked
      if (!answer || !isLegible || !list || !contents || list.index < contents.index) return false
      const early = new Set(acknowledged.filter(({ index }) => index < contents.index).map(idOf))
      for (const send of sends) if (send.index > contents.index) early.delete(idOf(send))
      if (mayBeDrained(byKey.get(key) ?? [], acknowledged, [...stored, ...(places[0]?.inputs ?? [])])) return false
      return !new Set(stored).isDisjointFrom(new Set(arrived)) && contradicts(answer, stored, early)
    }
    const hasResults =
      rules.consumer && rules.hasOwnRead && (rules.finalReadOf ? rules.finalReadOf === 'results' : isNotBrokers())
    const results = hasResults ? stored : []
    const receipts = hasResults ? all('receive') : []
    const unstored = new Set(receipts.filter(({ index }) => index < readAt).map(idOf))
    const known = new Set([
      ...arrived.filter((id) => !unstored.has(id)),
      ...stored,
      ...places.flatMap(({ inputs }) => inputs),
    ])
    const sent = new Set(sends.map(idOf))
    const owed = new Set(acknowledged.map(idOf))
    const rank = new Map([...new Set(arrived)].filter((id) => owed.has(id)).map((id, position) => [id, position]))
    const groups = Map.groupBy(sends, ({ value }) => (Array.isArray(value) ? value[1] : null))
    const found = {
      'lost-message': acknowledged.some((op) => began(op) < final && op.index < readAt && !known.has(idOf(op))),
      'unexpected-message': arrived.some((id) => !sent.has(id)),
      'duplicate-message': !rules.duplicates && [arrived, results].some((ids) => new Set(ids).size < ids.length),
      'reordered-message': rules.ordered && [...groups.values()].some((group) => isShuffled(group.map(idOf), rank)),
    }
    return Object.entries(found).flatMap(([name, isFound]) => (isFound ? { name, key } : []))
  })
}

/** Returns true if the list is neither a part of what is left, nor the whole topic. The `early` ids were stored before the broker's answer. */
function contradicts(
  { places, groups, passed }: BrokerAnswer,
  list: readonly string[],
  early: ReadonlySet<string>,
): boolean {
  if (passed === null && groups.length > 0) return false
  const surplus = new Map<string, number>()
  const add = (ids: readonly string[], step: number) => {
    for (const id of ids) if (early.has(id)) surplus.set(id, (surplus.get(id) ?? 0) + step)
  }
  const hasSurplus = () => surplus.values().some((count) => count > 0)
  add(list, 1)
  for (const { inputs } of places) add(inputs, -1)
  if (!hasSurplus()) return false
  add(passed ?? [], -1)
  return hasSurplus() || !new Set([...(places[0]?.inputs ?? []), ...(passed ?? [])]).isSubsetOf(new Set(list))
}

/** Returns true if the broker may have held all these ids when ordeal counted its messages. */
function mayBeDrained(ops: readonly ClientOp[], acknowledged: readonly ClientOp[], ids: readonly string[]): boolean {
  const [asked, answer] = ops.filter(({ f }) => f === COUNT_LEFT)
  if (asked === undefined) return false
  const early = new Set(acknowledged.filter(({ index }) => index < asked.index).map(idOf))
  return answer?.type !== 'ok' || early.intersection(new Set(ids)).size <= (answer.value as LeftCount).left
}

/** Walks through the sends. No id may arrive before one that the test had sent for the last time before it began. */
function isShuffled(sends: readonly string[], rank: ReadonlyMap<string, number>): boolean {
  const positions = Map.groupBy(sends.keys(), (i) => sends[i])
  let highest = -1
  return sends.some((id, i) => {
    if (positions.get(id)?.at(-1) === i) highest = Math.max(highest, rank.get(id) ?? -1)
    return positions.get(id)?.[0] === i && (rank.get(id) ?? Infinity) < highest
  })
}

function idOf({ value }: ClientOp): string {
  return String(Array.isArray(value) ? value[0] : value)
}
