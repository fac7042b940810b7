/**
 * The recheck of `topology`, an independent second implementation. For each name, it works backwards from the last reads to the last change
 * that did not fail.
 */
import type { RecheckFinding } from '../../harness/contracts/checker.ts'
import type { History } from '../../harness/core/history/history.ts'
import { type ClientOp, isClientOp } from '../../harness/core/history/op.ts'
import {
  MAKE_OBJECT,
  METADATA_DELAY_NS,
  type ObjectRequest,
  type ObjectState,
  READ_OBJECT,
  RELEASE_OBJECT,
  REMOVE_OBJECT,
  USE_OBJECT,
} from '../../harness/core/topology.ts'
import { UNREADABLE } from '../../harness/core/unreadable.ts'

export function recheckTopology(history: History): readonly RecheckFinding[] {
  const ops = [...history.ops()].filter(isClientOp)
  const lastWrite = ops.findLastIndex(({ f }) => f !== READ_OBJECT)
  const lateNs = (ops[lastWrite + 1]?.time ?? Infinity) + METADATA_DELAY_NS
  const completions = ops.filter(({ type }) => type !== 'invoke')
  return [...Map.groupBy(completions, ({ key = '' }) => key)].flatMap(([key, own]) => {
    const reads = own.filter(({ f, type, time }) => f === READ_OBJECT && type === 'ok' && time >= lateNs)
    const last = new Map(reads.map(({ node, process, value }) => [node ?? process, value as ObjectState]))
    return anomaliesIn(own, [...last.values()]).map((name) => ({ name, key }))
  })
}

function anomaliesIn(own: readonly ClientOp[], states: readonly ObjectState[]): readonly string[] {
  const changes = own.filter(({ f, type }) => f !== READ_OBJECT && f !== USE_OBJECT && type !== 'fail')
  const last = changes.at(-1)
  const isKnown = changes.every(({ type }) => type === 'ok')
  const wasReleased = isKnown && last?.f === RELEASE_OBJECT
  const removed = changes.findLast(({ f, type }) => f === REMOVE_OBJECT && type === 'ok')?.index ?? -1
  const uses = own.filter(({ f, type }) => f === USE_OBJECT && type === 'ok')
  const contentOf = ({ value }: ClientOp) => (value as ObjectRequest).content as number
  const former = new Set(uses.filter(({ index }) => index < removed).map(contentOf))
  const made = (last?.value ?? {}) as Partial<ObjectRequest>
  const witnesses = made.isOwned ? states.filter(({ isOfOwner }) => isOfOwner) : states
  const mustKeep = made.keeps !== undefined && (removed < 0 || !made.mayUseFormerLife)
  const kept = mustKeep ? uses.filter(({ index }) => index > removed).map(contentOf) : []
  const lacks = ({ exists, id = made.id, contents = [] }: ObjectState) =>
    !exists || id !== (made.id ?? id) || kept.some((each) => !contents.includes(each))
  const found = {
    'lost-object': isKnown && last?.f === MAKE_OBJECT && witnesses.some(lacks),
    'deleted-object-returned':
      isKnown && (last?.f ?? REMOVE_OBJECT) === REMOVE_OBJECT && states.some(({ exists }) => exists),
    'abandoned-object': states.some((state) => state.exists && (state.isAbandoned ?? wasReleased)),
    'garbage-read': states.some(({ contents = [] }) => contents.includes(UNREADABLE)),
    'former-contents': states.some(({ contents = [] }) => contents.some((each) => former.has(each))),
    'objects-differ': states.some(({ exists, id }) => exists !== states[0]?.exists || id !== states[0]?.id),
  }
  return Object.entries(found).flatMap(([name, isFound]) => (isFound ? name : []))
}
