/** The command line, suites, vitest and bisect all run directed scenarios through this file. */
import { countsOf, type FormAttempts, formOf, type Tries } from '../../../reports/form-attempts.ts'
import type { ContainerSystem } from '../../contracts/container-system.ts'
import type { Observer } from '../observer.ts'
import { Waits } from '../waits.ts'
import { attemptInContainers } from './container-attempts.ts'
import type { PreparedAttempt } from './plan-attempts.ts'
import { simulateAndKeep } from './simulated-attempt.ts'
import { type SimulatedForm, simulatedForms } from './simulated-attempts.ts'

export type FormResult = {
  readonly attempts: FormAttempts
  /** The data that `--json` prints for this form (one variant of a directed scenario). */
  readonly json: unknown
}

/**
 * Runs each form (variant of a scenario) `repeat` times, stores the attempts below `out`, and yields each form's
 * results. Rejects as `executeRun` does.
 */
export async function* runForms(
  plans: readonly PreparedAttempt[],
  { repeat, out }: { readonly repeat: number; readonly out: string },
  observer: Observer,
): AsyncGenerator<FormResult> {
  const simulated = plans.filter(({ system }) => system.runtime === 'sim')
  for await (const form of simulatedForms(simulated, { repeat, out }, observer))
    yield { attempts: form, json: [jsonOf(form)] }
  for (const each of plans) {
    const { system, plan, scenario } = each
    if (system.runtime === 'sim') continue
    const attempts: Tries[] = []
    for (let i = 1; i <= repeat; i++) {
      const label = `${scenario.name}:${plan.form}${repeat === 1 ? '' : ` ${i}/${repeat}`}`
      attempts.push(await labelledAttempt(label, { ...each, system }, out, observer))
    }
    yield { attempts: formOf(plan, attempts), json: attempts.map((tries) => tries.map(({ record }) => record)) }
  }
}

/** Repeats a stored try. The simulator repeats exactly that try, and a real cluster gets the usual number of tries. */
export async function repeatTry(prepared: PreparedAttempt, out: string, observer: Observer): Promise<Tries> {
  const { system, plan } = prepared
  if (system.runtime === 'sim') return [simulateAndKeep(prepared, out, observer)]
  return labelledAttempt(`${plan.scenario}:${plan.form}`, { ...prepared, system }, out, observer)
}

function labelledAttempt(
  label: string,
  prepared: PreparedAttempt & { readonly system: ContainerSystem },
  out: string,
  observer: Observer,
): Promise<Tries> {
  const waits = new Waits(observer)
  const onStep = (text: string) => waits.observer.onStep?.(`${label}${text}`)
  return attemptInContainers(prepared, prepared.system, out, { ...waits.observer, onStep }).finally(() => waits.stop())
}

/**
 * Builds the `--json` output for simulated attempts. It has only counts and folders, because thousands of full records
 * would take gigabytes.
 */
function jsonOf({ plan, results, kept }: SimulatedForm) {
  return { plan, ...countsOf(results), kept: kept.flatMap((tries) => tries.map(({ folder }) => folder)) }
}
