/** Runs forms of the directed scenarios on raft-kv in memory, for tests of their records and pages. */
import { prepareAttempts } from '../../harness/execute/guarantees/prepare-attempts.ts'
import { simulateTry } from '../../harness/execute/guarantees/simulated-attempt.ts'
import { recordOf } from '../../harness/run/attempt/judge-attempt.ts'
import { formOf } from '../../reports/form-attempts.ts'
import { guaranteesPage } from '../../reports/html/script/guarantees-page.ts'

const HISTORIES = new WeakMap()

export function simulatedForms(names: string[], bug?: string) {
  return prepareAttempts(names, { system: 'raft-kv', set: bug === undefined ? [] : [`bug=${bug}`] }, 1).map((each) => {
    const { scenario, spec } = each
    const attempt = simulateTry(each)
    const record = recordOf(attempt)
    const name = `${spec.scenario}:${spec.form}`
    const { summary } = scenario.forms.find((form) => form.name === spec.form)
    const reported = { ...formOf(spec, [[{ record, folder: name }]]), summary, guarantee: scenario.guarantee }
    HISTORIES.set(record, attempt.evidence.history)
    return { name, record, ...attempt.evidence, reported }
  })
}

export function pageOfForms(forms, leftOut = []) {
  return guaranteesPage({
    forms,
    leftOut,
    startedAt: '2026-08-05T14:13:12.000Z',
    pageOf: (folder) => `./${folder}/report.html`,
    historyOf: (folder) => HISTORIES.get(forms.find(({ shown }) => shown?.folder === folder).shown.record),
  })
}
