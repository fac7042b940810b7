/** Finds what a user meant by an item of `--nemesis` that ordeal does not know, or cannot inject into this system. */
import { FAULT_FAMILIES, faultFamily } from '../../nemesis/index.ts'
import { familiesMeantBy } from '../../nemesis/other-names.ts'
import type { System } from '../contracts/system.ts'
import { UsageError } from '../core/errors.ts'
import { nearestName, unknownName } from '../core/nearest.ts'
import { quoted } from '../core/replay-command.ts'
import type { Scenario } from '../core/scenario.ts'
import { fileNamed } from '../plugins/file-named.ts'
import { type FaultSite, whyNotInjected } from './possible-families.ts'

/** Returns the error for a name that is not among the `valid` families and plans. */
export function unknownNemesis(name: string, valid: readonly string[], system: System, cluster: FaultSite): UsageError {
  const error = unknownName('UNKNOWN_NEMESIS', 'nemesis', name, valid)
  const file = fileNamed(name)
  const hint =
    file === undefined
      ? nearestName(name, valid) === undefined && meaningHint(name, system, cluster)
      : `To use your file, give its path: --nemesis ${quoted(file)}`
  return hint ? new UsageError(error.code, error.message, { hint, facts: error.facts }) : error
}

function meaningHint(name: string, system: System, cluster: FaultSite): string | undefined {
  const [first] = familiesMeantBy(name)
  if (first === undefined) return undefined
  const possible = possibleFor(name, system, cluster)
  const advice =
    possible.length === 0
      ? `The nearest fault is '${first}', but ${whyNotInjected(faultFamily(first), system, cluster).join(', and ')}.`
      : `For ${system.name}, use ${possible.length > 1 ? 'one or more of these: ' : ''}--nemesis ${possible.join()}`
  return `${advice}\n\`ordeal list nemeses\` describes all faults.`
}

/** Suggests similar fault families for each requested built-in one that this system does not support. */
export function substitutesOf(scenario: Scenario & FaultSite, system: System): readonly string[] {
  const asked = FAULT_FAMILIES.filter(({ type }) => scenario.nemeses.some(({ family }) => family === type))
  return asked.flatMap((family) => {
    if (whyNotInjected(family, system, scenario).length === 0) return []
    const others = possibleFor(family.type, system, scenario)
    return others.length === 0
      ? []
      : `${system.name} does not support '${family.type}' here; use --nemesis ${others.join()}`
  })
}

function possibleFor(name: string, system: System, cluster: FaultSite): readonly string[] {
  return familiesMeantBy(name).filter((type) => whyNotInjected(faultFamily(type), system, cluster).length === 0)
}
