/**
 * Expands the matrix of a suite into its cells, each of which is one combination of options to test. `ordeal suite` and
 * the helper for vitest both start here.
 */

import { assignmentsOf } from '../core/configuration.ts'
import { isFindingName } from '../core/doubts/doubt.ts'
import { UsageError } from '../core/errors.ts'
import { hasFields } from '../core/json.ts'
import { isNamedExpectation } from '../core/known-option.ts'
import { dashed, rowsIn } from '../core/option-rows.ts'
import { USERS_CLUSTER } from '../core/options.ts'
import { RISKS, SAFE_RISKS } from '../core/results/risks.ts'
import { takesAnyCluster } from '../execute/guarantees/choose-forms.ts'
import { nemesisLabel } from '../scenario/nemesis-items.ts'
import { CHOSEN_BY_RISKS } from '../scenario/prepare-risks.ts'
import {
  byName,
  CELL_OPTIONS,
  type CellOptions,
  cellOptions,
  combined,
  fieldsOf,
  isPlanValue,
  isSystem,
  textOf,
  valueForm,
} from './cell-options.ts'
import { type Mask, newMask } from './cell-secrets.ts'
import { parseSeeds, RUNS_MAX } from './seeds.ts'

/** The path to a value in a suite's definition, such as ['include', 2]. */
export type ValuePath = readonly (string | number)[]

export type Cell = {
  readonly name: string
  readonly place: ValuePath
  readonly options: Omit<CellOptions, 'name' | 'seeds'>
  /** The seeds to run. If they are absent, the suite draws seeds. */
  readonly seeds?: readonly number[]
}

export type Suite = {
  readonly name?: string
  readonly budget?: string
  readonly cells: readonly Cell[]
}

type Entry = { readonly place: ValuePath; readonly options: CellOptions }

const CELLS_MAX = 10_000
const SUITE_OPTIONS = ['matrix', 'include', 'exclude', 'budget', ...CELL_OPTIONS]
const OF_CLUSTER = ['nodes', ...Object.keys(USERS_CLUSTER)]

/**
 * Expands a suite into cells. `overrides` replace the options of every cell. A UsageError carries the position of the wrong value in `facts.place`.
 * Relative paths in the suite are resolved from `folder`.
 */
export function expandSuite(definition: unknown, overrides: CellOptions = {}, folder = '.'): Suite {
  const { $schema: _, name, budget, matrix, include, exclude, ...rest } = fieldsOf(definition, 'a suite')
  const common = Object.entries(rest)
    .map(([option, value]) => at([option], () => cellOptions({ [option]: value }, SUITE_OPTIONS)))
    .reduce(combined, {})
  const product = matrix === undefined && include !== undefined ? [] : productOf(matrix ?? {})
  const entries = [...without(product, entriesOf(exclude, 'exclude'), common), ...entriesOf(include, 'include')]
  if (entries.length === 0) throw new UsageError('BAD_SUITE', 'the suite has no cell')
  const names = new Set<string>()
  const mask = newMask(folder)
  let runs = 0
  const cells = entries.map((entry) =>
    at(entry.place, () => {
      const cell = cellOf(entry, common, overrides, hasFields(matrix) ? Object.keys(matrix) : [], mask)
      if (names.has(cell.name))
        throw new UsageError('BAD_SUITE', `the cell '${cell.name}' is there twice`, {
          hint: 'Remove one, or give it another `name`.',
        })
      names.add(cell.name)
      runs += cell.seeds?.length ?? 1
      if (runs > RUNS_MAX) throw new UsageError('BAD_SUITE', `the suite has more than ${RUNS_MAX} runs`)
      return cell
    }),
  )
  requireInherited(common, overrides, cells)
  return {
    ...(name !== undefined && { name: at(['name'], () => textOf(name, 'name')) }),
    ...(budget !== undefined && { budget: at(['budget'], () => textOf(budget, 'budget')) }),
    cells,
  }
}

function requireInherited(common: CellOptions, overrides: CellOptions, cells: readonly Cell[]): void {
  const unused = Object.keys({ ...overrides, ...common }).find(
    (option) => !cells.some((cell) => option in cell || option in cell.options),
  )
  if (unused === undefined) return
  const isFlag = unused in overrides
  throw new UsageError(
    'BAD_SUITE',
    `the option ${isFlag ? `--${dashed(unused)}` : unused} applies to no cell of this suite`,
    {
      hint: 'Leave it out.',
      facts: isFlag ? { isFlag } : { place: [unused] },
    },
  )
}

function at<Value>(place: ValuePath, read: () => Value): Value {
  try {
    return read()
  } catch (error) {
    if (!(error instanceof UsageError)) throw error
    const { code, message, hint, facts } = error
    throw new UsageError(code, message, { ...(hint && { hint }), facts: { place, ...facts } })
  }
}

function entriesOf(list: unknown, field: string): readonly Entry[] {
  return [list ?? []].flat().map((given, i) => entryAt([field, i], given))
}

function entryAt(place: ValuePath, given: unknown): Entry {
  return { place, options: at(place, () => cellOptions(given)) }
}

/**
 * Returns every combination of the matrix's values. An error about a combination points to the line of its value in the
 * matrix's first list.
 */
function productOf(matrix: unknown): readonly Entry[] {
  let product: readonly Entry[] = [{ place: [], options: {} }]
  for (const [axis, list] of Object.entries(at(['matrix'], () => fieldsOf(matrix, 'matrix')))) {
    const values = [list].flat().map((value, i) => {
      const isMapping = valueForm(axis) === 'mapping'
      const setsSeveral =
        hasFields(value) && !isSystem(value) && !isPlanValue(value) && (!isMapping || hasFields(value[axis]))
      return entryAt(['matrix', axis, i], setsSeveral ? value : { [axis]: value })
    })
    const facts = { place: ['matrix', axis] }
    if (values.length === 0) throw new UsageError('BAD_SUITE', `the axis ${axis} has no value`, { facts })
    if (product.length * values.length > CELLS_MAX)
      throw new UsageError('BAD_SUITE', `the matrix has more than ${CELLS_MAX} cells`, { facts })
    product = product.flatMap(({ place, options }) =>
      values.map((value) => ({
        place: place.length > 0 ? place : value.place,
        options: combined(options, value.options),
      })),
    )
  }
  return product
}

function without(product: readonly Entry[], excluded: readonly Entry[], common: CellOptions): readonly Entry[] {
  const matches = (cell: Entry, pattern: Entry) => {
    const [options, { system }] = [combined(common, cell.options), pattern.options]
    if (isSystem(system) && isSystem(options.system) && system !== options.system) return false
    const parts = optionWords(options)
    return optionWords(pattern.options).every((part) => parts.includes(part))
  }
  const idle = excluded.find((pattern) => !product.some((cell) => matches(cell, pattern)))
  if (idle !== undefined) {
    const wanted = optionWords(newMask()(idle.options)).join(' ')
    throw new UsageError('BAD_SUITE', `exclude: no cell of the matrix has ${wanted}`, { facts: { place: idle.place } })
  }
  return product.filter((cell) => !excluded.some((pattern) => matches(cell, pattern)))
}

function optionWords(options: CellOptions): readonly string[] {
  return Object.entries(options).flatMap(([key, value]) =>
    valueForm(key) === 'mapping' ? assignmentsOf(value as CellOptions['settings']) : `${key}=${byName(value)}`,
  )
}

/**
 * Builds a cell from its own options, the suite's top-level options and the overrides. The last two are dropped where
 * they do not apply, such as `time` for a directed scenario. If one of the cell's own options does not apply, it throws
 * UsageError.
 */
function cellOf(
  { place, options: own }: Entry,
  common: CellOptions,
  overrides: CellOptions,
  axes: readonly string[],
  mask: Mask,
): Cell {
  const all = combined(inheritedBy(own, common), own)
  requireFitting(own, all)
  const ownOnly = notInherited(all)
  const valid = validFor(all)
  const picked = (options: CellOptions, keeps: (option: string) => boolean) =>
    Object.entries(options).filter(([option]) => keeps(option))
  const fitting = (options: CellOptions): CellOptions =>
    Object.fromEntries([
      ...picked(options, (option) => valid.includes(option) && !ownOnly.includes(option)),
      ...picked(own, (option) => ownOnly.includes(option)),
    ])
  const {
    name = nameOf(mask(fitting(all)), mask(own, all.compose), axes),
    seeds,
    ...options
  } = fitting(combined(all, overrides))
  return { name, place, options, ...(seeds !== undefined && { seeds: parseSeeds(seeds) }) }
}

/**
 * Returns the suite's options as one cell inherits them. A cell with its own `expect` inherits no known anomalies. If it names what it expects, it
 * still inherits the known crashes and other findings, which may occur beside that.
 */
function inheritedBy({ expect }: CellOptions, common: CellOptions): CellOptions {
  if (expect === undefined) return common
  const { known = {}, ...rest } = common
  const findings = Object.entries(known).filter(([name]) => isFindingName(name) && isNamedExpectation(expect))
  return findings.length === 0 ? rest : { ...rest, known: Object.fromEntries(findings) }
}

/** Returns the names of the suite's options that this cell does not inherit, because it chooses its own workload, pace or cluster. */
function notInherited({ campaign, scenario, nemesis }: CellOptions): readonly string[] {
  if (nemesis === RISKS || nemesis === SAFE_RISKS) return CHOSEN_BY_RISKS
  if (campaign === true) return ['workload']
  return scenario === undefined || takesAnyCluster(scenario) ? [] : OF_CLUSTER
}

const KIND_NAMES = {
  campaign: 'a campaign',
  exploration: 'an exploration',
  run: 'a run',
  scenario: 'a scenario',
}

function kindOf({ campaign, explore, scenario }: CellOptions): keyof typeof KIND_NAMES {
  if (campaign === true) return 'campaign'
  if (explore === true) return 'exploration'
  return scenario === undefined ? 'run' : 'scenario'
}

function validFor(cell: CellOptions): readonly string[] {
  return rowsIn(`${kindOf(cell)} cell`).map(({ key }) => key)
}

/**
 * Throws UsageError UNKNOWN_OPTION if a suite's test configuration (a cell) has an option that does not apply to it,
 * such as `time` for a directed scenario.
 */
export function requireFitting(options: CellOptions, cell: CellOptions = options): void {
  const valid = validFor(cell)
  const unfit = Object.keys(options).find((option) => !valid.includes(option))
  if (unfit === undefined) return
  throw new UsageError('UNKNOWN_OPTION', `${KIND_NAMES[kindOf(cell)]} has no option ${unfit}`, {
    hint: `Valid values: ${valid.join(', ')}`,
  })
}

const BARE = ['system', 'version', 'image', 'scenario', 'workload'] as const

/**
 * Builds a cell's name without suite-wide options such as `time`, so that a baseline still finds the cell after they
 * change.
 */
function nameOf(all: CellOptions, own: CellOptions, axes: readonly string[]): string {
  const unnamed = ['seeds', 'plugin', 'standard'].filter((option) => !axes.includes(option))
  const named: readonly string[] = [...BARE, 'nemesis', 'campaign', 'explore', 'settings', 'known', ...unnamed]
  const others = Object.fromEntries(Object.entries(own).filter(([option]) => !named.includes(option)))
  const parts = [
    ...BARE.flatMap((option) => byName(all[option]) ?? []),
    ...(all.nemesis === undefined ? [] : [nemesisLabel(all.nemesis)]),
    ...(all.campaign === true ? ['campaign'] : []),
    ...(all.explore === true ? ['exploration'] : []),
    ...assignmentsOf(all.settings).toSorted(),
    ...optionWords(others).toSorted(),
  ]
  return parts.join(' ') || 'default'
}
