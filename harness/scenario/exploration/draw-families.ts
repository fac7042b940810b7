/** Draws the fault families of one test, and says why the others cannot be drawn. */
import type { BuiltInFamily } from '../../../nemesis/families/built-in-family.ts'
import { BUILT_IN_FAMILIES } from '../../../nemesis/index.ts'
import { isPossibleTarget } from '../../../nemesis/targets.ts'
import type { Random } from '../../core/random.ts'
import { testedCount } from '../../core/roles.ts'
import type { Draft } from '../draft.ts'
import { toleratesMonotonicSkew, whyNotInjected } from '../possible-families.ts'
import { disclaimerOf, isPromised } from '../promised-faults.ts'
import type { SearchSpace } from './search-space.ts'
import type { RandomTurn } from './turns.ts'

/** Damage after an unspecified fault breaks no promise, so a promised fault is drawn this many times as often. */
const PROMISED_WEIGHT = 3

/** `isImpossible` is set if the system or its runtime cannot inject the fault at all. */
export type WhyNotDrawn = { readonly why: string; readonly isImpossible?: true }

/** Returns the draft with two to four families, or four for a storm. The first takes nodes out, so that every test has failovers or restarts. */
export function withFamilies(
  start: Draft,
  space: SearchSpace,
  { pace, skipsProcedures }: RandomTurn,
  random: Random,
): Draft {
  let draft = start
  const chosen: BuiltInFamily[] = []
  const fitting = BUILT_IN_FAMILIES.filter(({ isProcedure }) => !(isProcedure && skipsProcedures))
  let left = fitting.filter((family) => whyNotDrawn(family, start, space) === undefined)
  const wanted = pace === 'storm' ? 4 : random.integer(2, 4)
  while (chosen.length < wanted && left.length > 0) {
    const outages = left.filter(({ group, needs }) => group === 'partition' || needs.includes('process'))
    // Many bugs need one node that has fallen behind and another that restarts, so the second family is often an outage too.
    const isOutage = outages.length > 0 && (chosen.length === 0 || (chosen.length === 1 && random.integer(0, 1) === 0))
    const family = pickByKind(isOutage ? outages : left, draft, random)
    left = left.filter((each) => each !== family)
    const next = withFamily(draft, family, chosen, space)
    if (next === undefined) continue
    draft = next
    chosen.push(family)
  }
  return draft
}

/** Picks a group first, so that six shapes of partition do not crowd out the one family that changes members. */
function pickByKind(families: readonly BuiltInFamily[], { promises }: Draft, random: Random): BuiltInFamily {
  const kinds = Map.groupBy(families, ({ group, type }) => (group === 'none' ? type : group))
  const weighted = [...kinds.values()].flatMap((kind) =>
    Array<readonly BuiltInFamily[]>(kind.some((each) => isPromised(each, promises)) ? PROMISED_WEIGHT : 1).fill(kind),
  )
  return random.pick(random.pick(weighted))
}

function withFamily(
  draft: Draft,
  family: BuiltInFamily,
  chosen: readonly BuiltInFamily[],
  space: SearchSpace,
): Draft | undefined {
  const { upgradeTo } = space
  const safe = madeSafe(draft, family, space)
  const nemesis = [...chosen, family].map(({ type }) => type).join()
  if (!family.needs.includes('version')) return safe?.with({ nemesis })
  return upgradeTo === undefined ? undefined : safe?.with({ nemesis, upgradeTo })
}

/** If the system gives up a guarantee under this family, returns the draft with the setting that keeps it, or else undefined. */
export function madeSafe(draft: Draft, { type }: BuiltInFamily, { hasFiles }: SearchSpace): Draft | undefined {
  const disclaimer = disclaimerOf(type, draft.promises.rows)
  if (disclaimer === undefined) return draft
  const safe = disclaimer.instead === undefined || hasFiles ? undefined : draft.withSetting(disclaimer.instead)
  return safe && disclaimerOf(type, safe.promises.rows) === undefined ? safe : undefined
}

/** Returns the reason if the family cannot be added to this draft. */
export function whyNotDrawn(family: BuiltInFamily, draft: Draft, space: SearchSpace): WhyNotDrawn | undefined {
  if (family.beyondPromises === true)
    return { why: 'No system promises anything under such a fault, so it is never drawn.' }
  const [lack] = whyNotInjected(family, draft.run.system, draft.run.scenario)
  if (lack !== undefined) return { why: `This is not possible here: ${lack}.`, isImpossible: true }
  const why = whyUnfit(family, draft, space)
  return why === undefined ? undefined : { why }
}

/** Returns the reason if the runtime could inject the family, but the test's size, settings or promises, or the user's options, rule it out. */
function whyUnfit(family: BuiltInFamily, draft: Draft, space: SearchSpace): string | undefined {
  const { system, scenario } = draft.run
  const { needs, targets, minNodes = 1 } = family
  if (needs.includes('clock') && !toleratesMonotonicSkew(system))
    return `${system.name} does not say that it tolerates a skewed monotonic clock.`
  const cluster = { nodes: testedCount(scenario), hasLeader: system.leader !== undefined }
  if (cluster.nodes < minNodes || !targets.some((target) => isPossibleTarget(target, cluster)))
    return 'This needs more nodes.'
  if (madeSafe(draft, family, space) === undefined)
    return `With these settings, ${system.name} promises nothing under such a fault.`
  const endsServer = needs.includes('disk') || (needs.includes('process') && !family.effects?.includes('pauses-node'))
  if (endsServer && !space.keepsData)
    return 'The servers are not known to keep their data through a restart. Give them a folder under `data`, or a volume.'
  if (needs.includes('disk') && !space.hasDiskFaults)
    return 'Disk faults need a helper with more rights. To allow them, add --power-loss.'
  if (needs.includes('version') && withFamily(draft, family, [], space) === undefined)
    return 'Ordeal has no newer version to upgrade to. To name one, add --upgrade-to.'
  return undefined
}
