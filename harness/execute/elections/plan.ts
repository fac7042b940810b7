/**
 * Turns the options of `ordeal elections` into planned runs. Every wrong option is refused here, before anything runs.
 */
import { FAULT_FAMILIES } from '../../../nemesis/index.ts'
import { ALGORITHMS } from '../../../systems/elections/index.ts'
import { SYSTEMS } from '../../../systems/index.ts'
import { systemNamed } from '../../../systems/lookup.ts'
import { hasImages } from '../../contracts/system.ts'
import { UsageError } from '../../core/errors.ts'
import { unknownName } from '../../core/nearest.ts'
import { integer, SEED_MAX } from '../../core/option-values.ts'
import { loadNamed } from '../../plugins/plugins-of-options.ts'
import type { PreparedRun } from '../../scenario/prepare-run.ts'
import { partsOfOptions, scenarioFromOptions } from '../../scenario/scenario-options.ts'
import { DEFECT_SEEDS, type MixedSeeds } from './mixed.ts'
import { MIXED } from './seeds.ts'

export type ElectionOptions = {
  readonly real?: boolean
  readonly image?: string
  readonly nemesis: string
  readonly seeds: string
  readonly seed: string
  readonly time: string
  readonly defects: boolean
  readonly out: string
  readonly json?: boolean
}

export type PreparedElections = {
  readonly faults: readonly string[]
  readonly mixed: MixedSeeds
  /** Each of these runs tests one system with one fault family, which targets the leader. */
  readonly singles: readonly PreparedRun[]
  readonly leftOut: readonly string[]
}

const SEEDS_MAX = 1_000_000

export async function planElections(named: readonly string[], options: ElectionOptions): Promise<PreparedElections> {
  const { real = false, image, time } = options
  const seeds = integer('seeds', options.seeds, 1, SEEDS_MAX)
  const first = integer('seed', options.seed, 0, SEED_MAX + 1 - Math.max(seeds, DEFECT_SEEDS))
  const faults = faultsOf(options.nemesis)
  const tools = real ? SYSTEMS.filter(({ election, runtime }) => election && runtime === 'containers') : []
  const simulated = ALGORITHMS.map(({ name }) => name)
  const systems = [
    ...new Set([...(named.length > 0 ? named : simulated), ...tools.filter(hasImages).map(({ name }) => name)]),
  ]
  if (image !== undefined && systems.length > 1)
    throw new UsageError('BAD_OPTION', '--image needs exactly one system', { hint: 'Name the system of that image.' })
  const singles: PreparedRun[] = []
  for (const system of systems) {
    const { options: loaded, plugins } = await loadNamed({
      system,
      workload: 'leadership',
      time,
      ...(image !== undefined && { image }),
    })
    const parts = partsOfOptions(loaded)
    // The table has one row for each name, so a second system of that name is refused here.
    const { name } = systemNamed(parts.system.name)
    const families = faults.filter((fault) => fault !== MIXED)
    if (families.length === 0 && !simulated.includes(name))
      throw new UsageError('BAD_OPTION', `mixed faults are for the simulated algorithms, not for ${name}`, {
        hint: 'Name fault families, as in --nemesis kill,pause,partition.',
      })
    for (const family of families) {
      const scenario = scenarioFromOptions({ ...loaded, nemesis: `${family}:leader` }, first)
      singles.push({ ...parts, scenario, nemeses: [], plugins })
    }
  }
  const algorithms = faults.includes(MIXED) ? ALGORITHMS.filter(({ name }) => systems.includes(name)) : []
  const leftOut = tools
    .filter(({ name }) => !systems.includes(name))
    .map(({ name }) => `${name} needs an image of yours: ordeal elections ${name} --image REFERENCE`)
  return { faults, mixed: { algorithms, first, seeds, searchesDefects: options.defects }, singles, leftOut }
}

function faultsOf(list: string): readonly string[] {
  const valid = [MIXED, ...FAULT_FAMILIES.filter(({ targets }) => targets.includes('leader')).map(({ type }) => type)]
  const faults = [...new Set(list.split(',').map((name) => name.trim()))]
  const wrong = faults.find((fault) => !valid.includes(fault))
  if (wrong !== undefined) throw unknownName('BAD_OPTION', 'value of --nemesis:', wrong, valid)
  return faults
}
