/** Gives each failure of the forms from outside its cause. A store may have several bugs, so it explains losses first, and then what remains. */
import type { ScriptRecord } from '../../harness/core/results/script-record.ts'
import type { FormAttempts } from '../form-attempts.ts'
import { counted, listed, tally } from '../format.ts'
import { systemName, VIOLATIONS } from '../guarantee-cases.ts'
import { CAUSES, type RaftCause } from './raft-causes.ts'
import { type Clue, cluesOf, FAILURES, generalName, isClosingLoss } from './raft-clues.ts'

const [FORMS_SHOWN, ALTERNATIVES_SHOWN] = [2, 2]

/** `causes` begins with those of losses. It has all causes between which the evidence cannot decide. */
export type RaftDiagnosis = { readonly causes: readonly string[]; readonly paragraphs: readonly string[] }

/**
 * Each cause in `best` explains the `failures`. It could also explain the `unsupported` ones, but their forms give no evidence for it,
 * and may point to `others`. The `rivals` would fit as well as the best, but are contradicted.
 */
type Finding = Readonly<Record<'failures' | 'unsupported', readonly Clue[]>> &
  Readonly<Record<'best' | 'rivals' | 'others', readonly Weighed[]>>

export function diagnosisOfForms(forms: readonly FormAttempts[], system: string): RaftDiagnosis | undefined {
  const records = forms.flatMap(({ plan, shown }) =>
    plan.system === system && shown?.record.evidence ? shown.record : [],
  )
  const findings = findingsOf(records)
  if (findings.length === 0) return undefined
  const causes = findings.flatMap(({ best }) => best.map(({ name }) => name))
  const paragraphs = [
    ...resultsOf(records, findings),
    `This rests on ${counted(records.length, 'form')} on ${systemName((records[0] as ScriptRecord).plan)}.`,
    ...findings.flatMap((finding) => paragraphsOf(finding, causes)),
  ]
  return { causes, paragraphs }
}

export function findingsOf(records: readonly ScriptRecord[]): readonly Finding[] {
  // A scenario of the user's own may bring its own guess.
  let clues = cluesOf(records.filter(({ evidence, facts }) => evidence && facts.every(({ guess }) => !guess)))
  const findings: Finding[] = []
  for (const kind of FAILURES)
    while (clues.some(({ failure }) => failure === kind)) {
      const finding = explain(kind, clues)
      findings.push(finding)
      clues = clues.filter((clue) => !finding.failures.includes(clue) && !finding.unsupported.includes(clue))
    }
  return findings
}

/** Finds the cause that best explains failures of this kind. Without one, the finding has all of them. */
function explain(kind: Clue['failure'], clues: readonly Clue[]): Finding {
  const ofKind = (some: readonly Clue[]) => some.filter(({ failure }) => failure === kind)
  // Prefer a cause that a failure points to, then one that explains more, and then one with more support.
  // A wrong term gets its own cause in any case, so it counts only as support.
  const scoresOf = ({ pro, explained }: Weighed) => [
    Number(pro.some(({ failure }) => failure)),
    ...[ofKind(explained), explained.filter(({ failure }) => failure !== 'term'), pro].map(
      (some) => distinct(some).length,
    ),
  ]
  const byFit = (a: Weighed, b: Weighed) =>
    scoresOf(b).reduce((order, score, i) => order || score - (scoresOf(a)[i] as number), 0)
  const weighed = Object.entries(CAUSES)
    .map(([name, cause]) => weigh(name, cause, clues))
    .sort(byFit)
  const ranked = weighed.filter(({ pro, explained }) => pro.length > 0 && ofKind(explained).length > 0)
  const first = ranked.find(({ contra }) => contra.length === 0)
  const covered = first?.explained ?? ofKind(clues)
  const fitting = ranked.filter(
    (each) => byFit(each, first ?? each) <= 0 && covered.every((clue) => each.explained.includes(clue)),
  )
  const { best = [], rivals = [] } = Object.groupBy(fitting, ({ contra }) => (contra.length > 0 ? 'rivals' : 'best'))
  const unsupported = first?.explained.filter((clue) => !best.some(({ pro }) => sharesForm(pro, clue))) ?? []
  const pointers = unsupported.filter((clue) => !isClosingLoss(clue))
  const others = weighed.filter(({ pro, contra }) => contra.length === 0 && pro.some((clue) => pointers.includes(clue)))
  return { failures: covered.filter((clue) => !unsupported.includes(clue)), unsupported, best, rivals, others }
}

function sharesForm(clues: readonly Clue[], clue: Clue): boolean {
  return clues.some(({ form }) => form === clue.form)
}

/** Returns the paragraphs of the diagnosis of each system. */
export function diagnosisParagraphs(forms: readonly FormAttempts[]): readonly string[] {
  return [...new Set(forms.map(({ plan }) => plan.system))].flatMap(
    (system) => diagnosisOfForms(forms, system)?.paragraphs ?? [],
  )
}

type Weighed = RaftCause & { readonly name: string } & Readonly<Record<'pro' | 'contra' | 'explained', readonly Clue[]>>

function weigh(name: string, cause: RaftCause, clues: readonly Clue[]): Weighed {
  const { supports, explains = [], contradicts = [], confirmedBy } = cause
  const among = (names: readonly string[]) =>
    clues.filter((clue) => names.includes(clue.name) || names.includes(generalName(clue.name)))
  const isConfirmed = confirmedBy === undefined || among(confirmedBy).length > 0
  const possible = among([...supports, ...(isConfirmed ? explains : [])]).filter(({ failure }) => failure)
  // A mistake that loses data is blamed for a stall only if that form also shows the damage, or a server that exited.
  const damage = [...possible.filter(({ failure }) => failure !== 'stall'), ...among(['stalled-exit'])]
  const explained = explains.includes('lost') ? possible.filter((clue) => sharesForm(damage, clue)) : possible
  // The circumstances of a failure that the cause does not explain are no evidence for or against it.
  const isRelevant = (clue: Clue) => clue.form === undefined || sharesForm(explained, clue)
  const contra = among(contradicts).filter((clue) => clue.failure || isRelevant(clue))
  return { ...cause, name, pro: among(supports).filter(isRelevant), contra, explained }
}

function paragraphsOf(finding: Finding, named: readonly string[]): readonly string[] {
  const { failures, unsupported, best, rivals, others } = finding
  const line = (label: string, clues: readonly Clue[]) => (clues.length > 0 ? [`${label} ${textOf(clues)}.`] : [])
  const unnamed = (causes: readonly Weighed[]) =>
    causes.filter(({ name }) => !named.includes(name)).slice(0, ALTERNATIVES_SHOWN)
  const circumstances = (clues: readonly Clue[]) => clues.filter(({ failure }) => !failure)
  return [
    `Failed: ${textOf(failures)}. ${conclusionOf(best.length)}`,
    ...best.flatMap(({ name, mistake, rule, pro }) => [
      `Cause (${name}): ${mistake}`,
      `Raft paper: ${rule}`,
      ...line('Supported by:', circumstances(pro)),
    ]),
    ...unnamed(rivals).flatMap(({ name, contra }) => line(`Not ${name}, because`, contra.slice(-1))),
    ...line('These failures may come from the same bug, or from another:', unsupported),
    ...unnamed(others).map(({ name, mistake }) => `Also possible (${name}): ${mistake}`),
  ]
}

function resultsOf(records: readonly ScriptRecord[], findings: readonly Finding[]): readonly string[] {
  const found = tally(records.flatMap(({ violations = [] }) => violations))
  const lines = Object.entries(VIOLATIONS).flatMap(([name, text]) =>
    found.has(name) ? `${text}, in ${counted(found.get(name) ?? 0, 'form')}.` : [],
  )
  const isOnlyStale = findings.every(({ failures }) => failures.every(({ failure }) => failure === 'staleness'))
  return isOnlyStale && found.has('stale-read') && records.every(({ divergence }) => !divergence)
    ? [`${lines[0]} If the store documents stale reads, add --weak-reads.`]
    : lines
}

export function conclusionOf(causes: number): string {
  if (causes === 0) return 'No cause is known.'
  return causes === 1
    ? 'One cause fits best, but is not proved.'
    : `The evidence cannot decide between ${causes} causes.`
}

/** A clue that several forms gave counts once. */
function distinct(clues: readonly Clue[]): readonly Clue[] {
  return clues.filter((clue) => clue === clues.find(({ name }) => name === clue.name))
}

/** Says each observation once, with the forms that made it. */
export function textOf(clues: readonly Clue[]): string {
  const texts = [...Map.groupBy(clues, ({ sentence }) => sentence)].map(([sentence, same]) => {
    const forms = [...new Set(same.flatMap(({ form }) => form ?? []))]
    const shown = forms.length > FORMS_SHOWN ? `${forms[0]} and ${forms.length - 1} more forms` : listed(forms)
    return shown === '' ? sentence : `${sentence} (${shown})`
  })
  return texts.join('; ')
}
