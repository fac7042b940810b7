/**
 * Asks only whether an acknowledged write was lost. Reads may lag, or show a write that is later undone, as MongoDB's do by default. So only the
 * final reads count here, and one node that still has the write is enough. The checker `written-values` judges what all reads show.
 */

import type { Checker, SampleOperation } from '../../harness/contracts/checker.ts'
import { because, type Doubt } from '../../harness/core/doubts/doubt.ts'
import type { History } from '../../harness/core/history/history.ts'
import type { Json } from '../../harness/core/json.ts'
import { isProbe } from '../../harness/core/probes.ts'
import { type Anomaly, concluded, undecided } from '../../harness/core/verdict.ts'
import { conclusiveReadsFrom, LOSS_UNDECIDED, STATE_A_BOUND, whyStillAwaited } from '../proof-of-loss.ts'
import { finalPhaseStart } from '../stats.ts'
import { lostElement } from './anomalies/lost-element.ts'
import { lostValue } from './anomalies/lost-value.ts'
import { describerOf } from './anomalies/sentences.ts'
import { anomalyOf } from './explain.ts'
import { type HistoryModel, isOfRegister, type KeyHistory, type Translation } from './history-model.ts'
import { modelNamed } from './models/index.ts'
import { recheckDurability } from './recheck-durability.ts'
import { splitHistory } from './split-history.ts'

const NAME = 'durable-writes'
export const PLAIN_MODELS: readonly string[] = ['cas-register', 'set', 'list-append']
const REPORTED_MAX = 3

const add = (value: number): SampleOperation => ({ f: 'add', value })
const read = (...returns: number[]): SampleOperation => ({ f: 'read', returns })

export const durableWrites: Checker = {
  name: NAME,
  summary: 'a final read shows each acknowledged write or a newer one, whatever earlier reads showed',
  anomalies: {
    'lost-write': {
      meaning: 'no final read shows an acknowledged write or a newer one',
      samples: [
        { facts: { model: 'set' }, invalid: [add(1), 'final', read()], valid: [add(1), read(), 'final', read(1)] },
      ],
    },
  },
  applies: ({ model = '' }) =>
    PLAIN_MODELS.includes(model) || 'the workload has no registers, sets or lists of plain values',
  twin: recheckDurability,
  check(history, run) {
    const { model = '', isNotRecovered } = run
    const historyModel = plainModelNamed(model)
    const split = splitHistory(history, historyModel, new Set())
    if (split.type === 'problem')
      return undecided(NAME, because('unreadable-history', `the model ${model} cannot read ${split.problem}`))
    // Nobody reads the keys that only probes wrote.
    const isOfProbe = (call: number) => isProbe(history.columns.process[call] as number)
    const written = split.keys.filter(({ operations }) =>
      operations.some(({ input, call, return: end }) => input.f !== 'read' && end !== undefined && !isOfProbe(call)),
    )
    if (written.length === 0) return undecided(NAME, because('no-success', 'no write was acknowledged'))
    const lost = written.flatMap((keyHistory) => lossOf(history, historyModel, keyHistory) ?? [])
    if (lost[0] !== undefined && isNotRecovered)
      return undecided(
        NAME,
        because(
          'no-final-read',
          `a write is missing, but a node that did not recover may still have it (${lost[0].sentence})`,
        ),
      )
    if (lost.length > 0 && conclusiveReadsFrom(history, run) === Infinity) return undecided(NAME, LOSS_UNDECIDED)
    const awaited = lost.length > 0 ? whyStillAwaited(history, lastReadIn(written), run) : undefined
    const proved =
      awaited === undefined
        ? lost
        : written.flatMap((each) => lossOf(history, historyModel, onlyShown(historyModel, each)) ?? [])
    if (lost[0] !== undefined && proved.length === 0) {
      const sentence = `an acknowledged write to ${lost[0].key ?? 'the object'} never showed, and may be lost or only late: ${awaited}`
      return undecided(NAME, { ...because('delivery-pending', sentence, STATE_A_BOUND), mayBe: 'lost-write' })
    }
    const stats = { keys: written.length, keysWithLoss: proved.length }
    const totals = { lost: proved.length, isLowerBound: proved.length > 0 }
    const common = { checker: NAME, anomalies: proved.slice(0, REPORTED_MAX), stats, totals }
    if (proved.length > 0) return { ...common, verdict: 'invalid' }
    const final = finalPhaseStart(history) ?? Infinity
    const reason = written.map((keyHistory) => doubtOf(historyModel, keyHistory, final)).find(Boolean)
    return { ...common, ...concluded([], reason) }
  },
}

export function plainModelNamed(name: string): HistoryModel {
  return { ...modelNamed(name), ...(name === 'list-append' && { translate: asPlainList }) }
}

/** Passes list operations on unchanged. The list model would wrap them in transactions, where `lostElement` finds no elements. */
function asPlainList(f: string, invoked: Json, completed: Json | undefined): Translation {
  const input = { f, value: invoked }
  return { type: 'operation', input, ...(completed !== undefined && { output: completed ?? [] }) }
}

function lossOf(history: History, historyModel: HistoryModel, keyHistory: KeyHistory): Anomaly | undefined {
  if (!isOfRegister(historyModel)) return lostElement(history, keyHistory)
  const found = lostValue(history, { describe: describerOf(history), historyModel, keyHistory })
  return found && anomalyOf(history, keyHistory, found)
}

function lastReadIn(keys: readonly KeyHistory[]): number {
  const lastOf = ({ operations }: KeyHistory) => operations.findLast(({ input }) => input.f === 'read')?.call ?? 0
  return keys.reduce((last, each) => Math.max(last, lastOf(each)), 0)
}

/** Turns each write that no read has shown into one of unknown outcome, since it may only be late. A write that was shown and then vanished is lost. */
function onlyShown(historyModel: HistoryModel, keyHistory: KeyHistory): KeyHistory {
  const shown = new Set(keyHistory.operations.flatMap(({ input, output }) => (input.f === 'read' ? output : [])))
  const operations = keyHistory.operations.map((operation) => {
    const { input, output, call } = operation
    const changes = isOfRegister(historyModel) ? historyModel.effect(input, output).writes : input.f !== 'read' && input
    return changes && !shown.has(changes.value) ? { input, call } : operation
  })
  return { ...keyHistory, operations }
}

function doubtOf(historyModel: HistoryModel, { key, operations }: KeyHistory, final: number): Doubt | undefined {
  const name = key ?? 'the object'
  const reads = operations.filter(({ input, call, return: end }) => input.f === 'read' && call > final && end)
  if (reads.length === 0) return because('no-final-read', `no final read of ${name} succeeded`)
  if (!isOfRegister(historyModel)) return undefined
  const values: unknown[] = operations.map(({ input, output }) => historyModel.effect(input, output).writes?.value)
  const odd = reads.find(({ output }) => output !== null && !values.includes(output))
  return (
    odd && because('unreadable-history', `a final read of ${name} got ${odd.output}, which no write can have stored`)
  )
}
