/**
 * Finds again the orders that the linearizability checker found, so that a report can draw them. A record does not store
 * them, because they are as long as the history. The search is deterministic, and here its steps are limited.
 */
import { ILLEGAL } from 'porcupine-ts'
import type { History } from '../../harness/core/history/history.ts'
import { partsOf } from '../../harness/core/history/parts.ts'
import { unlessThrown } from '../../harness/core/unless-thrown.ts'
import type { CheckResult } from '../../harness/core/verdict.ts'
import type { HistoryModel, KeyOperation } from './history-model.ts'
import { checkKeys } from './linearizability.ts'
import { findModel } from './models/index.ts'
import { splitHistory } from './split-history.ts'
import { withoutUnseen } from './unseen.ts'

/** The search's budget is two steps for each op plus this many, so that writing a report stays fast. */
const EXTRA_STEPS = 2_000_000
const MOST_BYTES = 2 ** 27
/** The length limit of a state's description. It exceeds what a report shows, so that the report still marks the cut. */
const STATE_LENGTH = 200
/** A state may grow with every operation, so a key's states are no longer described once their full texts exceed this many characters. */
const MOST_DESCRIBED = 1_000_000
/** Only this many parts of a long history are searched again. They have more operations than a page can show. */
const MOST_PARTS = 16

export type KeyOrder = {
  readonly key: string | undefined
  /** The invocations in a legal order. If the key is violated, this is the longest legal order that was found. */
  readonly invocations: readonly number[]
  /**
   * For a non-linearizable key, the operation whose result fits no order, and the model's state after the longest legal
   * order. The state is empty if the search gave up before that operation.
   */
  readonly failed?: { readonly invocation: number; readonly state: string }
  /** Returns the model's state as text after each operation of the order. The list ends early if the texts get too long. */
  states(): readonly string[]
}

/**
 * Returns a linearization order for each decided key, or nothing if `results` has no verdict on linearizability. In a long history, only
 * the first of the `wanted` keys and their neighbours get one.
 */
export function ordersOf(
  history: History,
  results: readonly CheckResult[],
  wanted?: readonly (string | undefined)[],
): readonly KeyOrder[] {
  const result = results.find(({ checker }) => checker === 'linearizability')
  if (result === undefined || result.verdict === 'unknown') return []
  const parts = partsOf(history, wanted).slice(0, MOST_PARTS)
  // A plugin's model may throw, which must not prevent the report from being written.
  return parts.flatMap((part) => unlessThrown(() => searchAgain(part, result, part === history), []))
}

function searchAgain(history: History, { stats, anomalies }: CheckResult, isWhole: boolean): readonly KeyOrder[] {
  const model = typeof stats['model'] === 'string' ? findModel(stats['model']) : undefined
  if (model === undefined) return []
  const split = splitHistory(
    history,
    model,
    stats['operationsLeftOut'] === undefined ? new Set() : unread(history, model),
  )
  if (split.type === 'problem') return []
  // The stored result counts the keys that the checker gave up on, but does not name them. If there are any, show only keys with anomalies.
  const wasDecided = (key: string | undefined) => !stats['undecidedKeys'] || anomalies.some((each) => each.key === key)
  const keys = split.keys.filter(({ key }) => wasDecided(key)).map((keyHistory) => withoutUnseen(keyHistory, model))
  const steps = EXTRA_STEPS + (isWhole ? 2 * history.length : 0)
  const { outcomes } = checkKeys(model, keys, { steps, bytes: MOST_BYTES })
  const found = (type: string) => outcomes.filter(({ outcome }) => outcome.type === type).length
  // Show no order if this search's counts of operations or violations contradict the stored check: the model or history differs.
  const violated = Number(stats['violatedKeys'])
  const isSame =
    split.keys.reduce((sum, { operations }) => sum + operations.length, 0) === stats['operations'] &&
    violated <= split.keys.length - found('linearizable')
  if (found('violation') > violated || (isWhole && !isSame)) return []
  return outcomes.flatMap(({ keyHistory: { key, operations }, outcome }): readonly KeyOrder[] => {
    if (outcome.type === 'undecided') return []
    const ordered = (outcome.type === 'violation' ? outcome.deepest : outcome.order).flatMap((i) => operations[i] ?? [])
    const states = () => unlessThrown(() => statesAfter(model, ordered), [])
    const order = { key, invocations: ordered.map(({ call }) => call), states }
    if (outcome.type === 'linearizable') return [order]
    const failed = operations[outcome.failed] as KeyOperation
    const state = reaches(model, operations, new Set(ordered), failed) ? outcome.deepestState : ''
    return [{ ...order, failed: { invocation: failed.call, state } }]
  })
}

/** Returns true if `ordered` has every operation of the same model partition that returned before `failed` did. */
function reaches(
  { model }: HistoryModel,
  operations: readonly KeyOperation[],
  ordered: ReadonlySet<KeyOperation>,
  failed: KeyOperation,
): boolean {
  const part = model.split?.(failed.input)
  return operations
    .filter((each) => each.return !== undefined && each.return < (failed.return ?? 0))
    .every((each) => ordered.has(each) || model.split?.(each.input) !== part)
}

/** Returns the op types (`f`) that the model cannot interpret. The stored check result does not list those that it skipped. */
function unread(history: History, model: HistoryModel): ReadonlySet<string> {
  const { functions, f, value, process } = history.columns
  const names = new Set<string>()
  for (const { invocation: i } of history.operations()) {
    const name = functions[f[i] as number] as string
    if (model.translate(name, value[i] ?? null, undefined, process[i] as number).type === 'problem') names.add(name)
  }
  return names
}

function statesAfter({ model }: HistoryModel, ordered: readonly KeyOperation[]): readonly string[] {
  const parts = new Map<string | number | undefined, unknown>()
  const texts: string[] = []
  let room = MOST_DESCRIBED
  for (const { input, output } of ordered) {
    const part = model.split?.(input)
    const state = model.step(parts.has(part) ? parts.get(part) : model.init, input, output)
    if (state === ILLEGAL || room <= 0) break
    parts.set(part, state)
    const text = model.describeState?.(state) ?? String(state)
    room -= text.length
    texts.push(text.slice(0, STATE_LENGTH))
  }
  return texts
}
