/**
 * Models etcd's key-value store for the requests that its robustness tests record, after tests/robustness/model in
 * etcd's repository. The store has one revision for all keys, so a history is never split.
 */
import { ILLEGAL, type Model } from 'porcupine-ts'

type Range = { readonly start: string; readonly end: string; readonly limit: number; readonly isKeysOnly: boolean }

export type EtcdStep =
  | ({ readonly type: 'range' } & Range)
  | { readonly type: 'put'; readonly key: string; readonly value: string; readonly lease: string | undefined }
  | { readonly type: 'delete'; readonly key: string }

/** A transaction's guard. If `version` is above 0, the key must have that version. Otherwise its mod revision must equal `revision`. */
type Condition = { readonly key: string; readonly revision: number; readonly version: number }

export type EtcdRequest =
  | {
      readonly type: 'txn'
      readonly conditions: readonly Condition[]
      readonly success: readonly EtcdStep[]
      readonly failure: readonly EtcdStep[]
    }
  | { readonly type: 'grant' | 'revoke'; readonly lease: string }

/** The placeholder for values in the response to a keys-only read. Real values are quoted, so none equals it. */
export const NOT_READ = '?'

/** An entry has the version 0 if it comes from an older report, which records no versions. */
export type EtcdEntry = {
  readonly key: string
  readonly value: string
  readonly revision: number
  readonly version: number
}
export type StepResult = { readonly entries: readonly EtcdEntry[]; readonly count: number; readonly deleted: number }
export type EtcdResponse = {
  readonly revision: number
  readonly hasFailed: boolean
  readonly results: readonly StepResult[]
}

type Held = EtcdEntry & { readonly lease: string | undefined }
/** The entries are sorted by key, and the leases by id, so that equal states have equal text. */
type State = { readonly revision: number; readonly entries: readonly Held[]; readonly leases: readonly string[] }

export const ETCD: Model<State, EtcdRequest, EtcdResponse> = {
  name: 'etcd',
  init: { revision: 1, entries: [], leases: [] },
  step(state, request, response) {
    if (request.type === 'txn') return afterTransaction(state, request, response)
    const leases = state.leases.filter((lease) => lease !== request.lease)
    if (request.type === 'grant') return { ...state, leases: [...leases, request.lease].sort() }
    const entries = state.entries.filter(({ lease }) => lease !== request.lease)
    const revision = state.revision + (entries.length < state.entries.length ? 1 : 0)
    return response === undefined || response.revision === revision ? { revision, entries, leases } : ILLEGAL
  },
  equals: (a, b) => a === b || (a.revision === b.revision && JSON.stringify(a) === JSON.stringify(b)),
  hash: ({ revision, entries }) => `${revision} ${entries.map((entry) => `${entry.revision}${entry.value}`).join()}`,
  isReadOnly(request, response) {
    if (request.type !== 'txn') return false
    const { success, failure } = request
    const steps = response === undefined ? [...success, ...failure] : response.hasFailed ? failure : success
    return steps.every(({ type }) => type === 'range')
  },
  describe: (request, response) =>
    `${requestText(request)} -> ${response === undefined ? 'unknown' : responseText(response)}`,
  describeState: ({ revision, entries }) => `revision ${revision}, ${entriesText(entries)}`,
}

function afterTransaction(
  state: State,
  { conditions, success, failure }: EtcdRequest & { readonly type: 'txn' },
  response: EtcdResponse | undefined,
): State | typeof ILLEGAL {
  let { entries, revision } = state
  const entryOf = (key: string) => entries.find((entry) => entry.key === key)
  const hasFailed = conditions.some(({ key, revision: changed, version }) =>
    version > 0 ? entryOf(key)?.version !== version : (entryOf(key)?.revision ?? 0) !== changed,
  )
  if (response !== undefined && response.hasFailed !== hasFailed) return ILLEGAL
  for (const [nth, step] of (hasFailed ? failure : success).entries()) {
    const result = response?.results[nth]
    if (step.type === 'range') {
      if (response !== undefined && !shows(result, entries, step)) return ILLEGAL
      continue
    }
    const old = entryOf(step.key)
    if (step.type === 'delete' && response !== undefined && (result?.deleted ?? 0) !== (old === undefined ? 0 : 1))
      return ILLEGAL
    if (step.type === 'delete' ? old === undefined : step.lease !== undefined && !state.leases.includes(step.lease))
      continue
    revision = state.revision + 1
    entries = entries.filter((entry) => entry !== old)
    if (step.type === 'delete') continue
    const entry = { key: step.key, value: step.value, revision, version: (old?.version ?? 0) + 1, lease: step.lease }
    entries = [...entries, entry].sort((a, b) => (a.key < b.key ? -1 : 1))
  }
  if (response !== undefined && response.revision !== revision) return ILLEGAL
  return revision === state.revision ? state : { ...state, revision, entries }
}

function shows(result: StepResult | undefined, entries: readonly EtcdEntry[], { start, end, limit }: Range): boolean {
  const within = entries.filter(({ key }) => (end === '' ? key === start : key >= start && (end === '\0' || key < end)))
  const due = limit > 0 ? within.slice(0, limit) : within
  if (result?.count !== within.length || result.entries.length !== due.length) return false
  return result.entries.every(({ key, value, revision, version }, at) => {
    const entry = due[at]
    return (
      key === entry?.key &&
      (value === NOT_READ || value === entry.value) &&
      revision === entry.revision &&
      (version === 0 || version === entry.version)
    )
  })
}

function requestText(request: EtcdRequest): string {
  if (request.type !== 'txn') return `${request.type} lease ${request.lease}`
  const stepText = (step: EtcdStep) => {
    if (step.type === 'range') return step.end === '' ? `get ${step.start}` : `range ${step.start} to ${step.end}`
    return step.type === 'put' ? `put ${step.key}=${step.value}` : `delete ${step.key}`
  }
  const [success, failure] = [request.success, request.failure].map(
    (steps) => steps.map(stepText).join(', ') || 'nothing',
  )
  const conditions = request.conditions.map(({ key, revision, version }) =>
    version > 0 ? `${key} has version ${version}` : `${key} has revision ${revision}`,
  )
  return conditions.length === 0 ? `${success}` : `if ${conditions.join(' and ')} then ${success} else ${failure}`
}

function responseText({ revision, hasFailed, results }: EtcdResponse): string {
  const entries = results.flatMap((result) => result.entries)
  return `${hasFailed ? 'else, ' : ''}${entries.length === 0 ? '' : `${entriesText(entries)}, `}revision ${revision}`
}

function entriesText(entries: readonly EtcdEntry[]): string {
  return `{${entries.map(({ key, value, revision }) => `${key}=${value}@${revision}`).join(' ')}}`
}
