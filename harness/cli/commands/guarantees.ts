/**
 * `ordeal guarantees` runs directed scenarios. It prints whether each one reached its situation and whether the
 * guarantee held, with the facts that show it.
 */

import { join } from 'node:path'
import { diagnosisOfForms, type RaftDiagnosis } from '../../../reports/diagnosis/raft-diagnosis.ts'
import { comparedWith, type FormAttempts, formOf, foundIn, type Tries } from '../../../reports/form-attempts.ts'
import { formName, type LeftOutForm, resultOf } from '../../../reports/guarantee-cases.ts'
import { formProgress, formsCount } from '../../../reports/text/form-progress.ts'
import { formsTable, formText } from '../../../reports/text/guarantees.ts'
import {
  GUARANTEES_FILE,
  removeGuaranteesJunit,
  writeGuaranteesJunit,
  writeGuaranteesPage,
} from '../../../reports/write.ts'
import { entryPoint } from '../../core/entry-points.ts'
import { invariant } from '../../core/errors.ts'
import { isNamedExpectation } from '../../core/known-option.ts'
import { readOption } from '../../core/option-rows.ts'
import type { ScriptRecord } from '../../core/results/script-record.ts'
import type { Expectation } from '../../core/scenario.ts'
import { displayPath } from '../../execute/display-path.ts'
import { executeAttempt, type RealAttempt } from '../../execute/guarantees/container-attempts.ts'
import { withProject } from '../../execute/guarantees/own-project.ts'
import { checkAccept, type PreparedAttempt, type ScriptOptions } from '../../execute/guarantees/prepare-attempts.ts'
import { prepareOnSystems } from '../../execute/guarantees/prepare-on-systems.ts'
import { type FormResult, hasOwnCluster } from '../../execute/guarantees/real-forms.ts'
import { type FormsOptions, repeatTry, reportedForm, runForms } from '../../execute/guarantees/run-forms.ts'
import { storedHistory } from '../../execute/guarantees/stored-attempt.ts'
import type { Observer } from '../../execute/observer.ts'
import { indexRuns, warnOfUnwritten } from '../../execute/write-reports.ts'
import { loadNamedScripts, loadNamedSystems } from '../../plugins/plugins-of-options.ts'
import { SpareSite } from '../../runtime/docker/spare-site.ts'
import { allOnAvailableVersion } from '../../scenario/choose-version.ts'
import { randomSeed } from '../../scenario/random-seed.ts'
import { EXIT, exitCodeOf } from '../exit-codes.ts'
import { inJobs } from '../jobs.ts'
import { interruptible, openTerminal, removingAndKeptIn, type Terminal } from '../terminal/interruptible.ts'
import { openPage } from '../terminal/open-page.ts'
import { coloursOn, MESSAGES, print, printColoured, printError, printMessage } from '../terminal/output.ts'
import { withSystemArguments } from './bare-names.ts'

export type GuaranteesOptions = ScriptOptions & { readonly out: string; readonly jobs?: string }

/** Runs each form (variant) of the named directed scenarios `repeat` times. Resolves with the exit code. */
export async function guarantees(words: readonly string[], given: GuaranteesOptions): Promise<number> {
  const startedAt = new Date().toISOString()
  const leftOut: LeftOutForm[] = []
  let prepared = await prepareForms(words, given, (note, form) => {
    printMessage(note)
    if (form !== undefined) leftOut.push(form)
  })
  const { out, stopOnViolation } = given
  const repeat = readOption(given, 'repeat') ?? 1
  const jobs = jobsOf(words, given, prepared)
  const expected = readOption(given, 'expect') ?? (given.known && { verdict: 'valid' as const })
  // If this command ends in an error, a build server must not find the result of an earlier one.
  removeGuaranteesJunit(out)
  const forms: FormResult[] = []
  // With several jobs, real forms end in any order. The simulated ones always come first.
  const placeOf = ({ attempts }: FormResult) =>
    prepared.findIndex(({ spec }) => spec === attempts.plan && spec.seed === undefined)
  const results = () => ({ prepared, forms, leftOut, startedAt })
  const onSignal = () => {
    publish(withUnfinished(results(), 'the command was interrupted'), given)
    return removingAndKeptIn(out)
  }
  const terminal = openTerminal(onSignal, { isKillable: false })
  try {
    prepared = await allOnAvailableVersion(prepared, terminal)
    const onLeftOut = (form: LeftOutForm) => leftOut.push(form)
    const showEnd = progressOf(prepared.length, terminal)
    const onUntested = (form: FormAttempts) => showEnd(form, true)
    const options = {
      ...jobs,
      repeat,
      out,
      stopOnViolation,
      onLeftOut,
      onUntested,
      findsHidden: isNamedExpectation(expected),
    }
    for await (const form of runForms(prepared, options, terminal)) {
      forms.push(form)
      forms.sort((a, b) => placeOf(a) - placeOf(b))
      showEnd(form.attempts)
      if (given.json !== true && prepared.length === 1)
        printColoured(formText(form.attempts, coloursOn(process.stdout)))
    }
  } catch (error) {
    if (forms.length === 0 || terminal.signal.aborted) throw error
    terminal.status.clear()
    const found = publish(withUnfinished(results(), 'the command was interrupted by an error'), given)
    if (found !== EXIT.invalid || given.expect?.startsWith('invalid')) throw error
    printError(error)
    return found
  } finally {
    await terminal.close()
  }
  const exitCode = publish(results(), given, expected)
  if (given.open && prepared.length > 1) openPage(join(out, GUARANTEES_FILE))
  else if (given.open) openAttempt(forms[0]?.attempts)
  return exitCode
}

/** Returns a function that counts each form that has ended, and says how it did. */
function progressOf(all: number, terminal: Terminal): (form: FormAttempts, isUntested?: boolean) => void {
  let done = 0
  return (form, isUntested) => {
    done += 1
    terminal.status.clear()
    // A simulated scenario needs no progress line, because it ends at once and the result table follows.
    if (all > 1 && form.plan.seed === undefined) printMessage(formProgress(form, done, all, isUntested))
  }
}

function openAttempt(form: FormAttempts | undefined): void {
  const folder = form?.shown?.folder
  if (folder === undefined) printMessage('warning: there is no page to open, because no attempt was kept')
  else openPage(join(folder, 'report.html'))
}

async function prepareForms(
  words: readonly string[],
  given: GuaranteesOptions,
  onLeftOut: (note: string, form?: LeftOutForm) => void,
) {
  const [args, typed] = withSystemArguments(words, given)
  const { systems, options: ofAll } = await loadNamedSystems(typed)
  const { names, options } = await loadNamedScripts(args, ofAll)
  const onCluster = await withProject({ ...options, ...(systems[0] !== undefined && { system: systems[0] }) })
  return checkAccept(prepareOnSystems(names, systems, onCluster, randomSeed(), onLeftOut))
}

type AttemptTask = Pick<RealAttempt, 'spec' | 'versionWarnings' | 'images' | 'yieldsIfShared' | 'triesBefore'> & {
  readonly label: string
}

/** Returns how to run attempts in other processes, unless it is already clear that one will run at a time. */
function jobsOf(
  words: readonly string[],
  given: GuaranteesOptions,
  toRun: readonly PreparedAttempt[],
): Pick<FormsOptions, 'jobs' | 'attemptInJob'> {
  const jobs = readOption(given, 'jobs')
  const attempts = toRun.filter(hasOwnCluster).length * (readOption(given, 'repeat') ?? 1)
  if ((jobs ?? attempts) <= 1) return { jobs }
  const run = inJobs<AttemptTask, Tries>(entryPoint('harness/cli/commands/guarantees').href, words, given)
  return {
    jobs,
    attemptInJob: (
      { spec, versionWarnings = [], images, yieldsIfShared = false, triesBefore = 0 },
      label,
      _,
      observer,
    ) => run({ spec, versionWarnings, images, yieldsIfShared, triesBefore, label }, observer),
  }
}

/** @public A child process of `--jobs` calls this. */
export async function prepareJob(words: readonly string[], given: GuaranteesOptions) {
  const prepared = await prepareForms(words, given, () => {})
  const spare = new SpareSite()
  return ({ spec, label, ...rest }: AttemptTask, observer: Observer) => {
    const form = prepared.find((each) => each.spec.system === spec.system && formName(each.spec) === formName(spec))
    invariant(form?.system.runtime === 'containers', 'a job prepares the same forms as its parent')
    return executeAttempt({ ...form, ...rest, system: form.system, spec, spare }, label, given.out, observer)
  }
}

type Results = {
  readonly prepared: readonly PreparedAttempt[]
  readonly forms: readonly FormResult[]
  readonly leftOut: readonly LeftOutForm[]
  readonly startedAt: string
}

function withUnfinished({ prepared, forms, leftOut, startedAt }: Results, why: string): Results {
  const reason = `did not finish, because ${why}`
  const unfinished = prepared
    .filter(({ spec }) => !forms.some(({ attempts }) => attempts.plan === spec))
    .map(({ spec }): LeftOutForm => ({ system: spec.system, name: formName(spec), reason, isInterrupted: true }))
    .filter(({ system, name }) => !leftOut.some((each) => each.system === system && each.name === name))
  return { prepared, forms, leftOut: [...leftOut, ...unfinished], startedAt }
}

/** Writes and prints the result, and returns the exit code. */
function publish(
  { prepared, forms, leftOut, startedAt }: Results,
  options: GuaranteesOptions,
  expected?: Expectation,
): number {
  const colour = coloursOn(process.stdout)
  indexRuns(options.out, MESSAGES)
  const all = forms.map(({ attempts }) => attempts)
  const compared = expected && comparedWith(expected, all)
  warnOfUnwritten(options.out, writeGuaranteesJunit(options.out, all, compared, leftOut), MESSAGES)
  if (prepared.length > 1) {
    const reported = prepared.flatMap((each) => reportedForm(each, all))
    const failed = writeGuaranteesPage(options.out, { forms: reported, leftOut, startedAt, historyOf: storedHistory })
    warnOfUnwritten(options.out, failed, MESSAGES)
    if (options.json !== true) {
      printColoured(formsTable(reported, colour, leftOut))
      print(`\n${formsCount(all, prepared.length)}\n`)
      if (failed.length === 0) print(`report: ${displayPath(join(options.out, GUARANTEES_FILE))}\n`)
    }
  }
  if (options.json === true)
    print(
      `${JSON.stringify(forms.flatMap(({ attempts, json }) => withDiagnosis(json, diagnosisOfForms(all, attempts.plan.system))))}\n`,
    )
  if (compared !== undefined) printMessage(compared.sentence)
  return exitCodeOf({ verdict: foundIn(all).verdict, ...(compared && { expectationMet: compared.isMet }) })
}

/** `--json` prints a list, so each record or count in it carries the diagnosis of its system. */
function withDiagnosis(json: unknown, diagnosis: RaftDiagnosis | undefined): unknown {
  return Array.isArray(json) ? json.map((each) => withDiagnosis(each, diagnosis)) : { ...(json as object), diagnosis }
}

/** Implements `ordeal run FOLDER` for a stored scripted scenario. After retries, `--json` prints only the run that gave the verdict. */
export async function repeatAttempt(
  prepared: PreparedAttempt,
  out: string,
  isJson: boolean,
  opens = false,
): Promise<{ readonly exitCode: number; readonly record: ScriptRecord | undefined }> {
  const tries = await interruptible(
    (terminal) => repeatTry(prepared, out, terminal),
    () => removingAndKeptIn(out),
  )
  indexRuns(out, MESSAGES)
  const form = formOf(prepared.spec, [tries])
  if (isJson) print(`${JSON.stringify(form.shown?.record)}\n`)
  else printColoured(formText(form, coloursOn(process.stdout)))
  if (opens) openAttempt(form)
  const exitCode = form.results[0]?.isKnown ? EXIT.valid : EXIT[resultOf(form).verdict]
  return { exitCode, record: form.shown?.record }
}
