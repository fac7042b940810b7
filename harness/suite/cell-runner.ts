/** Runs one cell with one seed: a run, a directed scenario or a case of a campaign. Suites, vitest and bisect share this. */

import { createHash } from 'node:crypto'
import { readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { type FormAttempts, firstOfWorst, foundIn, totalsOfForms } from '../../reports/form-attempts.ts'
import { counted } from '../../reports/format.ts'
import type { System } from '../contracts/system.ts'
import { assignmentsOf } from '../core/configuration.ts'
import { DEFAULTS } from '../core/defaults.ts'
import { invariant, UsageError } from '../core/errors.ts'
import { checkKnown, isNamedExpectation } from '../core/known-option.ts'
import { expectationOf, integer } from '../core/option-values.ts'
import { quoted } from '../core/replay-command.ts'
import { brokenIn, isExpected } from '../core/results/expectation.ts'
import { hasUnacceptedViolation, isKnown } from '../core/results/known.ts'
import type { RunRecord } from '../core/results/record.ts'
import { hasServerFinding } from '../core/results/script-record.ts'
import type { JudgedRun, KnownAnomalies } from '../core/results/suite-result.ts'
import { totalsOf } from '../core/results/totals.ts'
import type { Scenario } from '../core/scenario.ts'
import {
  partsOf,
  pluginsOfCampaign,
  requireBugCanShow,
  settingsFromOptions,
  simulatedSystem,
  subjectOf,
  workloadFromOptions,
} from '../execute/campaign/campaign-parts.ts'
import { keepCase } from '../execute/campaign/stored-case.ts'
import { testOf } from '../execute/ci-variables.ts'
import type { FinishedRun } from '../execute/finished-run.ts'
import { withProject } from '../execute/guarantees/own-project.ts'
import { checkAccept, type PreparedAttempt, prepareAttempts } from '../execute/guarantees/prepare-attempts.ts'
import { runsAlone } from '../execute/guarantees/real-forms.ts'
import { type FormsOptions, reportedForm, runForms } from '../execute/guarantees/run-forms.ts'
import { withHiddenInCase, withHiddenInRun } from '../execute/hidden-anomalies.ts'
import { warnOfUnknownNames } from '../execute/known-names.ts'
import { isOutOfTime, type Observer } from '../execute/observer.ts'
import { getImages } from '../execute/prepare-cluster.ts'
import { executeKeepingViolation, finalIfRecorded, mayRetry, withoutRetry } from '../execute/recorded-before-error.ts'
import { tryRisks } from '../execute/try-risks.ts'
import { warnOfPassedRun, withReports } from '../execute/write-reports.ts'
import { codeOf } from '../plugins/import-plugin.ts'
import { loadNamed, loadNamedScripts } from '../plugins/plugins-of-options.ts'
import { withLostWrite } from '../run/judge/lost-write.ts'
import { HISTORY_FILE } from '../run/store/store.ts'
import { isComposeFile } from '../scenario/attach-option.ts'
import { allOnAvailableVersion, onAvailableVersion } from '../scenario/choose-version.ts'
import { loadPreparerWithRisks } from '../scenario/prepare-risks.ts'
import type { PreparedRun } from '../scenario/prepare-run.ts'
import { campaignName, recordOf } from '../simulator/campaign/case-record.ts'
import { drawCase } from '../simulator/campaign/draw/draw-case.ts'
import { runCase } from '../simulator/campaign/run-case.ts'
import { identityOf, identityOfRun } from './cell-identity.ts'
import { asTyped, asTypedCell, withSystemName } from './cell-options.ts'
import type { Cell } from './cells.ts'
import { type Asked, type CellRun, failureOfRun, failureOfScript, judgedRun } from './judged-run.ts'
import { crashFigures, figuresOfRun, operationsIn } from './run-figures.ts'
import type { CellContext, CellRunner } from './runner-contract.ts'
import { requireNoViolation } from './stopped-forms.ts'

/** Loads plugins and checks every option, but needs no engine. Rejects with UsageError or PluginError. */
export async function cellRunner(options: Cell['options']): Promise<CellRunner> {
  checkKnown(options)
  if (options.campaign === true) return campaignRunner(options)
  if (options.scenario !== undefined) return scriptRunner(options.scenario, options)
  if (options.compose !== undefined && !isComposeFile(options.compose))
    throw new UsageError('BAD_SUITE', `compose must name a file, not '${options.compose}'`, {
      hint: 'The runs of a suite cannot share a running project. Example: compose: ./compose.yaml',
    })
  if (options.explore === true) return (await import('./exploration/draw-runner.ts')).drawRunner(options)
  const preparer = await loadPreparerWithRisks(asTypedCell(options))
  const offline = preparer.prepareOffline(0)
  const draft = offline.scenario
  const { system } = preparer
  return {
    system,
    identity: identityOfRun(offline),
    code: preparer.code,
    needsSuiteToRepeat: draft.plans?.some(({ from }) => from === undefined) === true,
    leastMs: system.runtime === 'sim' || offline.trials ? 0 : draft.timeMs,
    length: preparer.draft(),
    runsAlone: system.runtime !== 'sim' && draft.maxOutageMs !== undefined,
    ...(draft.configuration && { configured: draft.settings }),
    imagesKey: imagesKeyOf(draft, offline.fallback),
    getImages: async (observer) => getImages(system, (await onAvailableVersion(offline, observer)).scenario, observer),
    run: async (seed, context) => runAsCell(await preparer.prepare(seed, context), context, options.known),
  }
}

export async function runAsCell(
  prepared: PreparedRun,
  { out, root, keeps = () => true, ...observer }: CellContext,
  known?: KnownAnomalies,
): Promise<CellRun> {
  const preparedIn = new Map<string, PreparedRun>()
  const { seed, expect } = prepared.scenario
  const finished = await tryRisks(prepared, observer, async (each) => {
    const isFailure = (stopped: FinishedRun) => hasUnacceptedViolation(withHiddenInRun(stopped, each), expect, known)
    const ran = await executeKeepingViolation(each, out, observer, isFailure)
    preparedIn.set(ran.directory, each)
    return ran
  })
  const { history, directory, others = [] } = finished
  const withHidden = (ran: FinishedRun) =>
    expect ? ran.record : withHiddenInRun(ran, preparedIn.get(ran.directory) ?? prepared)
  const record = withHidden(finished)
  const found = {
    seed,
    verdict: record.verdict,
    records: [record, ...others.map(withHidden)],
    figures: figuresOfRun(record),
  }
  const run = {
    ...judgedRun(found, { expected: expect, known }, () => failureOfRun(record, history, known)),
    ...fingerprintOf(prepared.system, [directory]),
  }
  warnOfUnknownNames(known, run.kinds, observer)
  if (run.status === 'passed') warnOfPassedRun(finished, observer)
  if (keeps(run)) return { ...run, folder: withReports({ ...finished, record }, root, observer) }
  for (const folder of preparedIn.keys()) rmSync(folder, { recursive: true, force: true })
  return run
}

async function scriptRunner(scenario: string, { expect, known, ...typed }: Cell['options']): Promise<CellRunner> {
  const { names, options: named } = await loadNamedScripts([scenario], asTyped(typed))
  const options = await withProject(named)
  const expected = expect === undefined ? undefined : expectationOf(expect)
  const [first, ...others] = checkAccept(prepareAttempts(names, options, 0))
  invariant(first !== undefined, 'a scenario has a form')
  const { system, spec } = first
  // A cell still matches its baseline when a release adds optional forms.
  const identifying = [first, ...others.filter((each) => !each.spec.isOptional)]
  return {
    system,
    identity: identityOf(identifying.map(({ spec: { plugins, configuration, ...tested } }) => tested)),
    code: codeOf(options.plugin ?? []),
    leastMs: 0,
    forms: 1 + others.length,
    runsAlone: [first, ...others].some(runsAlone),
    ...(spec.configuration && { configured: spec.settings }),
    imagesKey: imagesKeyOf(spec, first.fallback),
    getImages: async (observer) => getImages(system, (await onAvailableVersion(first, observer)).spec, observer),
    async run(seed, { out, root: _, keeps = () => true, ...observer }) {
      const plans = await allOnAvailableVersion(
        prepareAttempts(names, options, seed, (note) => observer.onMessage?.(note)),
        observer,
      )
      const untested: FormAttempts[] = []
      const onUntested = (form: FormAttempts) => untested.push(form)
      const forms = await formsUntilInvalid(plans, { expected, known }, { repeat: 1, out, onUntested }, observer)
      const { verdict } = foundIn(forms)
      const gravest = firstOfWorst(forms.flatMap(({ shown }) => shown ?? []))
      const worst =
        forms.find((form) => hasOtherThan(known, form)) ?? forms.find(({ shown }) => shown === gravest) ?? forms[0]
      invariant(worst?.shown !== undefined, 'the first attempt of a form is kept')
      const { record, folder } = worst.shown
      const folders = forms.flatMap(({ shown }) => shown?.folder ?? [])
      const records = forms.flatMap(({ shown }) => shown?.record ?? [])
      const held = records.filter((each) => each.verdict === 'valid').length
      const open = [...untested.map(({ plan }) => plan.form), ...(spec.weakReads ? ['the freshness of reads'] : [])]
      const rest = open.length === 0 ? '' : `; not tested: ${open.join(', ')}`
      const headline = `Held in ${held} of ${counted(plans.length, 'form')}${rest}`
      const totals = totalsOfForms(forms)
      const crashed = [...forms, ...untested].flatMap((form) => form.crashed ?? [])
      const figures = { headline, ...(totals && { totals }), ...crashFigures(crashed) }
      const isCutShort = forms.length + untested.length < plans.length
      const found = { seed, verdict, records, figures, isCutShort }
      const run = {
        ...judgedRun(found, { expected, known }, () => failureOfScript(record, worst, known, forms)),
        ...fingerprintOf(system, folders),
      }
      const facts = records.flatMap((each) => each.facts.map(({ name }) => name))
      warnOfUnknownNames(known, [...run.kinds, ...facts], observer)
      if (keeps(run)) return { ...run, folder, forms: plans.flatMap((each) => reportedForm(each, forms)) }
      for (const { shown } of [...forms, ...untested]) if (shown) rmSync(shown.folder, { recursive: true, force: true })
      return run
    },
  }
}

function hasOtherThan(known: KnownAnomalies | undefined, { shown }: FormAttempts): boolean {
  return shown?.record.verdict === 'invalid' && brokenIn(shown.record).some((each) => !isKnown(each, known))
}

async function formsUntilInvalid(
  plans: readonly PreparedAttempt[],
  { expected, known }: Asked,
  options: FormsOptions,
  observer: Observer,
): Promise<readonly FormAttempts[]> {
  const forms: FormAttempts[] = []
  const begun: string[] = []
  let unjudged: string | undefined
  const onBegun = (directory: string) => {
    begun.push(directory)
    unjudged = directory
  }
  try {
    const findsHidden = expected === undefined || isNamedExpectation(expected)
    for await (const { attempts } of runForms(plans, { ...options, findsHidden }, { ...observer, onBegun })) {
      unjudged = undefined
      forms.push(attempts)
      // Stop at the first of the scenario's scripts that finds a violation, because an error in a later one would cause
      // a retry and lose this verdict. But continue if the suite expects a specific anomaly that has not shown yet.
      const { verdict, kinds } = foundIn([attempts])
      if (
        isExpected({ verdict: 'invalid', anomaly: expected?.anomaly }, verdict, kinds) &&
        hasOtherThan(known, attempts)
      )
        break
    }
  } catch (error) {
    if (isOutOfTime(observer)) requireNoViolation({ plans, finished: forms, begun }, { expected, known })
    if (observer.signal?.aborted || !mayRetry(error)) throw error
    const stalled = forms.find(({ shown }) => shown?.record.stall && shown.record.verdict === 'unknown')?.shown
    if (stalled) throw withoutRetry(error, `The attempt in ${stalled.folder} may have stalled`)
    const ill = forms.find(({ shown }) => shown && hasServerFinding(shown.record))?.shown
    if (ill) throw withoutRetry(error, `In the attempt in ${ill.folder}, a server exited, crashed or stayed behind`)
    throw finalIfRecorded(error, unjudged)
  }
  return forms
}

async function campaignRunner({ known, ...typed }: Cell['options']): Promise<CellRunner> {
  const { options, plugins } = await loadNamed(withSystemName(typed))
  const { system: name = DEFAULTS.system, settings = {}, nodes, expect } = options
  const system = simulatedSystem(name, options.ownSystems)
  if (expect !== undefined)
    throw new UsageError('UNKNOWN_OPTION', 'a campaign has no option expect', {
      hint: 'Only some cases of a campaign show a bug. To expect one, use a run with a given seed.',
    })
  const bug = system.bugs.find((each) => each === settings['bug'])
  const draw = {
    settings: settingsFromOptions(system, assignmentsOf(settings), bug),
    ...workloadFromOptions(system, options, bug),
    ...(nodes !== undefined && { nodes: integer('nodes', nodes, system.nodes.min, system.nodes.max) }),
  }
  requireBugCanShow(draw)
  const needed = pluginsOfCampaign(name, plugins)
  const args = exploreArguments(name, needed, draw, nodes)
  return {
    system,
    identity: identityOf({ campaign: name, ...draw }),
    code: plugins,
    leastMs: 0,
    imagesKey: '',
    getImages: async () => {},
    async run(seed, { out, root, keeps = () => true, ...observer }) {
      const drawn = drawCase(seed, subjectOf(name, [system]), draw)
      const parts = partsOf(drawn, [system])
      const ran = runCase(drawn, parts)
      const { history } = ran
      const result = withHiddenInCase(ran, drawn, parts)
      const operations = operationsIn(Object.values(result.operations))
      const figuresOf = (results: RunRecord['results']) => ({
        operations,
        totals: totalsOf({ ...result, results, counts: { byFunction: result.operations } }),
      })
      const replay = `ordeal explore ${args.map(quoted).join(' ')} --first-seed ${seed} --seeds 1`
      const judged = (record: () => RunRecord, results = result.results) => ({
        ...judgedRun(
          { seed, verdict: result.verdict, records: [{ ...result, results }], figures: figuresOf(results) },
          { known },
          () => failureOfRun({ ...record(), results, replay }, history, known),
        ),
        fingerprint: result.eventHash,
      })
      const run = judged(() => recordOf(drawn, campaignName(drawn), ran, { versions: {}, startedAt: '', replay }))
      warnOfUnknownNames(known, run.kinds, observer)
      // Saving a case also records the nodes' events. They explain the failure, and may show that a stale read is a lost write.
      const mayBeLoss = run.kinds.includes('stale-read') && !run.kinds.includes('lost-write')
      if (run.found === undefined || !(mayBeLoss || keeps(run))) return run
      const kept = keepCase(drawn, parts, out, campaignName(drawn), needed)
      const results = withLostWrite(result.results, kept.record.inside?.lostWrite)
      const explained = judged(() => kept.record, results)
      const record = { ...kept.record, ...testOf(observer), results }
      if (!mayBeLoss || keeps(explained))
        return { ...explained, folder: withReports({ ...kept, record }, root, observer) }
      rmSync(kept.directory, { recursive: true, force: true })
      return explained
    },
  }
}

function exploreArguments(
  system: string,
  plugins: ReturnType<typeof pluginsOfCampaign>,
  draw: ReturnType<typeof workloadFromOptions> & Pick<Scenario, 'settings'>,
  nodes: string | undefined,
): readonly string[] {
  return [
    ...plugins.flatMap(({ from }) => ['--plugin', from]),
    '--system',
    system,
    ...assignmentsOf(draw.settings).flatMap((arg) => ['--set', arg]),
    ...(draw.standard ? ['--standard'] : draw.workload === undefined ? [] : ['--workload', draw.workload]),
    ...(nodes === undefined ? [] : ['--nodes', nodes]),
  ]
}

function imagesKeyOf(
  { system, version, upgradeTo, image }: Pick<Scenario, 'system' | 'version' | 'upgradeTo' | 'image'>,
  fallback?: object,
): string {
  return JSON.stringify([system, version, upgradeTo, image, fallback !== undefined])
}

function fingerprintOf({ runtime }: System, folders: readonly string[]): Pick<JudgedRun, 'fingerprint'> {
  if (runtime !== 'sim') return {}
  const hash = createHash('sha256')
  for (const folder of folders) hash.update(readFileSync(join(folder, HISTORY_FILE)))
  return { fingerprint: hash.digest('hex').slice(0, 16) }
}
