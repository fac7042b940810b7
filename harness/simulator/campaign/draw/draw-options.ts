/** The options that constrain the cases of a campaign, and the system and fault families that cases are drawn for. */
import type { FaultFamily } from '../../../contracts/nemesis.ts'
import type { Settings } from '../../../contracts/options.ts'
import type { SimSystem } from '../../../contracts/sim-system.ts'
import type { PromiseRow } from '../../../contracts/system-facts.ts'

export type DrawOptions = {
  /** The settings that are fixed for every case. All other settings are drawn at random. */
  readonly settings: Settings
  /** The number of nodes in every case. If it is absent, the number is drawn at random. */
  readonly nodes?: number
  /** The workload of every case. If it is absent, the workload is drawn at random. */
  readonly workload?: string
  /** If true, each seed generates a register test that stays the same in every version of ordeal. */
  readonly standard?: boolean
}

/** The system under test in a campaign, and the faults that may be used on it. */
export type CampaignSubject = {
  readonly system: Pick<
    SimSystem,
    'name' | 'options' | 'promises' | 'nodes' | 'leader' | 'isolation' | 'raft' | 'moments'
  >
  /** The fault families that the simulator supports. */
  readonly families: readonly FaultFamily[]
  /** The names of the workloads that campaigns can run on the system. There is at least one. */
  readonly workloads: readonly string[]
}

const LINEARIZABILITY = 'linearizability'
/**
 * The name of the setting that enables a deliberate bug. It is ignored when the system's documented guarantees are
 * looked up, so a system with a bug is checked against the same guarantees.
 */
export const BUG_SETTING = 'bug'

/**
 * Returns true if one of the system's documented guarantees applies to these settings. A setting that the guarantee
 * does not name may have any value.
 */
function appliesTo({ settings }: PromiseRow, drawn: Settings): boolean {
  return settings.every((text) => {
    const [name = '', value] = text.split('=')
    return name === BUG_SETTING || drawn[name] === undefined || drawn[name] === value
  })
}

type Promising = Pick<SimSystem, 'promises' | 'isolation'>

/**
 * Returns the system's promises about its main guarantee that apply to these settings. That guarantee is
 * linearizability, or the isolation level of a system that has only transactions.
 */
function rowsOf({ promises, isolation }: Promising, settings: Settings): readonly PromiseRow[] {
  const isLinearizable = promises.some(({ guarantee }) => guarantee === LINEARIZABILITY)
  const guarantee = isLinearizable ? LINEARIZABILITY : isolation?.(settings)
  return promises.filter((row) => row.guarantee === guarantee && appliesTo(row, settings))
}

/**
 * Returns true if the system promises linearizability (or its isolation level) with these settings under some faults,
 * and none of its documented limitations withdraws that promise.
 */
export function arePromised(system: Promising, settings: Settings): boolean {
  const rows = rowsOf(system, settings)
  return rows.some(({ promised }) => promised === 'promised') && rows.every(({ promised }) => promised === 'promised')
}

/** Returns the kinds of fault under which the system promises linearizability (or its isolation level) with these settings. */
export function promisedFaults(system: Promising, settings: Settings): readonly string[] {
  const rows = rowsOf(system, settings)
  return [...new Set(rows.flatMap(({ promised, faults }) => (promised === 'promised' ? faults : [])))]
}
