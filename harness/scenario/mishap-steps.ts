/** Rejects plan steps that imitate an operator (wipe data, run a command) if they hold a password or cannot work on the nodes. */
import type { AsyncCluster } from '../contracts/cluster.ts'
import type { FaultFamily } from '../contracts/nemesis.ts'
import type { PortName } from '../contracts/ports.ts'
import type { MishapStep } from '../core/faults/mishaps.ts'
import { commandOfChange } from '../core/faults/server-change.ts'
import { planMistake } from '../core/plan/mistake.ts'
import type { StepRecord } from '../core/results/step-record.ts'
import { requireStorable } from '../plugins/plan-file.ts'
import { checkRestart } from './check-restarts.ts'
import type { ResolvedScenario } from './parts.ts'

const PORTS: readonly PortName[] = ['data', 'inside', 'server']

/** Wraps a fault family for a dry run. Its steps that wipe data, run commands and so on are checked for secrets and added to `found`. */
export function noteMishaps(family: FaultFamily, found: MishapStep[], run: ResolvedScenario): FaultFamily {
  if (!family.needs.some((port) => PORTS.includes(port))) return family
  const apply: FaultFamily['apply'] = (applied) => {
    const steps = family.apply(applied)
    const mishaps = steps.filter((step): step is MishapStep => 'port' in step && PORTS.includes(step.port))
    for (const command of commandsOf(mishaps)) requireStorable(command.join(' '))
    for (const step of mishaps) if (step.do === 'configure') checkRestart(step.change, run)
    found.push(...mishaps)
    return steps
  }
  return { ...family, apply }
}

export function commandsOf(mishaps: readonly MishapStep[]): readonly (readonly string[])[] {
  return mishaps
    .map((step) =>
      step.do === 'run' ? step.command : step.do === 'configure' ? commandOfChange(step.change) : undefined,
    )
    .filter((command) => command !== undefined)
}

/** Throws UsageError PLAN_MISTAKE if a step is sure to fail. Which node leads is not known yet, so a step on a role must fail on all nodes. */
export async function requireMishapsPossible(
  { nodes, ports }: Pick<AsyncCluster, 'nodes' | 'ports'>,
  { mishaps, steps }: { readonly mishaps: readonly MishapStep[]; readonly steps: readonly StepRecord[] },
): Promise<void> {
  // The start of the nodes may have revealed further secrets.
  for (const command of commandsOf(mishaps)) requireStorable(command.join(' '))
  for (const step of new Map(mishaps.map((each) => [JSON.stringify({ ...each, fault: 0 }), each])).values()) {
    const { text = '', place, named = [] } = steps.find(({ fault }) => fault === step.fault) ?? {}
    const reasons = await Promise.all(nodes.map((node) => ports.obstacle?.(step, node)))
    const isCertain = (node: string) => named.includes(node) || reasons.every(Boolean)
    for (const [i, node] of nodes.entries()) {
      const { why, hint } = reasons[i] ?? {}
      if (why !== undefined && step.nodes.includes(node) && isCertain(node))
        throw planMistake(place, `'${text}' cannot work on ${node}: ${why}`, hint)
    }
  }
}
