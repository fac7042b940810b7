/**
 * Renders the result of a suite as JUnit XML, with each cell as a class and each seed as a test case. A run that did
 * not happen is an error and not a skip, because CI systems count skipped tests as passed.
 */
import type { CellResult, SuiteResult, TimedRun } from '../../harness/core/results/suite-result.ts'
import { attribute, caseLines, countAttributes, type JunitCase } from '../junit.ts'
import { explorationCases } from './exploration/junit-cases.ts'
import { failureText, firstOf, notCheckedLines, secondsOf, seedLabel, suiteTitle, totalsOfRuns } from './rows.ts'

/** If a cell has more seeds than this, all seeds with the same result share one test case. */
const SEEDS_LISTED = 100

export function suiteJunit(result: SuiteResult): string {
  const { file, problems, commit } = result
  const properties = commit
    ? [`    <properties><property name="commit" value="${attribute(commit)}"/></properties>`]
    : []
  const groups = result.cells.map((cell) => ({
    name: cell.name,
    line: cell.line,
    seconds: secondsOf(cell.runs),
    cases: casesOf(cell),
  }))
  const others = firstOf(problems, SEEDS_LISTED).map(
    (text): JunitCase => ({ name: text, result: 'error', type: 'incomplete', message: text, text }),
  )
  if (others.length > 0) groups.push({ name: 'shards', line: 1, seconds: 0, cases: others })
  const suites = groups.flatMap(({ name, line, seconds, cases }) => {
    // Dots are replaced because Jenkins treats the part of a class name before its last dot as a package.
    const className = [result.name, name].map((part) => part.replaceAll('.', '_')).join('.')
    return [
      `  <testsuite name="${attribute(name)}" ${countAttributes(cases)} time="${seconds.toFixed(3)}">`,
      ...properties,
      ...cases.map((each) => caseLines({ ...each, attributes: { ...each.attributes, file, line } }, className)),
      '  </testsuite>',
    ]
  })
  const root = `<testsuites name="${attribute(suiteTitle(result))}" ${countAttributes(groups.flatMap(({ cases }) => cases))}>`
  return `${['<?xml version="1.0" encoding="UTF-8"?>', '<!-- ordeal suite -->', root, ...suites, '</testsuites>'].join('\n')}\n`
}

/**
 * Test cases of randomly drawn seeds are named without the seed, so that a CI system can track them from run to run.
 */
function casesOf({ runs, notRun, drawsSeeds, exploration }: CellResult): readonly JunitCase[] {
  const isGrouped =
    drawsSeeds || exploration !== undefined || runs.length + notRun.flatMap(({ seeds }) => seeds).length > SEEDS_LISTED
  const judged = Map.groupBy(runs, ({ seed, failure }) =>
    isGrouped ? (failure?.kind ?? 'seeds that passed') : `seed ${seed}`,
  )
  const missing = notRun.flatMap(({ why, seeds }) =>
    (isGrouped ? [seeds] : seeds.map((seed) => [seed])).map(
      (group): JunitCase => ({
        name: seedLabel(group),
        result: 'error',
        type: 'not-run',
        message: `not run: ${why}`,
        text: `not run: ${why}`,
      }),
    ),
  )
  const made = exploration ? explorationCases(exploration) : [...judged].map(([name, group]) => caseOf(name, group))
  return [...made, ...missing]
}

function caseOf(name: string, runs: readonly TimedRun[]): JunitCase {
  const { status, failure } = runs[0] as TimedRun
  const attributes = { time: secondsOf(runs).toFixed(3) }
  const totals = [seedLabel(runs.map(({ seed }) => seed)), totalsOfRuns(runs)].filter(Boolean).join(': ')
  const crashes = new Map(
    runs.flatMap(({ figures }) => figures?.crashes ?? []).map((crash) => [crash.name, crash.text]),
  )
  const seeds = [
    totals,
    ...[...crashes].map(([crash, text]) => `Crashed: ${text} (${crash})`),
    ...notCheckedLines(runs).map((line) => `Not checked: ${line}`),
  ].join('\n')
  if (failure === undefined) {
    const known = [...new Set(runs.flatMap(({ found = [] }) => found))]
    const text = known.length === 0 ? seeds : `${seeds}\nKnown: ${known.join(', ')}`
    return { name, attributes, result: 'passed', ...(text !== name && { text }) }
  }
  return {
    name,
    attributes,
    result: status === 'failed' ? 'failure' : 'error',
    type: failure.kind,
    message: failure.cause,
    text: `${seeds}\n${failureText(failure)}`,
  }
}
