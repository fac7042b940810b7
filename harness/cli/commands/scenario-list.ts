/** Lists the directed scenarios under the guarantees that they test, as the page of `ordeal guarantees` does. */
import { counted, wrapped } from '../../../reports/format.ts'
import { HEADINGS } from '../../../reports/guarantee-cases.ts'
import { table } from '../../../reports/text/table.ts'
import type { DirectedScenario } from '../../contracts/script.ts'

const WIDTH = 80

/** The scenarios that reproduce one known bug each are only named, unless `isWhole` is set. */
export function scenarioList(scenarios: readonly DirectedScenario[], isWhole: boolean): string {
  const known = HEADINGS.flatMap(({ cases }) => cases)
  const caseOf = ({ guarantee }: DirectedScenario) => known.find(({ is }) => is === guarantee)?.is
  const ofBugs = scenarios.filter(({ upstream }) => upstream !== undefined)
  const general = scenarios.filter(({ upstream }) => upstream === undefined)
  const groups = HEADINGS.map(({ title, cases }) => ({
    title,
    members: cases.flatMap(({ is }) => general.filter((scenario) => caseOf(scenario) === is)),
  }))
  const names = wrapped(ofBugs.map(({ name }) => name).join(', '), WIDTH - 2).map((line) => [line])
  return [
    ...groups.flatMap(({ title, members }) => (members.length === 0 ? [] : `${title}\n${described(members)}`)),
    `${counted(ofBugs.length, 'reproduction')} of known bugs, which run only if you name them\n${isWhole ? described(ofBugs) : table(names)}`,
    `Run those that suit a system: ordeal guarantees --system NAME\nShow the forms of one:        ordeal list scenarios NAME\n${
      isWhole ? '' : 'Describe the known bugs too:  ordeal list scenarios --all\n'
    }`,
  ].join('\n')
}

function described(scenarios: readonly DirectedScenario[]): string {
  return table(scenarios.map(({ name, summary }) => [name, summary]))
}
