/** Builds the life line of an object's name: its last changes, and what each node has at the end. */
import type { History } from '../../harness/core/history/history.ts'
import {
  MAKE_OBJECT,
  type ObjectRequest,
  type ObjectState,
  READ_OBJECT,
  RELEASE_OBJECT,
  REMOVE_OBJECT,
  USE_OBJECT,
} from '../../harness/core/topology.ts'
import type { Anomaly } from '../../harness/core/verdict.ts'
import { counted } from '../format.ts'
import type { LifeLine, LifeStep } from './life-line.ts'
import { type LifeOperation, named, operationsNamed, outcomeText, whoOf } from './operation.ts'
import { latestWrites, stateStep, writeStep } from './state-steps.ts'

const VERBS: { readonly [f: string]: string } = {
  [MAKE_OBJECT]: 'created',
  [USE_OBJECT]: 'used',
  [REMOVE_OBJECT]: 'deleted',
  [RELEASE_OBJECT]: 'released',
}

/** `witness` has the invocations of the anomaly's operations. */
export function objectLine(history: History, anomaly: Anomaly, witness: ReadonlySet<number>): LifeLine | undefined {
  const all = [
    ...operationsNamed(history, [...Object.keys(VERBS), READ_OBJECT]).filter(({ key }) => key === anomaly.key),
  ]
  if (all[0] === undefined) return undefined
  const changes = all.filter(({ f }) => f !== READ_OBJECT).map(changeStep)
  const reads = all.filter(({ f, invocation }) => f === READ_OBJECT && witness.has(invocation))
  const { kept, left } = latestWrites(changes, witness)
  return {
    subject: `${named((all[0].asked as ObjectRequest).kind)} ${named(anomaly.key ?? '')}`,
    steps: [...kept, ...reads.map((read) => stateStep(read, anomaly, stateText(read)))],
    ...(left.length > 0 && { left: `and ${counted(left.length, 'more request')} on this name` }),
  }
}

function changeStep(change: LifeOperation): LifeStep {
  const { content } = change.asked as ObjectRequest
  const { id } = (change.value ?? change.asked) as ObjectRequest
  const detail = id === undefined ? content : `the id ${named(id)}`
  const what = `${VERBS[change.f]}${detail === undefined ? '' : ` with ${detail}`}`
  return writeStep(change, `${what} by ${whoOf(change)}, ${outcomeText(change, 'acknowledged')}`)
}

function stateText({ node = 'a node', asked, value }: LifeOperation): string {
  const { exists, id, contents = [], isOfOwner } = value as ObjectState
  const details = [
    id && `the id ${named(id)}`,
    contents.length > 0 && `the contents ${contents.slice(0, 5).join(', ')}`,
  ]
  const has = details.filter(Boolean).join(' and ')
  const missing = exists ? ((asked as ObjectRequest).kept ?? []).filter((each) => !contents.includes(each)) : []
  const lacks = missing.length > 0 ? `, but without the contents ${missing.slice(0, 5).join(', ')}` : ''
  return `${isOfOwner ? 'its owner at ' : ''}${named(node)} ${exists ? 'has it' : 'lacks it'}${has && `, with ${has}`}${lacks}`
}
