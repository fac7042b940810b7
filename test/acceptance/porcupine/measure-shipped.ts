/**
 * Checks every shipped model on random histories with crashed, refused and empty operations. Small histories are
 * compared with enumeration. Long histories are legal or illegal by construction, and have unique or repeated values.
 * Prints one line of JSON that counts the wrong verdicts and the histories that need more than a second of CPU time.
 * Usage: node --conditions=ordeal-source measure-shipped.ts [HISTORIES_PER_MODEL [MODEL...]]
 */
import { judged, longCases, smallCases } from '../../checkers/support/shipped-battery.ts'
import { SHIPPED } from '../../checkers/support/shipped-objects.ts'

const DEADLINE_MS = 1_000
/**
 * Histories with repeated values are this many times fewer than the others, because each may take the whole deadline.
 */
const REPEATED = 10

const [histories = '10000', ...models] = process.argv.slice(2)
const count = Number(histories)

function cpuMs() {
  const { user, system } = process.cpuUsage()
  return (user + system) / 1000
}

function measured(name, cases) {
  const row = { histories: 0, violations: 0, crashed: 0, wrong: 0, undecided: 0, msMost: 0 }
  for (const each of cases) {
    const before = cpuMs()
    const { outcome, problem } = judged(each, { deadline: DEADLINE_MS, clock: cpuMs })
    const ms = cpuMs() - before
    row.histories++
    if (each.expected === 'violation') row.violations++
    if (each.history.some(({ return: end }) => end === undefined)) row.crashed++
    row.msMost = Math.max(row.msMost, Math.round(ms))
    if (problem !== undefined) row.wrong++
    if (outcome.type === 'undecided') row.undecided++
    if (problem !== undefined || outcome.type === 'undecided')
      row.first ??= `${each.about}: ${problem ?? outcome.budget}`
    if (process.env.VERBOSE && (problem !== undefined || ms > 100))
      console.error(name, Math.round(ms), each.expected, outcome.type, each.about, problem ?? '')
  }
  return row
}

const rows = {}
for (const { name } of SHIPPED) {
  if (models.length > 0 && !models.includes(name)) continue
  rows[name] = {
    small: measured(name, smallCases(name, count)),
    once: measured(name, longCases(name, false, count)),
    repeated: measured(name, longCases(name, true, Math.ceil(count / REPEATED))),
  }
  console.error(name, JSON.stringify(rows[name]))
}
const sum = (figure, of = ['small', 'once', 'repeated']) =>
  Object.values(rows).reduce((total, row) => of.reduce((all, each) => all + row[each][figure], total), 0)
console.log(
  JSON.stringify({
    models: Object.keys(rows).length,
    wrong: sum('wrong'),
    undecided: { once: sum('undecided', ['small', 'once']), repeated: sum('undecided', ['repeated']) },
    rows,
  }),
)
