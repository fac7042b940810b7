/** Handles a name that is given as an argument instead of an option, such as `ordeal run etcd` for `--system etcd`. */
import { existsSync } from 'node:fs'
import { FAULT_FAMILIES } from '../../../nemesis/index.ts'
import { isShipped } from '../../../systems/lookup.ts'
import { UsageError } from '../../core/errors.ts'
import { nearestName } from '../../core/nearest.ts'
import { quoted } from '../../core/replay-command.ts'
import { fileNamed } from '../../plugins/file-named.ts'
import { shippedPlans } from '../../scenario/shipped-plans.ts'
import { WORKLOADS } from '../../workloads/index.ts'

const namesOf = (parts: readonly { readonly name: string }[]) => parts.map(({ name }) => name)

/** Moves the arguments that name systems into `--system`. Arguments for which `isTaken` returns true are left alone. */
export function withSystemArguments<Options extends { readonly system?: string }>(
  args: readonly string[],
  options: Options,
  isTaken: (arg: string) => boolean = () => false,
): readonly [args: readonly string[], options: Options] {
  const systems = args.filter((arg) => !isTaken(arg) && arg.split(',').every(isShipped))
  if (systems.length === 0) return [args, options]
  const system = [...new Set([...systems, options.system ?? []].flat())].join()
  return [args.filter((arg) => !systems.includes(arg)), { ...options, system }]
}

/** Throws UsageError NOT_FOUND if an argument of `ordeal run` is no file, but a name that needs an option or another command. */
export async function refuseMisplacedName(arg: string): Promise<void> {
  const remedy = existsSync(arg) ? undefined : await remedyFor(arg)
  if (remedy === undefined) return
  throw new UsageError('NOT_FOUND', `there is no stored run ${arg}`, { hint: remedy, facts: { path: arg } })
}

async function remedyFor(arg: string): Promise<string | undefined> {
  const { SYSTEMS } = await import('../../../systems/index.ts')
  const { SCENARIOS } = await import('../../../systems/scenarios.ts')
  const [name = ''] = arg.split(/[:,]/)
  if ([...FAULT_FAMILIES.map(({ type }) => type), ...shippedPlans().keys()].includes(name))
    return `To inject these faults, write --nemesis ${quoted(arg)}`
  if (namesOf(WORKLOADS).includes(arg)) return `To run this workload, write --workload ${arg}`
  if (namesOf(SCENARIOS).includes(name)) return `To run this scenario: ordeal guarantees ${quoted(arg)}`
  const file = fileNamed(arg)
  if (file !== undefined) return `For a plan, write --nemesis ${quoted(file)}; for a system, --system ${quoted(file)}`
  const system = nearestName(arg, namesOf(SYSTEMS))
  return system && `Did you mean --system ${system}?`
}
