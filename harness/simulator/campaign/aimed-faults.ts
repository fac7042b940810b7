/** Runs the event-triggered (aimed) faults of a case as a plan. If an event never occurs, the rest of its chain of faults is skipped. */
import { withCommonMoments } from '../../../nemesis/aimed/common-moments.ts'
import { PlanRunner } from '../../../nemesis/interpreter/runner.ts'
import type { Host } from '../../../nemesis/tasks/ask.ts'
import type { Case } from '../../core/case.ts'
import { UsageError } from '../../core/errors.ts'
import { unknownName } from '../../core/nearest.ts'
import { nodeNames } from '../../core/node-names.ts'
import { type Moment, planOfChains, type Strike } from '../../core/plan/aimed.ts'
import { completeParameters } from '../../core/plan/parameters.ts'
import { LaterHost } from '../../run/drive/actors.ts'
import type { CaseParts } from './case-parts.ts'

export type AimedFaults = {
  readonly runner: PlanRunner
  begin(host: Host): void
  /** Throws UsageError CASE_FORMAT if an event-triggered fault turned out to be impossible on this cluster. */
  assertNoMistake(): void
}

/** Prepares a test case's event-triggered faults, if it has any. Throws UsageError CASE_FORMAT for an unknown fault, parameter or event. */
export function aimedFaultsOf(planned: Case, { system, families }: CaseParts): AimedFaults | undefined {
  const { aimed, nodes, seed, settings, timeNs } = planned
  if (aimed === undefined) return undefined
  const hasLeader = system.leader !== undefined
  const { moments } = withCommonMoments(system.moments?.(settings), hasLeader)
  const strikes = aimed.flatMap((chain) => chain.strikes)
  // Shrinking may reset the setting that enabled a fault's trigger. The trigger stays valid, but never fires.
  const names = [...new Set([...moments.map(({ name }) => name), ...system.marks])]
  for (const strike of strikes) checkStrike(strike, families, names)
  const momentOf = (name: string): Moment =>
    moments.find((moment) => moment.name === name) ?? { name, cause: 'load', trigger: { on: 'mark', name } }
  const host = new LaterHost(nodeNames(nodes))
  const family = (type: string) => families.find((each) => each.type === type)
  const runner = new PlanRunner(host, { hasLeader, seed, family, timeNs })
  return {
    runner,
    begin(driver) {
      host.driver = driver
      const triggers = strikes.flatMap(({ moment }) => (moment === undefined ? [] : momentOf(moment).trigger))
      runner.start([planOfChains(aimed, momentOf)], triggers)
    },
    assertNoMistake() {
      const mistake = runner.log.doubts.find(({ isMistake }) => isMistake === true)
      if (mistake !== undefined) throw wrongStrike(mistake.sentence)
    },
  }
}

function checkStrike(strike: Strike, families: CaseParts['families'], moments: readonly string[]): void {
  const family = families.find(({ type }) => type === strike.family)
  if (family === undefined)
    throw unknownName(
      'CASE_FORMAT',
      'fault family',
      strike.family,
      families.map(({ type }) => type),
    )
  if (strike.moment !== undefined && !moments.includes(strike.moment))
    throw unknownName('CASE_FORMAT', 'moment', strike.moment, moments)
  try {
    completeParameters(family, strike.parameters, {})
  } catch (error) {
    throw error instanceof UsageError ? wrongStrike(error.message) : error
  }
}

function wrongStrike(why: string): UsageError {
  return new UsageError('CASE_FORMAT', `an aimed strike of the case cannot work: ${why}`, {
    hint: 'Correct or remove that strike under `aimed` in case.json.',
  })
}
