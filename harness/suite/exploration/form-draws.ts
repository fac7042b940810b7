/** Runs the forms of `ordeal guarantees` as draws of an exploration. One may find in half a minute what hours of random faults miss. */
import { cpSync, rmSync } from 'node:fs'
import { basename, join, posix, resolve } from 'node:path'
import type { FormAttempts, KeptTry } from '../../../reports/form-attempts.ts'
import { asSentence, capitalized } from '../../../reports/format.ts'
import { formName } from '../../../reports/guarantee-cases.ts'
import { because, isFinding } from '../../core/doubts/doubt.ts'
import { invariant, UsageError } from '../../core/errors.ts'
import { nodesOfScenario } from '../../core/node-names.ts'
import type { DrawnTest, DrawRecord, ExplorationScope, Occurrence } from '../../core/results/exploration.ts'
import { mayComeFromOverload, overloadSentence } from '../../core/results/overload.ts'
import type { KnownAnomalies } from '../../core/results/suite-result.ts'
import type { Variations } from '../../core/variations.ts'
import { errorForReport } from '../../execute/error-text.ts'
import { withProject } from '../../execute/guarantees/own-project.ts'
import { type PreparedAttempt, prepareAttempts } from '../../execute/guarantees/prepare-attempts.ts'
import { traitsOf } from '../../execute/guarantees/real-forms.ts'
import { runForms } from '../../execute/guarantees/run-forms.ts'
import type { Observer } from '../../execute/observer.ts'
import { loadNamed } from '../../plugins/plugins-of-options.ts'
import { summarize } from '../../run/judge/summary.ts'
import { readHistoryFile } from '../../run/store/reader.ts'
import { HISTORY_FILE } from '../../run/store/store.ts'
import type { SearchSpace } from '../../scenario/exploration/search-space.ts'
import type { FormsToDraw } from '../../scenario/exploration/turns.ts'
import { operationsIn } from '../run-figures.ts'
import { afterTry, type Followed, type FoundSoFar, newAmong, TRIES_FOLDER } from './follow-up.ts'
import { measuredIn } from './measured-draw.ts'
import { occurrencesInAttempt } from './occurrences.ts'
import { eventsInLogs } from './seen-events.ts'

export type Forms = FormsToDraw<PreparedAttempt> & Pick<ExplorationScope, 'untested'>

/** A script ends by itself, after about this long. */
const USUAL_FORM_MS = 20_000
const REPEATS = 3
const UNDER_WAY_FOLDER = 'trying'
/** A form has its own operations, faults and length, so it is not what a user means who gives one of these. */
const OF_RANDOM_TESTS = ['nemesis', 'workload', 'time', 'maxOutage'] as const

/** Returns the forms that `ordeal guarantees` would run with the user's options. */
export async function formsOf({ fixed, hasDiskFaults, keepsData }: SearchSpace): Promise<Forms> {
  const none = (why?: string): Forms => ({
    early: [],
    others: [],
    untested: why ? [{ what: ['guarantees'], why }] : [],
  })
  const { options } = fixed
  if (OF_RANDOM_TESTS.some((name) => options[name] !== undefined)) return none()
  if (!keepsData) return none('Its forms restart servers, which are not known to keep their data.')
  try {
    const named = await loadNamed({ ...options, ...(hasDiskFaults && { powerLoss: true }) })
    const all = prepareAttempts([], await withProject(named.options), 0)
    // Other draws share the machine.
    const forms = all.filter((form) => !traitsOf(form)?.runsAlone)
    const rankOf = (form: PreparedAttempt): number => traitsOf(form)?.rank ?? Infinity
    const early = forms.filter((form) => rankOf(form) < Infinity).sort((a, b) => rankOf(a) - rankOf(b))
    return { early, others: forms.filter((form) => !early.includes(form)), untested: [] }
  } catch (error) {
    if (error instanceof UsageError) return none(asSentence(capitalized(error.message)))
    throw error
  }
}

export function testOfForm({ spec }: PreparedAttempt): DrawnTest {
  const { load, nodes } = spec
  const script = { workload: load?.workload ?? 'script', rate: load?.rate ?? 0, timeMs: USUAL_FORM_MS }
  return { ...script, nodes, faults: [], settings: [], form: formName(spec) }
}

type FormPlace = {
  readonly out: string
  readonly known: KnownAnomalies | undefined
  readonly events?: Variations['events']
}

/** Resolves with the try that counts, and with what it has shown. The tries that missed their situation are deleted. */
export async function runForm(
  form: PreparedAttempt,
  { out, known, events }: FormPlace,
  observer: Observer,
): Promise<KeptTry & { readonly draw: Omit<DrawRecord, 'subject'>; readonly operations: number }> {
  const folders: string[] = []
  const onBegun = (folder: string): void => {
    folders.push(folder)
    observer.onBegun?.(folder)
  }
  let attempts: FormAttempts | undefined
  for await (const each of runForms([form], { repeat: 1, out, findsHidden: true }, { ...observer, onBegun }))
    attempts = each.attempts
  invariant(attempts?.shown !== undefined, 'the only attempt of a form is kept')
  const { record, folder } = attempts.shown
  for (const missed of folders.filter((each) => resolve(each) !== resolve(folder)))
    rmSync(missed, { recursive: true, force: true })
  const { faults, counts, durationNs } = summarize(readHistoryFile(join(folder, HISTORY_FILE)).history)
  const findings = occurrencesInAttempt(attempts, form, known)
  const ofOverload = findings.some((each) => mayComeFromOverload(record, each))
    ? because('busy-machine', overloadSentence(record.overload ?? ''))
    : undefined
  const draw = {
    test: testOfForm(form),
    command: record.replay,
    events: eventsInLogs(folder, nodesOfScenario(record.plan), events),
    clientSeconds: durationNs / 1e9,
    findings,
    ...measuredIn(folder, faults, record.doubts?.find((each) => !isFinding(each)) ?? ofOverload),
  }
  return { record, folder, draw, operations: operationsIn([counts.all]) }
}

type FollowedForm = FoundSoFar & { readonly folder: string; readonly budgetMs: number }

/**
 * A form is as small as it can be, so its follow-up only counts how often the finding comes. It keeps the tries that show a new finding,
 * and rejects only if it is aborted.
 */
export async function repeatForm(
  form: PreparedAttempt,
  finding: Occurrence,
  { folder, known, budgetMs, ...soFar }: FollowedForm,
  observer: Observer,
): Promise<Followed> {
  const out = join(folder, UNDER_WAY_FOLDER)
  const timeUp = AbortSignal.timeout(Math.floor(budgetMs))
  const signal = observer.signal === undefined ? timeUp : AbortSignal.any([observer.signal, timeUp])
  const followUp: { tries: number; hits: number; error?: string } = { tries: 0, hits: 0 }
  const others: Occurrence[] = []
  let followed = finding
  try {
    for (; followUp.tries < REPEATS; followUp.tries++) {
      const tried = await runForm(form, { out, known }, { ...observer, signal })
      const { findings } = tried.draw
      followUp.hits += Number(findings.some(({ name }) => name === finding.name))
      followed = afterTry(followed, findings)
      const fresh = newAmong(findings, { followed, others }, soFar)
      const ofTry = posix.join(TRIES_FOLDER, `${basename(tried.folder)}-${followUp.tries + 1}`)
      if (fresh.length > 0) cpSync(tried.folder, join(folder, ofTry), { recursive: true })
      others.push(...fresh.map((each) => ({ ...each, ofTry })))
    }
  } catch (error) {
    observer.signal?.throwIfAborted()
    if (!timeUp.aborted && followUp.tries === 0) followUp.error = errorForReport(error)
  } finally {
    rmSync(out, { recursive: true, force: true })
  }
  return { followed: { ...followed, followUp }, others }
}
