/** Picks a random workload, and that workload's settings, for one generated test of a campaign. */
import type { Settings } from '../../../contracts/options.ts'
import type { Random } from '../../../core/random.ts'
import { campaignLoad, REGISTER } from '../campaign-loads.ts'
import { weighted } from './chances.ts'
import type { CampaignSubject, DrawOptions } from './draw-options.ts'

export function drawWorkload(
  { workloads }: CampaignSubject,
  { standard, workload }: DrawOptions,
  random: Random,
): { readonly name: string; readonly settings: Settings } {
  const choices = workloads.map((name) => [campaignLoad(name).weight, name] as const)
  const name = standard === true ? REGISTER : (workload ?? weighted(random, choices))
  const drawn = Object.entries(campaignLoad(name).settings ?? {})
  return { name, settings: Object.fromEntries(drawn.map(([each, values]) => [each, random.stream(each).pick(values)])) }
}
