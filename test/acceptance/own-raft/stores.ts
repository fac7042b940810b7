/** Builds the stores of test/stores, and summarises what the forms from outside say about a system. */
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { LOGS_FACT } from '../../../harness/core/fact.ts'
import { STALL_NAMES } from '../../../harness/core/results/script-record.ts'
import { ROOT, SHIM } from '../support/ordeal.ts'
import { anomalyNames, recorded } from '../support/records.ts'

export const STORES = join(ROOT, 'test/stores')

/**
 * These scenarios test what the user of a Raft library can get wrong. The others test the library's own rules, and with frequent
 * snapshots they can make hashicorp/raft stall whether or not a mistake is planted (docs/findings/hashicorp-snapshots.md).
 */
export const TWO_GUARANTEES = 'committed-write-survives uncommitted-write-rolled-back uncommitted-write-committed-later'

/** Patroni's image has Python, and can be built without a registry. */
function pythonImage() {
  const tags = execFileSync(process.execPath, [SHIM, 'images', 'build', 'patroni'], { encoding: 'utf8' })
  return /^ordeal\/patroni:\S+/m.exec(tags)[0]
}

/** Builds the store's image, and returns the arguments that run it. */
export function storeArgs(name, snapshots = 'often') {
  const env = { ...process.env, ...(name === 'pysyncobj' && { PYTHON_IMAGE: pythonImage() }) }
  execFileSync(join(STORES, 'build.sh'), [name], { env, stdio: 'pipe' })
  return `--system ${join(STORES, name)}.ts --set snapshots=${snapshots}`
}

/** Keeps what the figures need of a try's record. */
export function summaryOf(record) {
  const { plan, outcome, verdict, facts } = record
  const refuted = facts.find(({ kind, status }) => kind === 'held' && status === 'refuted')
  return {
    form: `${plan.scenario}:${plan.form}`,
    outcome,
    verdict,
    fact: refuted?.name,
    anomalies: anomalyNames(record),
    logs: facts.find(({ name }) => name === LOGS_FACT)?.status,
  }
}

/** Returns true if a try found more than a stall. hashicorp/raft can stall by itself, so a stall does not show a planted mistake. */
export const showsDamage = ({ verdict, fact, anomalies }) =>
  verdict === 'invalid' && (fact !== undefined || anomalies.some((name) => !STALL_NAMES.includes(name)))

/** Each attempt is a list of the summaries of its tries, and its last try decides it. */
export function figuresOf(attempts) {
  const [tries, last] = [attempts.flat(), attempts.map((each) => each.at(-1))]
  const notHeld = last.filter(({ verdict }) => verdict !== 'valid')
  return {
    forms: new Set(last.map(({ form }) => form)).size,
    attempts: last.length,
    held: last.length - notHeld.length,
    violated: last.filter(({ verdict }) => verdict === 'invalid').length,
    tries: tries.length,
    reached: tries.filter(({ outcome }) => outcome !== 'not reached').length,
    logsAgree: tries.filter(({ logs }) => logs === 'proved').length,
    logsContradict: tries.filter(({ logs }) => logs === 'refuted').length,
    notHeld: notHeld.slice(0, 20),
  }
}

export function guarantees(args, out) {
  const { record, status, seconds } = recorded(`guarantees ${args}`, out)
  return { ...figuresOf(record.map((tries) => tries.map(summaryOf))), exitCode: status, seconds }
}
