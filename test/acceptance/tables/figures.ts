/** Builds the table in docs/measured from the stored results. */
import { markdownTableLines } from '../../../reports/text/table.ts'
import { casesNamed } from '../runner.ts'

/** `results` holds the stored results by suite. Throws if a row names a case that `suites` does not have. */
export function figuresTable(sections, suites, results) {
  const rows = Object.entries(sections).flatMap(([title, rows]) => [
    [`**${title}**`, '', '', ''],
    ...rows.map(([what, names, phrase]) => {
      const stored = names.split(' ').flatMap((name) => resultsNamed(name, suites, results))
      const releases = new Set(stored.map(({ ordeal }) => ordeal))
      const cases = names.split(' ').map((name) => `\`${name}\``)
      return [what, figureOf(stored, phrase), cases.join(', '), [...releases].sort().join(', ')]
    }),
  ])
  return markdownTableLines(['what', 'figure', 'cases', 'release'], rows).join('\n')
}

function resultsNamed(name, suites, results) {
  const cases = casesNamed(suites, name)
  if (cases.length === 0) throw new Error(`the table of figures names '${name}', which selects no case`)
  return cases.flatMap((each) => results[each.suite]?.find((result) => result.case === each.name) ?? [])
}

function figureOf(stored, phrase) {
  if (stored.length === 0) return 'not measured'
  const broken = stored.find(({ met, error }) => !met && error !== undefined)
  return broken === undefined ? phrase(stored) : `\`${broken.case}\` ended with an error`
}
