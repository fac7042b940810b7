/**
 * Declares a directed scenario as a vitest test. It passes if every form (variant) of the scenario forces the intended
 * situation and the guarantee holds there, or else if the result is the one that `expect` names.
 */

import { comparedWith, type FormAttempts, foundIn } from '../../reports/form-attempts.ts'
import { formText } from '../../reports/text/guarantees.ts'
import { CONFIG_OPTIONS, type ConfigOptions } from '../core/configuration.ts'
import { refuseUnknown } from '../core/nearest.ts'
import { expectationOf } from '../core/option-values.ts'
import { withProject } from '../execute/directed/own-project.ts'
import { prepareAttempts } from '../execute/directed/prepare-attempts.ts'
import { runForms } from '../execute/directed/run-forms.ts'
import type { Observer } from '../execute/observer.ts'
import { loadNamedScripts } from '../plugins/plugins-of-options.ts'
import { getImages } from '../runtime/start.ts'
import { asTyped, cellOptions } from '../suite/cell-options.ts'
import type { CellDefinition } from '../suite/definition.ts'
import { declareAtCaller } from './declare.ts'
import { failure, NO_TIMEOUT, observerOfTest, runInTest, SEED, skipWithoutEngine, timeoutOf } from './test-run.ts'

/** The options of `ordeal guarantees` by their long names. The defaults are the same, except that the seed is 1. */
export type GuaranteeTest = Pick<
  CellDefinition,
  | keyof ConfigOptions
  | 'compose'
  | 'env'
  | 'port'
  | 'others'
  | 'client'
  | 'before'
  | 'nodes'
  | 'nodeMemory'
  | 'nodeProcesses'
  | 'nodeLog'
  | 'by'
  | 'powerLoss'
  | 'stopOnViolation'
> & {
  /** The directed scenario to run: NAME, NAME:FORM, the path of the user's file, or 'all' for all guarantees. */
  readonly scenario: string
  readonly system?: string
  /** The files or packages that define the scenarios or systems that other options name. */
  readonly plugin?: readonly string[]
  readonly version?: string
  readonly image?: string
  /** The settings of the system. `{ 'pre-vote': 'off' }` stands for `--set pre-vote=off`. */
  readonly settings?: { readonly [name: string]: string }
  /** The number of times that each form (variant) of the scenario is run. */
  readonly repeat?: number
  /** The seed of the first attempt. Only a simulated system accepts a seed. */
  readonly seed?: number
  /** The expected worst verdict: 'valid', 'unknown', 'invalid', or 'invalid:NAME' with a check or an anomaly. */
  readonly expect?: string
  readonly out?: string
}

const OPTIONS: { readonly [name in keyof GuaranteeTest]-?: 1 } = {
  scenario: 1,
  system: 1,
  plugin: 1,
  version: 1,
  image: 1,
  settings: 1,
  ...CONFIG_OPTIONS,
  compose: 1,
  env: 1,
  port: 1,
  others: 1,
  client: 1,
  before: 1,
  nodes: 1,
  nodeMemory: 1,
  nodeProcesses: 1,
  nodeLog: 1,
  by: 1,
  powerLoss: 1,
  stopOnViolation: 1,
  repeat: 1,
  seed: 1,
  expect: 1,
  out: 1,
}

/**
 * Declares the test, which is skipped without a container engine as in `scenario`. Throws UsageError UNKNOWN_OPTION. A
 * wrong value makes the test fail with UsageError.
 */
export function guarantee(name: string, options: GuaranteeTest): void {
  declareAtCaller(guarantee, (test) => {
    refuseUnknown('guarantee()', options, OPTIONS)
    const { scenario, stopOnViolation, repeat = 1, seed, expect, out = 'runs', ...others } = options
    test(name, { timeout: NO_TIMEOUT }, async ({ skip, signal, onTestFinished }) => {
      const expected = expectationOf(expect ?? 'valid')
      const typed = { ...asTyped(cellOptions(others)), ...(seed !== undefined && { seed: String(seed) }) }
      const { names, options: named } = await loadNamedScripts([scenario], typed)
      const plans = prepareAttempts(names, await withProject(named), SEED, observerOfTest(signal).onMessage)
      for (const { system } of plans) await skipWithoutEngine(system, skip)
      const run = async (observer: Observer): Promise<readonly FormAttempts[]> => {
        const forms: FormAttempts[] = []
        for await (const { attempts } of runForms(plans, { repeat, out, stopOnViolation }, observer))
          forms.push(attempts)
        return forms
      }
      const forms = await runInTest(
        { signal, onTestFinished },
        {
          timeoutMs: repeat * plans.length * timeoutOf({ scenario }),
          // All configurations of a scenario use the same images, so those of the first are enough.
          getImages: async (observer) => plans[0] && getImages(plans[0].system, plans[0].plan, observer),
          run,
        },
      )
      const { isMet, sentence } = comparedWith(expected, forms)
      if (isMet) return
      const failed = forms.filter((form) => foundIn([form]).verdict !== 'valid').map((form) => formText(form, false))
      throw failure([...(expect === undefined ? [] : [sentence]), ...failed].join('\n'))
    })
  })
}
