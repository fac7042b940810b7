/**
 * `npm run acceptance [SUITE|CASE|PREFIX*...]` runs the measurements that take too long to be tests, and prints one line of
 * JSON for each. It exits with 1 if a case misses its target. docs/measured/README.md describes how results are stored.
 */
import { casesNamed, runCases } from './runner.ts'
import { SUITES } from './suites.ts'
import { currentCommit } from './support/ordeal.ts'
import { PUBLISHED_RESULTS, RESULTS } from './support/results.ts'
import { writePages } from './tables/pages.ts'

// No case and none of its child processes may ask a registry. A case that pulls names its own mirror on loopback.
process.env['ORDEAL_GET_IMAGES'] = 'build'

const names = process.argv.length > 2 ? process.argv.slice(2) : ['*']
const unknown = names.filter((name) => casesNamed(SUITES, name).length === 0)
if (unknown.length > 0) {
  const valid = Object.entries(SUITES).map(([suite, cases]) => `  ${suite}: ${Object.keys(cases).join(', ')}`)
  console.error(`unknown case ${unknown.join(', ')}. Valid values, by suite:\n${valid.join('\n')}`)
  process.exit(2)
}
const cases = names.flatMap((name) => casesNamed(SUITES, name))
for await (const result of runCases(cases, RESULTS, currentCommit())) {
  console.log(JSON.stringify(result))
  if (!result.met) process.exitCode = 1
  if (RESULTS === PUBLISHED_RESULTS) writePages()
}
