/** A directed scenario as a test of vitest: passes when every form of it is reached and holds. */

import { formText } from '../../reports/text/guarantees.ts'
import { refuseUnknown } from '../core/nearest.ts'
import { planScripts } from '../execute/directed/plan-attempts.ts'
import { runForms } from '../execute/directed/run-forms.ts'
import { loadNamedScripts } from '../plugins/plugins-of-options.ts'
import { settingWords } from '../suite/cell-options.ts'
import { declareAtCaller } from './declare.ts'
import { failure, observerOfTest, removedInTheEnd, SEED, skipWithoutEngine, timeoutOf } from './test-run.ts'

/** Options of `ordeal guarantees` by their long names, with the same defaults; but the seed is 1 unless one is given. */
export type GuaranteeTest = {
  /** NAME, NAME:FORM, or the file of one's own. */
  readonly scenario: string
  readonly system?: string
  /** Files or packages that hold what other options name. */
  readonly plugin?: readonly string[]
  readonly version?: string
  readonly image?: string
  /** `{ 'pre-vote': 'off' }` for `--set pre-vote=off`. */
  readonly settings?: { readonly [name: string]: string }
  /** Attempts of each form. */
  readonly repeat?: number
  /** Of a simulated system. */
  readonly seed?: number
  readonly out?: string
}

const OPTIONS: { readonly [name in keyof GuaranteeTest]-?: 1 } = {
  scenario: 1,
  system: 1,
  plugin: 1,
  version: 1,
  image: 1,
  settings: 1,
  repeat: 1,
  seed: 1,
  out: 1,
}

/** Declares the test. Skipped as `scenario` is. Throws UsageError UNKNOWN_OPTION; the test fails with UsageError for wrong values. */
export function guarantee(name: string, options: GuaranteeTest): void {
  declareAtCaller(guarantee, (test) => {
    refuseUnknown('guarantee()', options, OPTIONS)
    const { scenario, settings = {}, repeat = 1, seed, out = 'runs', ...others } = options
    test(name, { timeout: repeat * timeoutOf({ scenario }) }, async ({ skip, signal, onTestFinished }) => {
      const set = settingWords(settings)
      const typed = { ...others, set, ...(seed !== undefined && { seed: String(seed) }) }
      const { names, options: named } = await loadNamedScripts([scenario], typed)
      const planned = planScripts(names, named, SEED)
      for (const { system } of planned) await skipWithoutEngine(system, skip)
      const runAll = async (): Promise<readonly string[]> => {
        const failed: string[] = []
        for await (const { attempts } of runForms(planned, { repeat, out }, observerOfTest(signal)))
          if (attempts.results.some(({ verdict }) => verdict !== 'valid')) failed.push(formText(attempts, false))
        return failed
      }
      const failed = await removedInTheEnd(runAll(), onTestFinished)
      if (failed.length > 0) throw failure(failed.join('\n'))
    })
  })
}
