/**
 * The long checks: what takes minutes and is therefore no test. Each case prints one line of JSON and adds it to
 * results/SUITE.jsonl with commit, date and machine; a case that has a line for this commit is not run again, so an
 * interrupted run continues where it stopped.
 * Usage: node test/acceptance/main.ts [SUITE|CASE...]   (all cases without names; most need a container engine)
 */

import { appendFileSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { cpus, tmpdir, totalmem } from 'node:os'
import { dirname, join } from 'node:path'
import { CASES as clientCheck } from './client-check/cases.ts'
import { CASES as clocks } from './wall-clocks/cases.ts'
import { CASES as compose } from './compose-project.ts'
import { CASES as composed } from './all-faults/cases.ts'
import { CASES as coordination } from './coordination.ts'
import { CASES as elections } from './elections.ts'
import { CASES as etcdBugs } from './etcd-bugs.ts'
import { CASES as etcdMembers } from './etcd-members.ts'
import { CASES as etcdTransactions } from './etcd-transactions.ts'
import { CASES as firstLight } from './register-runs.ts'
import { CASES as guarantees } from './raft-guarantees/cases.ts'
import { CASES as isolation } from './isolation/cases.ts'
import { CASES as kafka } from './kafka/cases.ts'
import { CASES as links } from './link-faults/cases.ts'
import { COMMIT, RESULTS } from './support/ordeal.ts'
import { CASES as packages } from './installation.ts'
import { CASES as porcupine } from './porcupine/cases.ts'
import { CASES as rabbitmq } from './rabbitmq/cases.ts'
import { CASES as report } from './large-runs/cases.ts'
import { CASES as sharedHost } from './shared-host/cases.ts'
import { CASES as simulator } from './simulator/cases.ts'
import { CASES as sql } from './sql.ts'
import { CASES as suites } from './ci-suites/cases.ts'
import { CASES as watches } from './watches.ts'

const SUITES = {
  'etcd-bugs': etcdBugs,
  'register-runs': firstLight,
  'etcd-members': etcdMembers,
  'etcd-transactions': etcdTransactions,
  'raft-guarantees': guarantees,
  simulator,
  'link-faults': links,
  'wall-clocks': clocks,
  'compose-project': compose,
  'all-faults': composed,
  coordination,
  elections,
  'client-check': clientCheck,
  isolation,
  installation: packages,
  porcupine,
  rabbitmq,
  'large-runs': report,
  kafka,
  sql,
  watches,
  'ci-suites': suites,
  'shared-host': sharedHost,
}
const MACHINE = `${cpus().length} cores, ${Math.round(totalmem() / 2 ** 30)} GiB, node ${process.version}`

const cases = Object.entries(SUITES).flatMap(([suite, named]) =>
  Object.entries(named).map(([name, run]) => ({ suite, name, run })),
)
const asked = process.argv.slice(2)
const isNamed = (word) => cases.some(({ suite, name }) => word === suite || word === name)
const unknown = asked.filter((word) => !isNamed(word))
if (unknown.length > 0) {
  const legal = [...Object.keys(SUITES), ...cases.map(({ name }) => name)]
  console.error(`unknown case ${unknown.join(', ')}. Valid values: ${legal.join(', ')}`)
  process.exit(2)
}
let missed = 0
for (const each of cases) {
  if (asked.length > 0 && !asked.includes(each.suite) && !asked.includes(each.name)) continue
  const line = known(each) ?? (await measured(each))
  if (!line.met) missed += 1
  console.log(JSON.stringify(line))
}
process.exitCode = missed === 0 ? 0 : 1

function resultsOf(suite) {
  return join(RESULTS, `${suite}.jsonl`)
}

/** The line of this case at this commit, if it has one. */
function known({ suite, name }) {
  if (!existsSync(resultsOf(suite))) return undefined
  const lines = readFileSync(resultsOf(suite), 'utf8').trim().split('\n').filter(Boolean)
  return lines.map((line) => JSON.parse(line)).find((line) => line.case === name && line.commit === COMMIT)
}

/** Runs a case in a folder of its own; its files are kept only if it missed. */
async function measured({ suite, name, run }) {
  const out = mkdtempSync(join(tmpdir(), `ordeal-${name.replace(/[^a-z0-9.-]/g, '-')}-`))
  const { figures, met } = await outcomeOf(run, out)
  const date = new Date().toISOString().slice(0, 10)
  const line = { case: name, met, ...figures, commit: COMMIT, date, machine: MACHINE }
  mkdirSync(dirname(resultsOf(suite)), { recursive: true })
  appendFileSync(resultsOf(suite), `${JSON.stringify(line)}\n`)
  if (met) rmSync(out, { recursive: true, force: true })
  else console.error(`${name} missed; its files are in ${out}`)
  return line
}

/** A case that broke has missed, and the others continue. */
async function outcomeOf(run, out) {
  try {
    return await run(out)
  } catch (error) {
    return { figures: { error: String(error.message).slice(-800) }, met: false }
  }
}
