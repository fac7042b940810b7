/** Works out whether a run could expose its risky settings, and the command that tries them. */
import { assignmentsOf, only } from './configuration.ts'
import { isOwnCode } from './own-code.ts'
import { flagsText, replayOptions } from './replay-command.ts'
import type { Declared } from './results/declared.ts'
import { RISKS, type RiskWarnings, risksIn } from './results/risks.ts'
import type { Scenario } from './scenario.ts'

/** `faults` has the families that the run injected or, for a dry run, would inject. */
export function riskWarnings(
  scenario: Scenario,
  declared: Declared | undefined,
  faults: readonly string[],
): { readonly risks?: RiskWarnings } {
  const inForce = risksIn(declared).map(({ settings, guarantee, instead, exposedBy, promised }) => {
    const hasFault = exposedBy.faults?.some((family) => faults.includes(family)) ?? true
    const hasPlan = scenario.plans?.some(({ from }) => from === exposedBy.nemesis) ?? false
    const hasWorkload = exposedBy.workloads?.includes(scenario.workload) ?? true
    const couldShow = hasWorkload && (hasFault || hasPlan)
    return { settings, guarantee, instead, couldShow, ...(promised === 'unspecified' && { promised }) }
  })
  return inForce.length === 0 ? {} : { risks: { inForce, command: risksCommand(scenario, declared, RISKS) } }
}

const OF_CLUSTER =
  /Config$|^(plugin|system|version|image|nodes|attach|compose|env|others|servers|port|client|before|kill|start)$/

/** Returns the command that runs this nemesis on the scenario's cluster and configuration. */
export function risksCommand(scenario: Scenario, declared: Declared | undefined, nemesis: string): string {
  const cluster = only(replayOptions(scenario), (name) => OF_CLUSTER.test(name))
  const set =
    scenario.configuration?.set ?? only(scenario.settings, (name, value) => value !== declared?.defaults[name])
  const workload = isOwnCode(scenario) || scenario.producers || scenario.app ? undefined : scenario.workload
  return `ordeal run ${flagsText({ ...cluster, set: assignmentsOf(set), workload, nemesis })}`
}
