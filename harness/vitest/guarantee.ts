/**
 * Declares a directed scenario as a vitest test. It passes if every form (variant) of the scenario forces the intended
 * situation and the guarantee holds there, or else if the result is the one that `expect` names.
 */

import { diagnosisParagraphs } from '../../reports/diagnosis/raft-diagnosis.ts'
import { comparedWith, type FormAttempts, foundIn } from '../../reports/form-attempts.ts'
import { FRESHNESS_UNTESTED } from '../../reports/guarantee-limits.ts'
import { formText } from '../../reports/text/guarantees.ts'
import { isNamedExpectation } from '../core/known-option.ts'
import { refuseUnknownKeys } from '../core/option-rows.ts'
import { expectationOf } from '../core/option-values.ts'
import { withProject } from '../execute/guarantees/own-project.ts'
import { checkAccept, prepareAttempts } from '../execute/guarantees/prepare-attempts.ts'
import { runForms } from '../execute/guarantees/run-forms.ts'
import type { Observer } from '../execute/observer.ts'
import { warnOfCrashes } from '../execute/warn-of-crashes.ts'
import { loadNamedScripts } from '../plugins/plugins-of-options.ts'
import { getImages } from '../runtime/start.ts'
import { allOnAvailableVersion, onAvailableVersion } from '../scenario/choose-version.ts'
import { asTyped, callOptions } from '../suite/cell-options.ts'
import type { GuaranteeDefinition } from '../suite/option-types.generated.ts'
import { declareAtCaller, refuseBody } from './declare.ts'
import { failure, NO_TIMEOUT, observerOfTest, runInTest, SEED, skipWithoutEngine, timeoutOf } from './test-run.ts'

/** The options of `ordeal guarantees` by their long names. The defaults are the same, except that the seed is 1. */
export type GuaranteeTest = GuaranteeDefinition

/**
 * Declares the test, which is skipped without a container engine as in `scenario`. Throws UsageError UNKNOWN_OPTION. A
 * wrong value makes the test fail with UsageError.
 */
export function guarantee(name: string, options: GuaranteeTest, ...further: never[]): void {
  declareAtCaller(guarantee, (test) => {
    refuseBody('guarantee()', options, further)
    refuseUnknownKeys('guarantee()', options, 'guarantee()')
    const { scenario, stopOnViolation, repeat = 1, seed, expect, out = 'runs', ...others } = options
    test(name, { timeout: NO_TIMEOUT }, async ({ skip, signal, onTestFinished }) => {
      const expected = expectationOf(expect ?? 'valid')
      const typed = { ...asTyped(callOptions(others)), ...(seed !== undefined && { seed: String(seed) }) }
      const { names, options: named } = await loadNamedScripts([scenario], typed)
      const all = await withProject(named)
      const prepared = checkAccept(prepareAttempts(names, all, SEED, observerOfTest(signal).onMessage))
      for (const { system } of prepared) await skipWithoutEngine(system, skip)
      const run = async (observer: Observer): Promise<readonly FormAttempts[]> => {
        const forms: FormAttempts[] = []
        const available = await allOnAvailableVersion(prepared, observer)
        for await (const { attempts } of runForms(
          available,
          { repeat, out, stopOnViolation, findsHidden: isNamedExpectation(expected) },
          { ...observer, testName: name },
        ))
          forms.push(attempts)
        return forms
      }
      const forms = await runInTest(
        { signal, onTestFinished },
        {
          timeoutMs: repeat * prepared.length * timeoutOf({ ...callOptions(others), scenario }),
          // All configurations of a scenario use the same images, so those of the first are enough.
          getImages: async (observer) =>
            prepared[0] &&
            getImages(prepared[0].system, (await onAvailableVersion(prepared[0], observer)).spec, observer),
          run,
        },
      )
      const { isMet, sentence } = comparedWith(expected, forms)
      if (prepared[0]?.spec.weakReads) observerOfTest(signal).onMessage?.(FRESHNESS_UNTESTED)
      for (const each of forms.flatMap(({ crashed = [] }) => crashed)) warnOfCrashes(each, observerOfTest(signal))
      if (isMet) return
      const failed = forms
        .filter((form) => foundIn([form]).verdict !== 'valid')
        .map((form) => formText(form, false, true, []))
      throw failure([...(expect === undefined ? [] : [sentence]), ...failed, ...diagnosisParagraphs(forms)].join('\n'))
    })
  })
}
