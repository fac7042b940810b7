/** Says what each seed of an exploration stands for, and how its findings are judged. It needs no engine. */
import { isFindingName } from '../../core/doubts/doubt.ts'
import type { DrawnTest, ExplorationScope } from '../../core/results/exploration.ts'
import type { PreparedAttempt } from '../../execute/guarantees/prepare-attempts.ts'
import { demandsOf } from '../../plugins/demands.ts'
import { type Drawn, drawTest } from '../../scenario/exploration/draw-test.ts'
import { scopeOf } from '../../scenario/exploration/scope.ts'
import { loadSearchSpace, type SearchSpace } from '../../scenario/exploration/search-space.ts'
import { turnOf } from '../../scenario/exploration/turns.ts'
import { asTypedCell } from '../cell-options.ts'
import type { Cell } from '../cells.ts'
import { formsOf, testOfForm } from './form-draws.ts'
import type { Judging } from './judged-draw.ts'

export type Draw = Drawn | { readonly test: DrawnTest; readonly form: PreparedAttempt }

export type DrawnSearch = Judging & { readonly space: SearchSpace; drawOf(seed: number): Draw }

/** Rejects with UsageError or PluginError. */
export async function searchOf({ explore: _, failOnUnspecified, ...options }: Cell['options']): Promise<DrawnSearch> {
  const space = await loadSearchSpace(asTypedCell(options))
  const forms = await formsOf(space)
  const drawable = scopeOf(space)
  const scope: ExplorationScope = {
    ...drawable,
    untested: [...drawable.untested, ...forms.untested],
    ...(failOnUnspecified && { failsOnUnspecified: true }),
    ...(demandsOf(space.starts[0].run.scenario).length > 0 && { needsTrust: true }),
  }
  // A draw that ended at a known anomaly would hide the others.
  const stops = Object.keys(options.known ?? {}).every(isFindingName)
  // The guide asks several questions about each seed.
  let latest: { readonly seed: number; readonly draw: Draw } | undefined
  const drawOf = (seed: number): Draw => {
    if (latest?.seed === seed) return latest.draw
    const turn = turnOf(seed, forms)
    const draw = 'form' in turn ? { ...turn, test: testOfForm(turn.form) } : drawTest(space, seed, turn, stops)
    latest = { seed, draw }
    return draw
  }
  return { scope, known: options.known, space, drawOf }
}
