/** The command line, suites, vitest and bisect all run directed scenarios through this file. */
import { countsOf, type FormAttempts, foundIn, type Tries } from '../../../reports/form-attempts.ts'
import { formName, type LeftOutForm, type ReportedForm } from '../../../reports/guarantee-cases.ts'
import { whyUntested } from '../../../reports/guarantee-limits.ts'
import { listed } from '../../core/listed.ts'
import { accepts, EXITED, hasServerFinding, isMissExcused, STALLED } from '../../core/results/script-record.ts'
import { isFromOutside } from '../../run/attempt/attempt-clients.ts'
import type { Observer } from '../observer.ts'
import { executeAttempt } from './container-attempts.ts'
import type { PreparedAttempt } from './prepare-attempts.ts'
import { type FormResult, RealForms, type RealOptions } from './real-forms.ts'
import { simulateAndKeep } from './simulated-attempt.ts'
import { type SimulatedForm, simulatedForms } from './simulated-attempts.ts'

/** One stall may come from a rare race, which the next form need not meet. */
const OPENING_STALLS_MAX = 2

export type FormsOptions = RealOptions & {
  /** Called for each configuration of a scenario that is skipped because of an earlier result, or is optional and proved nothing. */
  readonly onLeftOut?: (form: LeftOutForm) => void
  /** Gets the attempts of an optional form that proved nothing. They are not yielded, so that they decide no verdict. */
  readonly onUntested?: (attempts: FormAttempts) => void
}

/**
 * Runs each form (variant of a scenario) `repeat` times, stores the attempts below `out`, and yields each form's
 * results, the simulated ones first. Rejects as `executeRun` does.
 */
export async function* runForms(
  forms: readonly PreparedAttempt[],
  options: FormsOptions,
  outer: Observer,
): AsyncGenerator<FormResult> {
  const tested = new Set<string>()
  const toCome = new Set(forms.map(({ spec }) => spec))
  for await (const form of runEach(forms, options, outer)) {
    const { plan } = form.attempts
    toCome.delete(plan)
    // If no other form can give the system a result, the miss counts. Otherwise a command that tested nothing could pass.
    const isLastChance =
      !tested.has(plan.system) &&
      (form.attempts.shown?.record.isHopeless || ![...toCome].some(({ system }) => system === plan.system))
    if (
      isMissExcused({ ...form.attempts.shown?.record, plan }) &&
      foundIn([form.attempts]).verdict === 'unknown' &&
      !hasServerFinding(form.attempts.shown?.record ?? {}) &&
      !isLastChance
    ) {
      const [name, reason] = [formName(plan), whyUntested(form.attempts)]
      options.onLeftOut?.({ system: plan.system, name, reason })
      options.onUntested?.(form.attempts)
      if (options.onLeftOut === undefined) outer.onMessage?.(`${name} ${reason}`)
      continue
    }
    tested.add(plan.system)
    yield form
  }
}

async function* runEach(
  forms: readonly PreparedAttempt[],
  options: FormsOptions,
  outer: Observer,
): AsyncGenerator<FormResult> {
  const observer = withoutRepeatedMessages(outer)
  const waiting = new Set(forms)
  const earlier: FormAttempts[] = []
  const simulated = () => [...waiting].filter(({ system }) => system.runtime === 'sim')
  while (simulated().length > 0)
    for await (const form of simulatedForms(simulated(), options, observer)) {
      const later = waiting.size - 1
      yield { attempts: form, json: [jsonOf(form)] }
      strikeOff(waiting, form, earlier, options)
      // The worker threads run queued scenarios ahead of time, so they must be restarted if the caller has cancelled some.
      if (waiting.size < later) break
    }
  for await (const form of new RealForms(waiting, options, observer).run()) {
    yield form
    strikeOff(waiting, form.attempts, earlier, options)
  }
}

/** Moves the form that has ended from `waiting` to `earlier`, and drops the forms that its result cancels. */
function strikeOff(
  waiting: Set<PreparedAttempt>,
  ended: FormAttempts,
  earlier: FormAttempts[],
  options: FormsOptions,
): void {
  earlier.push(ended)
  for (const each of waiting) if (each.spec === ended.plan) waiting.delete(each)
  for (const each of waiting) {
    const reason = whyNotAfter(ended, earlier, each, options)
    if (reason === undefined) continue
    waiting.delete(each)
    options.onLeftOut?.({ system: each.spec.system, name: formName(each.spec), reason })
  }
}

/** Returns the results of this configuration of a scenario, if it ran, with its description for the guarantees report. */
export function reportedForm(
  { spec, scenario }: PreparedAttempt,
  all: readonly FormAttempts[],
): readonly ReportedForm[] {
  const summary = scenario.forms.find(({ name }) => name === spec.form)?.summary ?? scenario.summary
  return all.filter((form) => form.plan === spec).map((form) => ({ ...form, summary, guarantee: scenario.guarantee }))
}

function whyNotAfter(
  ended: FormAttempts,
  earlier: readonly FormAttempts[],
  next: PreparedAttempt,
  options: FormsOptions,
): string | undefined {
  if (options.stopOnViolation === true && foundIn([ended]).verdict === 'invalid')
    return `did not run, because testing stopped at the violation in ${formName(ended.plan)}`
  if (!isFromOutside(next) || next.spec.system !== ended.plan.system) return undefined
  const ofSystem = earlier.filter(({ plan }) => plan.system === ended.plan.system)
  if (ended.shown?.record.isHopeless === true && ofSystem.every(({ results }) => countsOf(results).reached === 0))
    return `needs a leader that it can steer, and ${formName(ended.plan)} found none`
  // A simulated stall costs next to no time, so those forms all run.
  if (next.system.runtime === 'sim' || accepts(next.spec, STALLED)) return undefined
  const stalled = ofSystem.filter(hasStalledInOpening)
  const isProved = ofSystem.some(({ shown }) => shown?.record.stall?.status === 'found')
  if (stalled.length < OPENING_STALLS_MAX || !isProved) return undefined
  const accepted = accepts(next.spec, EXITED) ? `${STALLED},${EXITED}` : STALLED
  const names = listed(stalled.map(({ plan }) => formName(plan)))
  return `needs the stall fixed first, which ended ${names} before their own situation. To run it anyway, give --accept ${accepted}`
}

/** All forms from outside begin alike, so the others would stall there too. */
function hasStalledInOpening({ shown }: FormAttempts): boolean {
  const { stall, story } = shown?.record ?? {}
  return stall !== undefined && stall.status !== 'doubted' && story?.moments.length === 0
}

/**
 * Prints each message once, since every retry of a scenario starts an identical cluster and would repeat its warnings. Only the
 * first line counts, because the details below it may differ.
 */
function withoutRepeatedMessages(observer: Observer): Observer {
  const said = new Set<string>()
  const onMessage = (message: string) => {
    const [firstLine = ''] = message.split('\n', 1)
    if (!said.has(firstLine)) observer.onMessage?.(message)
    said.add(firstLine)
  }
  return { ...observer, ...(observer.onMessage && { onMessage }) }
}

/** Repeats a stored scenario run. The simulator replays it exactly once, whereas a real cluster gets the usual retries. */
export async function repeatTry(prepared: PreparedAttempt, out: string, observer: Observer): Promise<Tries> {
  const { system, spec } = prepared
  if (system.runtime === 'sim') return [simulateAndKeep(prepared, out, observer)]
  return executeAttempt({ ...prepared, system }, `${spec.scenario}:${spec.form}`, out, observer)
}

/**
 * Builds the `--json` output for simulated attempts. It has only counts and folders, because thousands of full records
 * would take gigabytes.
 */
function jsonOf({ plan, results, kept }: SimulatedForm) {
  const violations = [...new Set(results.flatMap((result) => result.violations ?? []))]
  const damages = [...new Set(results.flatMap(({ damage }) => damage ?? []))]
  return {
    plan,
    ...countsOf(results),
    ...(violations.length > 0 && { violations }),
    ...(damages.length > 0 && { damages }),
    kept: kept.flatMap((tries) => tries.map(({ folder }) => folder)),
  }
}
