/** Finds when each request was lost or handled twice, so that a report can name the kill that caused it. */
import type { RunFacts } from '../../harness/contracts/checker.ts'
import { USUAL_EFFECT_RULES } from '../../harness/core/eventually.ts'
import type { History } from '../../harness/core/history/history.ts'
import { type DamagedInput, PROGRESS_NS } from '../../harness/core/results/crash-points.ts'
import type { Anomaly } from '../../harness/core/verdict.ts'
import { type EffectsHistory, effectsHistory } from './effects-history.ts'
import { anomalyOf } from './eventually.ts'
import { lostIn, whyUnsettled } from './missing.ts'
import { type Scan, scan } from './scan.ts'

/** A request that was lost or handled twice. `anomaly` builds its report, since the checker itself reports only the first few. */
type Damaged = DamagedInput & { anomaly(): Anomaly }

/** Returns the requests that were lost or handled twice although the delivery guarantee forbids it. One may be listed for both. */
export function damagedInputs(history: History, run: Partial<RunFacts>): readonly Damaged[] {
  const effects = effectsHistory(history, run.effects ?? USUAL_EFFECT_RULES)
  if (typeof effects === 'string') return []
  const scans = effects.views.map((view) => scan(effects, view))
  const mayBeLost = effects.rules.each === 'at-most-once'
  const isSettled = whyUnsettled(effects, scans, run) === undefined
  const found = new Map<string, Damaged>()
  for (const each of scans)
    for (const input of [...(isSettled && !mayBeLost ? lostTimes(effects, each) : []), ...repeatTimes(effects, each)]) {
      const key = `${input.kind} ${input.number}`
      if (input.toNs < (found.get(key)?.toNs ?? Infinity)) found.set(key, input)
    }
  return [...found.values()].sort((a, b) => a.number - b.number)
}

/** For each request handled twice, returns when that can have happened: from its sending to the first read that shows the duplicate. */
function repeatTimes(effects: EffectsHistory, { findings }: Scan): readonly Damaged[] {
  const { time } = effects.history.columns
  return findings.flatMap((finding) => {
    const { name, number, read } = finding
    const input = effects.inputs.get(number)
    if (name !== 'duplicate-effect' || input === undefined) return []
    const [fromNs, toNs] = [time[input.invocation] as number, time[read.completion] as number]
    return { kind: 'twice', number, fromNs, toNs, anomaly: () => anomalyOf(effects, finding) }
  })
}

/**
 * Bounds the time at which each request was lost, which the history does not show. It counts as in flight until a read
 * shows a request sent clearly later. If reads showed it at first, it was lost between the last such read and the next.
 */
function lostTimes(effects: EffectsHistory, each: Scan): readonly Damaged[] {
  const { view, firstShown } = each
  const at = (index: number | undefined) => effects.history.columns.time[index ?? -1] ?? Number.MAX_SAFE_INTEGER
  const sentNs = (number: number) => at(effects.inputs.get(number)?.invocation)
  const lost = lostIn(effects, each).toSorted((a, b) => sentNs(a.number) - sentNs(b.number))
  const vanished = new Set(lost.map(({ number }) => number).filter((number) => firstShown.has(number)))
  const lastShown = new Map<number, number>()
  for (const [i, { shown }] of view.reads.entries())
    for (const number of shown) if (vanished.has(number)) lastShown.set(number, i)
  const arrivals = [...firstShown.keys()].filter((number) => effects.inputs.has(number))
  let next = 0
  return lost.map((finding) => {
    const { number } = finding
    const damaged = { kind: 'lost', number, anomaly: () => anomalyOf(effects, finding) } as const
    const last = lastShown.get(number)
    if (last !== undefined)
      return { ...damaged, fromNs: at(view.reads[last]?.invocation), toNs: at(view.reads[last + 1]?.completion) }
    while (next < arrivals.length && sentNs(arrivals[next] as number) < sentNs(number) + PROGRESS_NS) next += 1
    return { ...damaged, fromNs: sentNs(number), toNs: at(firstShown.get(arrivals[next] ?? Number.NaN)?.completion) }
  })
}
