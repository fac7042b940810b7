/** Generates the random plan of `--nemesis aimed`: chains of event-triggered faults, with a pause after each, until the run ends. */
import { AIMED, type Moment, stepsOfChain } from '../../harness/core/plan/aimed.ts'
import type { FaultPlan, PlanStep } from '../../harness/core/plan/step.ts'
import { Random } from '../../harness/core/random.ts'
import { type AimSetting, drawChain, possibleCauses } from './draw-chain.ts'

/** At most this many chains of faults are drawn. A longer run repeats them from the start. */
const CHAINS_MAX = 500

/** Draws the plan's chains of faults. With the same seed, a longer run begins with the same chains as a shorter one. */
export function aimedPlan(setting: AimSetting, seed: number, timeMs: number): FaultPlan {
  const { paceMs, moments } = setting
  const random = Random.stream(seed, AIMED)
  const momentOf = (name: string) => moments.find((moment) => moment.name === name) as Moment
  // Events caused by client traffic occur all the time, so they get half the weight as the start of a sequence of faults.
  const causes = possibleCauses(setting).flatMap((cause) => (cause === 'load' ? [cause] : [cause, cause]))
  const steps: PlanStep[] = []
  // Each chain of faults and the pause after it take more than twice `paceMs`, so this many chains fill the run.
  for (let i = 0; i < Math.min(CHAINS_MAX, timeMs / (2 * paceMs)); i++) {
    const restNs = (i === 0 ? 1 : 2) * paceMs * 1e6
    steps.push({ action: { do: 'wait', ns: restNs }, awaitsRecovery: true })
    steps.push(...stepsOfChain(drawChain(random.pick(causes), setting, random), momentOf))
  }
  return { name: AIMED, isAimed: true, body: [{ times: 'forever', action: { do: 'steps', bodies: [steps] } }] }
}
