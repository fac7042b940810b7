/** Says how a form has ended while later ones still run, so that an author can start on a bug before the command ends. */
import type { Verdict } from '../../harness/core/verdict.ts'
import { failuresOf, provedCauses } from '../diagnosis/raft-diagnosis.ts'
import type { FormAttempts } from '../form-attempts.ts'
import { asSentence, counted, wrapped } from '../format.ts'
import { findingOf, formName, resultOf } from '../guarantee-cases.ts'
import { clipped, LONGEST_SENTENCE, visibleLine } from '../visible.ts'

const INDENT = '      '
const WIDTH = 80

/** `isUntested` marks a form that proved nothing. Clients cannot always see whether it reached its situation, so its line claims no miss. */
export function formProgress(form: FormAttempts, done: number, all: number, isUntested = false): string {
  const { phrase, verdict } = resultOf(form)
  const headline = `${done}/${all}  ${formName(form.plan)}: ${isUntested ? 'no verdict' : phrase}`
  if (verdict !== 'invalid' || form.shown === undefined) return headline
  const finding = findingOf(form)
  const further = failuresOf(form.shown.record).slice(1)
  const paragraphs = [
    ...(finding === undefined ? [] : [asSentence(clipped(visibleLine(finding), LONGEST_SENTENCE))]),
    ...further.map(({ headline, sentence }) => `${headline}: ${clipped(visibleLine(sentence), LONGEST_SENTENCE)}.`),
    ...provedCauses(form.shown.record).map(({ name, mistake }) => `Cause (${name}): ${mistake}`),
  ]
  const lines = paragraphs.flatMap((paragraph) => wrapped(paragraph, WIDTH - INDENT.length))
  return [headline, ...lines, `report: ${form.shown.folder}/report.html`].join(`\n${INDENT}`)
}

/** The closing table is longer than a screen, so this count follows it. `all` includes the forms that did not run. */
export function formsCount(forms: readonly FormAttempts[], all: number): string {
  const having = (verdict: Verdict) => forms.filter((form) => resultOf(form).verdict === verdict).length
  const [held, failed] = [having('valid'), having('invalid')]
  return `Of ${counted(all, 'form')}, ${held} held, ${failed} failed and ${all - held - failed} gave no verdict.`
}
