/** Says what the results of directed scenarios rest on and what they leave open, for the terminal, the pages and JUnit. */
import type { ScriptRecord } from '../harness/core/results/script-record.ts'
import { CAUGHT_FROM_OUTSIDE } from './caught-from-outside.generated.ts'
import { countsOf, type FormAttempts } from './form-attempts.ts'
import { counted, listed } from './format.ts'
import { findingOf, type LeftOutForm, type ReportedForm, systemName } from './guarantee-cases.ts'

export const FRESHNESS_UNTESTED = 'The freshness of reads was not tested, because they were declared weak.'

type Grade = NonNullable<ScriptRecord['evidence']>

export const EVIDENCE: Readonly<Record<Grade, { readonly name: string; readonly meaning: string }>> = {
  logs: {
    name: 'parsed logs',
    meaning:
      'The situation is forced from outside, and the nodes’ Raft logs are read afterwards. ' +
      'They show what each node stored, but not when it synced.',
  },
  markers: {
    name: 'a marker in the nodes’ files',
    meaning:
      'Ordeal searches the files for the written value, without parsing them. A match shows that the write reached a node, ' +
      'but not that it was synced, committed or kept. The guarantee is judged by what clients saw.',
  },
  cuts: {
    name: 'measured cuts alone',
    meaning:
      'Nothing shows which nodes stored the tested write. That is deduced from the faults, which are measured, and from the ' +
      'clients’ answers. The guarantee is judged by what clients saw.',
  },
}

/** Describes how strong the evidence is for which nodes stored the tested write. Only black-box scenarios record that. */
export function evidenceText({ evidence, plan }: ScriptRecord): string | undefined {
  return (
    evidence &&
    `${EVIDENCE[evidence].name}. ${EVIDENCE[evidence].meaning}${plan.weakReads ? ` ${FRESHNESS_UNTESTED}` : ''}`
  )
}

export function evidenceLine(record: ScriptRecord): string | undefined {
  return record.evidence && `Evidence: ${evidenceText(record)}`
}

/** Returns a paragraph for each kind of evidence that the results rest on. It names the systems unless all results share it. */
export function evidenceOfForms(forms: readonly FormAttempts[]): readonly string[] {
  return [...Map.groupBy(forms, gradeOf)].flatMap(([grade, same]) => {
    if (grade === undefined) return []
    const where =
      same.length === forms.length ? '' : `, in ${counted(same.length, 'form')} on ${listed(systemsOf(same))}`
    return `${EVIDENCE[grade].name}${where}. ${EVIDENCE[grade].meaning}`
  })
}

export function gradeOf({ shown }: FormAttempts): Grade | undefined {
  return shown?.record.evidence
}

export function systemsOf(forms: readonly FormAttempts[]): readonly string[] {
  return [...new Set(forms.map(({ plan }) => systemName(plan)))]
}

/** Says how many of raft-kv's deliberate defects the forms from outside catch, and where they are blind. */
export function worthOfHeld(): string {
  type Rows = typeof CAUGHT_FROM_OUTSIDE
  const caught = (rows: Rows) => rows.filter(({ form }) => form !== undefined).length
  const topics = [...Map.groupBy(CAUGHT_FROM_OUTSIDE, ({ topic }) => topic)]
  const some = topics.flatMap(([topic, rows]) =>
    caught(rows) > 0 ? `${caught(rows)} of ${rows.length} in ${topic}` : [],
  )
  const none = topics.flatMap(([topic, rows]) => (caught(rows) === 0 ? topic : []))
  return (
    `Together, the forms from outside catch ${caught(CAUGHT_FROM_OUTSIDE)} of the ${CAUGHT_FROM_OUTSIDE.length} deliberate bugs in ordeal's own Raft. ` +
    `They catch ${listed(some)}. They catch none of those in ${listed(none, 'or')}.`
  )
}

/** Completes a sentence that begins with the name of an optional form that proved nothing. */
export function whyUntested(form: FormAttempts): string {
  if (form.shown?.record.stall) return `did not finish: ${form.shown.record.stall.sentence}`
  const tries = form.results.reduce((sum, each) => sum + each.tries, 0)
  const { reached } = countsOf(form.results)
  const proof = reached === 0 ? 'cannot prove that it was reached' : `was reached in ${reached} of them`
  const why = findingOf(form)?.replace(/^the script: /, '')
  return `found nothing in ${tries} ${tries === 1 ? 'try' : 'tries'}, and ${proof}${why === undefined ? '' : `: ${why}`}`
}

/** Returns a paragraph for each reason why something was not tested. */
export function notTested(forms: readonly ReportedForm[], leftOut: readonly LeftOutForm[]): readonly string[] {
  const systems = systemsOf(forms)
  const fromOutside = systems.filter((system) =>
    forms.every((form) => systemName(form.plan) !== system || gradeOf(form) !== undefined),
  )
  const beyondReach = `A form that held on ${listed(fromOutside)} is no proof. ${worthOfHeld()} See docs/generated/caught-from-outside.md.`
  const hasSeveral = new Set([...forms.map(({ plan }) => plan), ...leftOut].map(({ system }) => system)).size > 1
  const groups = Map.groupBy(leftOut, ({ system, reason }) => `${reason}${hasSeveral ? ` (${system})` : ''}`)
  return [
    ...(fromOutside.length > 0 ? [beyondReach] : []),
    ...(forms.some(({ plan }) => plan.weakReads) ? [FRESHNESS_UNTESTED] : []),
    ...[...groups].map(
      ([reason, same]) => `${same.length > 1 ? 'Each of ' : ''}${listed(same.map(({ name }) => name))} ${reason}.`,
    ),
  ]
}
