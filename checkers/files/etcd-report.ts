/**
 * Judges the linearizability of the operations in a report of etcd's robustness tests. Each client has a file
 * client-N/operations.json with one JSON object for each operation, and all of them use the same clock.
 */
import { checkOperations, JsonReader, MalformedHistory, type Operation, type Value } from 'porcupine-ts'
import type { Budget } from '../../harness/contracts/checker.ts'
import { because, type Doubt } from '../../harness/core/doubts/doubt.ts'
import { noWriteDoubt } from '../no-writes.ts'
import { ETCD, type EtcdRequest, type EtcdResponse, type EtcdStep, NOT_READ, type StepResult } from './etcd-model.ts'
import { etcdAnswering, revisionGoingBack, withUnreadValuesAlike } from './etcd-revisions.ts'
import { type CountedVerdict, RAN_OUT, verdictOf } from './workload.ts'

/** One file of a report. `name` is empty if the file is checked alone, because the caller then names it in messages. */
export type ReportFile = { readonly name: string; readonly text: string }
type Recorded = Operation<EtcdRequest, EtcdResponse> & { readonly place: string }
type Fields = { readonly [name: string]: Value }

/** The report of a violation lists this many of the preceding operations. */
const SHOWN = 4
const START_CHARACTERS = 1 << 12
/** Recognizes etcd's files by their requests, since all users of the Porcupine checker store operations in one format. */
const REQUEST = /"(?:Range|Txn|LeaseGrant|LeaseRevoke)"\s*:|"Type"\s*:\s*"(?:compact|defragment)"/

/** Returns true if a text begins as an operations.json does. */
export function isEtcdReport(text: string): boolean {
  const start = text.slice(0, START_CHARACTERS)
  return (
    /^[\s[]*\{/.test(start) && /"ClientI[dD]"\s*:/.test(start) && /"Input"\s*:\s*\{/.test(start) && REQUEST.test(start)
  )
}

/**
 * Judges the files together. `isWhole` means that no client is known or likely to be missing. Throws MalformedHistory,
 * whose reason names the file.
 */
export function judgeEtcdReport(files: readonly ReportFile[], isWhole: boolean, budget: Budget): CountedVerdict {
  const all = files.flatMap(operationsIn)
  const operations = all.filter((each) => each !== undefined).sort((a, b) => a.call - b.call)
  const answered = operations.filter(({ output }) => output !== undefined).length
  const counts = { ok: answered, fail: 0, info: operations.length - answered }
  const notes = [
    `Not judged: watches, and ${all.length - operations.length} reads of old revisions, compactions and defragmentations.`,
  ]
  const without = (doubt: Doubt | undefined) => ({ ...verdictOf([], doubt, notes), counts })
  if (answered === 0) return without(because('no-success', 'no operation was answered'))
  const writes = operations.filter(({ input, output }) => ETCD.isReadOnly?.(input, output) !== true).length
  if (operations.some(({ output }) => (output?.revision ?? 0) > writes + 1)) {
    if (!isWhole)
      return without(
        because(
          'missing-evidence',
          "the revisions show writes that were not given; give the report's folder, with the files of all clients",
        ),
      )
    notes.push(
      "There are more revisions than writes. A client's file may be missing, or the store was not empty at first.",
    )
  }
  const invalid = (name: string, sentence: string, shown: readonly Recorded[], ...more: string[]) => {
    const described = shown.map(({ place, input, output }) => `${place}: ${ETCD.describe(input, output)}`)
    return {
      ...verdictOf([{ name, sentence, operations: described, places: [] }], undefined, [...more, ...notes]),
      counts,
    }
  }
  const back = revisionGoingBack(operations)
  if (back !== undefined)
    return invalid(
      'revision-goes-back',
      'an operation began after another had ended, and was answered with a lower revision',
      back,
    )
  const outcome = checkOperations(etcdAnswering(operations), withUnreadValuesAlike(operations), budget)
  if (outcome.type === 'undecided')
    return without(because('search-limit', `the search reached its limit; ${RAN_OUT[outcome.budget]} gives it more`))
  if (outcome.type === 'linearizable') {
    const hasChanged = operations.some(({ output }) => (output?.revision ?? 0) > ETCD.init.revision)
    return without(hasChanged ? undefined : noWriteDoubt(counts))
  }
  const shown = [...outcome.deepest.slice(-SHOWN), outcome.failed].map((index) => operations[index] as Recorded)
  const sentence = `no order explains the answer in ${shown.at(-1)?.place}`
  return invalid(
    'not-linearizable',
    sentence,
    shown,
    `The longest legal order before it leads to ${outcome.deepestState}.`,
  )
}

/** Returns the operations of one file, with undefined for each that linearizability says nothing about. */
function operationsIn({ name, text }: ReportFile): readonly (Recorded | undefined)[] {
  try {
    return [...new JsonReader(text).items()].map(({ value, line }) => {
      const { Input: input, Output: output, Call: call, Return: end } = fieldsOf(value)
      if (input === undefined || output === undefined || typeof call !== 'number')
        throw new MalformedHistory(line, 'not an operation with Input, Call, Output and Return')
      const request = requestOf(fieldsOf(input), line)
      const { Error: error, ClientError: refusal, Persisted: isPersisted } = fieldsOf(output)
      if (request === undefined) return undefined
      const begun = { input: request, call, place: `${name} line ${line}`.trim() }
      if (textOf(error) !== '' || textOf(refusal) !== '' || isPersisted === true) return begun
      if (typeof end !== 'number' || end < call)
        throw new MalformedHistory(line, 'its Return is not a time after its Call')
      // Times are whole nanoseconds, and an operation must take some time.
      return { ...begun, output: responseOf(fieldsOf(output), request), return: end + 0.5 }
    })
  } catch (error) {
    throw error instanceof MalformedHistory && name !== ''
      ? new MalformedHistory(undefined, `${name}: ${error.message}`)
      : error
  }
}

function requestOf(request: Fields, line: number): EtcdRequest | undefined {
  const { Type: type, Range: range, Txn: txn, LeaseGrant: grant, LeaseRevoke: revoke } = request
  if (type === 'compact' || type === 'defragment') return undefined
  if (type === 'leaseGrant' || type === 'leaseRevoke')
    return { type: type === 'leaseGrant' ? 'grant' : 'revoke', lease: textOf(fieldsOf(grant ?? revoke)['LeaseID']) }
  if (type === 'range') {
    if (numberOf(fieldsOf(range)['Revision']) !== 0) return undefined
    return { type: 'txn', conditions: [], success: [rangeOf(fieldsOf(range), line)], failure: [] }
  }
  if (type !== 'txn')
    throw new MalformedHistory(line, `a request of the type ${JSON.stringify(type ?? null)} is not known`)
  const { Conditions: conditions, OperationsOnSuccess: success, OperationsOnFailure: failure } = fieldsOf(txn)
  return {
    type,
    conditions: listOf(conditions).map(({ Key: key, ExpectedRevision: revision, ExpectedVersion: version }) => ({
      key: textOf(key),
      revision: numberOf(revision),
      version: numberOf(version),
    })),
    success: listOf(success).map((step) => stepOf(step, line)),
    failure: listOf(failure).map((step) => stepOf(step, line)),
  }
}

function stepOf({ Type: type, Range: range, Put: put, Delete: deletion }: Fields, line: number): EtcdStep {
  if (type === 'range-operation' && range !== undefined) return rangeOf(fieldsOf(range), line)
  if (type === 'delete-operation' && deletion !== undefined)
    return { type: 'delete', key: textOf(fieldsOf(deletion)['Key']) }
  if (type !== 'put-operation' || put === undefined) throw notKnown(line, 'the layout')
  const { Key: key, Value: value, LeaseID: lease = 0 } = fieldsOf(put)
  return { type: 'put', key: textOf(key), value: storedOf(value), lease: lease === 0 ? undefined : textOf(lease) }
}

function rangeOf(
  { Start: start, End: end, Limit: limit, KeysOnly: keysOnly, Revision: _, ...others }: Fields,
  line: number,
): EtcdStep {
  // An option that is not known here could change what the answer must be.
  const option = Object.keys(others).find((name) => others[name])
  if (option !== undefined) throw notKnown(line, `the option ${option}`)
  return {
    type: 'range',
    start: textOf(start),
    end: textOf(end),
    limit: numberOf(limit),
    isKeysOnly: keysOnly === true,
  }
}

function notKnown(line: number, what: string): MalformedHistory {
  return new MalformedHistory(line, `${what} of this request is not known; etcd's own validation reads it`)
}

function responseOf({ Revision: revision, Range: range = null, Txn: txn }: Fields, request: EtcdRequest): EtcdResponse {
  const { Failure: failure, Results: results } = fieldsOf(txn)
  const steps = range === null ? listOf(results) : [fieldsOf(range)]
  const hasFailed = failure === true
  const asked = request.type === 'txn' ? request[hasFailed ? 'failure' : 'success'] : []
  return { revision: numberOf(revision), hasFailed, results: steps.map((each, nth) => resultOf(each, asked[nth])) }
}

function resultOf({ KVs: found, Count: count, Deleted: deleted }: Fields, step: EtcdStep | undefined): StepResult {
  const entries = listOf(found).map(({ Key: key, Value: value, ModRevision: revision, Version: version }) => ({
    key: textOf(key),
    value: step?.type === 'range' && step.isKeysOnly ? NOT_READ : storedOf(value),
    revision: numberOf(revision),
    version: numberOf(version),
  }))
  return { entries, count: numberOf(count), deleted: numberOf(deleted) }
}

/** etcd's reports store a hash instead of a long value. */
function storedOf(stored: Value | undefined): string {
  const { Value: value, Hash: hash } = fieldsOf(stored)
  return numberOf(hash) === 0 ? JSON.stringify(textOf(value)) : `hash:${hash}`
}

// Go leaves out a field that is empty, or writes null for it.
function fieldsOf(value: Value | undefined): Fields {
  return typeof value === 'object' && value !== null ? (value as Fields) : {}
}

function listOf(value: Value | undefined): readonly Fields[] {
  return Array.isArray(value) ? value.map(fieldsOf) : []
}

function textOf(value: Value | undefined): string {
  return String(value ?? '')
}

function numberOf(value: Value | undefined): number {
  return typeof value === 'number' ? value : 0
}
