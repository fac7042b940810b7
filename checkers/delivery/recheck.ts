/** Rechecks the anomalies of `delivery` from the raw ops. It shares no code with that checker. */
import type { RecheckFinding } from '../../harness/contracts/checker.ts'
import type { History } from '../../harness/core/history/history.ts'
import { type ClientOp, isClientOp, isPhaseOp } from '../../harness/core/history/op.ts'
import type { DeliveryRules } from '../../harness/core/own-code.ts'

export function recheckDelivery(history: History): readonly RecheckFinding[] {
  const ops = Array.from({ length: history.length }, (_, index) => history.op(index))
  const final = ops.find((op) => isPhaseOp(op) && op.value.phase === 'final')?.index ?? Infinity
  const began = ({ index }: ClientOp) => history.columns.pair[index] as number
  return [...Map.groupBy(ops.filter(isClientOp), ({ key = '' }) => key)].flatMap(([key, own]) => {
    const all = (f: string, type = 'ok') => own.filter((op) => op.f === f && op.type === type)
    const rules = all('declare')[0]?.value as DeliveryRules | undefined
    if (rules === undefined) return []
    const read = all('read-all').find((op) => began(op) === all('read-all', 'invoke').at(-1)?.index)
    const stored = (read?.value ?? []) as readonly string[]
    const arrived = rules.consumer ? all('receive').map(idOf) : stored
    const rank = new Map([...new Set(arrived)].map((id, position) => [id, position]))
    const acknowledged = all('produce').sort((a, b) => began(a) - began(b))
    const [sent, known] = [new Set(all('produce', 'invoke').map(idOf)), new Set([...arrived, ...stored])]
    const readAt = read !== undefined && began(read) > final ? began(read) : -1
    const isShuffled = (group: readonly ClientOp[]) =>
      [...new Set(group.map(idOf))]
        .flatMap((id) => rank.get(id) ?? [])
        .some((position, i, positions) => position < (positions[i - 1] ?? -1))
    const groups = Map.groupBy(acknowledged, ({ value }) => (Array.isArray(value) ? value[1] : null))
    const found = {
      'lost-message': acknowledged.some((op) => began(op) < final && op.index < readAt && !known.has(idOf(op))),
      'unexpected-message': arrived.some((id) => !sent.has(id)),
      'duplicate-message': !rules.duplicates && rank.size < arrived.length,
      'reordered-message': rules.ordered && [...groups.values()].some(isShuffled),
    }
    return Object.entries(found).flatMap(([name, isFound]) => (isFound ? { name, key } : []))
  })
}

function idOf({ value }: ClientOp): string {
  return String(Array.isArray(value) ? value[0] : value)
}
