/** Sums up what the forms from outside have observed. Many bugs fail the same forms, so a cause is named only if a failed check is that cause. */
import { concludeFacts } from '../../harness/core/fact.ts'
import { brokenIn } from '../../harness/core/results/expectation.ts'
import type { ScriptRecord } from '../../harness/core/results/script-record.ts'
import type { FormAttempts } from '../form-attempts.ts'
import { counted } from '../format.ts'
import { formName, type ObservedFailure, observationsOf, systemName } from '../guarantee-cases.ts'
import { clipped, LONGEST_SENTENCE } from '../visible.ts'

/** `causes` has the names of the proved causes, and is usually empty. */
export type RaftDiagnosis = { readonly causes: readonly string[]; readonly paragraphs: readonly string[] }

/** `rule` is the rule that the mistake breaks, with its place in the Raft paper. */
type RaftCause = { readonly name: string; readonly mistake: string; readonly rule: string }

/** Each key is the name of a fact, or of an anomaly of the checker `terms`. A check that another bug could fail does not belong here. */
const CAUSES: Readonly<Record<string, RaftCause>> = {
  'write-not-acknowledged': {
    name: 'answer-before-commit',
    mistake: 'A node acknowledged a write that no majority had stored.',
    rule: 'Answer a client only after its entry is committed and applied (Figure 2, and section 5.3).',
  },
  'failure-is-final': {
    name: 'unknown-as-failure',
    mistake: 'The store or its client reported a definite failure for a write that took effect.',
    rule: 'A later leader may commit any entry that reached a log, so report such a write as `info` (sections 5.4.2 and 8).',
  },
  'two-leaders': {
    name: 'two-leaders',
    mistake: 'By their own status, two nodes led the same term.',
    rule: 'At most one leader can be elected in a term (Figure 3, and section 5.2).',
  },
}

export function provedCauses({ evidence, facts, results }: ScriptRecord): readonly RaftCause[] {
  if (evidence === undefined) return []
  const refuted = concludeFacts(facts) === 'violated' ? facts.filter(({ status }) => status === 'refuted') : []
  const ofTerms = results.find(({ checker }) => checker === 'terms')?.anomalies ?? []
  return [...refuted, ...ofTerms].flatMap(({ name }) => (Object.hasOwn(CAUSES, name) && CAUSES[name]) || [])
}

export function diagnosisOfForms(forms: readonly FormAttempts[], system: string): RaftDiagnosis | undefined {
  const records = forms.flatMap(({ plan, shown }) =>
    plan.system === system && shown?.record.evidence ? shown.record : [],
  )
  const failed = records.filter(({ verdict }) => verdict === 'invalid')
  if (failed[0] === undefined) return undefined
  const causes = [...new Set(failed.flatMap(provedCauses))]
  const paragraphs = [
    ...observed(failed, records.length === 1),
    ...(failed.every(isOnlyStale) ? ['If the store documents stale reads, add --weak-reads.'] : []),
    `This rests on ${counted(records.length, 'form')} on ${systemName(failed[0].plan)}.`,
    ...causes.flatMap((cause) => {
      const { plan } = failed.find((record) => provedCauses(record).includes(cause)) as ScriptRecord
      return [`Cause (${cause.name}): ${cause.mistake} ${formName(plan)} shows that.`, `Raft paper: ${cause.rule}`]
    }),
    ...(causes.length === 0 ? ['No cause is known. A form’s report shows its steps and what the nodes logged.'] : []),
  ]
  return { causes: causes.map(({ name }) => name), paragraphs }
}

/** Returns the paragraphs of the diagnosis of each system. */
export function diagnosisParagraphs(forms: readonly FormAttempts[]): readonly string[] {
  return [...new Set(forms.map(({ plan }) => plan.system))].flatMap(
    (system) => diagnosisOfForms(forms, system)?.paragraphs ?? [],
  )
}

/** Says each kind of failure once, with the evidence of the first form that showed it. Lost writes come first. */
function observed(failed: readonly ScriptRecord[], isAlone: boolean): readonly string[] {
  const isLost = ({ damage }: ScriptRecord) => Number(damage?.kind === 'lost')
  const all = failed
    .toSorted((a, b) => isLost(b) - isLost(a))
    .flatMap((record) => failuresOf(record).map((each) => ({ ...each, record })))
  return [...Map.groupBy(all, ({ headline }) => headline)].map(([headline, same]) => {
    const { record, sentence, check } = same[0] as (typeof same)[number]
    const forms = check ? failed.filter((each) => brokenIn(each).some(({ name }) => name === check)) : same
    const summary = `${headline}, in ${counted(forms.length, 'form')}.`
    // The result of a single form has just listed its anomalies.
    if (isAlone && brokenIn(record).some((each) => each.sentence === sentence)) return summary
    return `${summary} In ${formName(record.plan)}, ${clipped(sentence, LONGEST_SENTENCE)}.`
  })
}

/** Returns the observations of an invalid attempt. The failed checks that these do not cover follow under their own names. */
export function failuresOf(record: ScriptRecord): readonly (ObservedFailure & { readonly check?: string })[] {
  const observations = observationsOf(record)
  const broken = brokenIn(record)
  const own = broken.filter((each) => 'status' in each && each.symptom !== 'stale' && each.symptom !== 'old-value')
  const checks = observations.length + own.length === 0 ? broken.slice(0, 1) : own
  return [
    ...observations,
    ...checks.map(({ name, sentence }) => ({ headline: `The check ${name} failed`, sentence, check: name })),
  ]
}

/** Returns true if reads only lagged. `--weak-reads` would hide a write that was never seen again. */
function isOnlyStale({ damage, violations, divergence }: ScriptRecord): boolean {
  return damage?.wasSeenLater === true && String(violations) === 'stale-read' && divergence === undefined
}
