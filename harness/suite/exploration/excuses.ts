/** Says whether a finding of an exploration breaks a promise. A fault that no promise covers excuses nothing by merely coming first. */
import { asSentence, counted, listed } from '../../../reports/format.ts'
import { familyIn } from '../../../reports/suspects/fault-steps.ts'
import { periodOfDoubt } from '../../../reports/suspects/finding-period.ts'
import { faultsUntil } from '../../../reports/suspects/suspect-faults.ts'
import { chosenFileSystem } from '../../contracts/file-system.ts'
import type { System } from '../../contracts/system.ts'
import { doubtsOf } from '../../core/doubts/doubt.ts'
import { INTERFERENCE } from '../../core/doubts/unjudged.ts'
import type { Occurrence } from '../../core/results/exploration.ts'
import { longestFaultMs } from '../../core/results/longest-fault.ts'
import { mayComeFromOverload, overloadSentence } from '../../core/results/overload.ts'
import type { RunRecord } from '../../core/results/record.ts'
import { EXITED, type ScriptRecord } from '../../core/results/script-record.ts'
import type { ShrunkPlan } from '../../core/results/shrunk-plan.ts'
import type { FinishedRun } from '../../execute/finished-run.ts'
import { periodOf } from '../../execute/shrink/suspects.ts'
import { isUnpromised } from '../../scenario/promised-faults.ts'

type Judged = Pick<FinishedRun, 'record' | 'history'>
type Named = Pick<Occurrence, 'name' | 'kind'>
type EarlierFault = { readonly fault: number; readonly type: string; readonly mayExcuse: boolean }
type Circumstances = Pick<Occurrence, 'faultsBefore' | 'unspecified' | 'uncovered' | 'isAfterStrictLoss'>

/** A replica needs about this long to reconnect and to catch up after a fault. */
const CATCH_UP_MS = 2_000
/** A crash may stay away from a try by chance. A fault counts as needed only if the chance of all misses without it is at most this. */
const LUCK_MAX = 0.1

export function circumstancesOf(finding: Named, run: Judged, system: System): Circumstances {
  const { record } = run
  const before = faultsBefore(finding, run)
  const uncovered = uncoveredAmong(before, record, system)
  // No fault allows a programming error, so a crash counts until tries have shown that it needs such a fault.
  const isExcused = uncovered.length > 0 && finding.kind !== 'crash'
  const unspecified =
    whyOpen(finding, record, () => withRestarts(record, system), system) ??
    (isExcused ? `${notCovered(uncovered, system)}, which came before it.` : whyDisturbed(finding, record))
  return {
    faultsBefore: before.length,
    ...(unspecified && { unspecified }),
    ...(uncovered.length > 0 && { uncovered }),
    ...(hasStrictLoss(before, record, system) && { isAfterStrictLoss: true }),
  }
}

/** Only ordeal's own trouble and the system's list of guarantees can excuse what a form has found, since its faults are all promised. */
export function whyOfAttempt(finding: Named, record: ScriptRecord, system: System): string | undefined {
  return whyOpen(finding, record, () => [], system) ?? whyDisturbed(finding, record)
}

/** Returns why a crash breaks no promise, if its smallest plan missed it too often for luck when an uncovered fault was left out. */
export function whyOfUncovered(
  uncovered: readonly string[],
  { runs, counts }: Pick<ShrunkPlan, 'runs' | 'counts'>,
  system: System,
): string | undefined {
  const missRate = 1 - runs.hits / (runs.tries + 1)
  for (const { kind, text, without } of counts.parts) {
    // The text of a fault begins with its family.
    const family = uncovered.find((type) => kind === 'fault' && text.startsWith(`${type} `))
    if (family !== undefined && without.hits === 0 && missRate ** without.tries <= LUCK_MAX)
      return `${notCovered([family], system)}, without which it came in none of ${counted(without.tries, 'try', 'tries')}.`
  }
  return undefined
}

function notCovered(faults: readonly string[], { name, promises }: System): string {
  return `${promises.length === 0 ? "Raft's promises" : `The promises of ${name}`} do not cover ${listed(faults)}`
}

/** Returns the faults that had begun when the finding was complete. */
function faultsBefore({ name, kind }: Named, { record, history }: Judged): readonly EarlierFault[] {
  const period =
    kind === 'failure' ? periodOfDoubt(record, { code: name }) : periodOf(record, history, { name, kind, checker: '' })
  // A server must not crash or exit because of what happens to a peer, whatever that is.
  const own = kind === 'crash' || name === EXITED ? period.nodes : undefined
  return faultsUntil(record, period.toNs).map(({ summary: { fault, type, nodes } }) => ({
    fault,
    type,
    mayExcuse: own === undefined || nodes.some((node) => own.includes(node)),
  }))
}

function uncoveredAmong(faults: readonly EarlierFault[], record: RunRecord, system: System): readonly string[] {
  const promises = { rows: record.declared?.promises ?? [], all: system.promises }
  const types = new Set(faults.filter(({ mayExcuse }) => mayExcuse).map(({ type }) => type))
  return [...types].filter((type) => isUnpromised(familyIn(record, type) ?? { type }, promises))
}

/** Returns true if one of the faults cut the power of disks that keep only what POSIX promises. */
function hasStrictLoss(faults: readonly EarlierFault[], { scenario, disks }: RunRecord, system: System): boolean {
  if (chosenFileSystem(system, scenario.settings) !== 'posix') return false
  return faults.some(({ fault }) => disks?.powerLosses?.some((loss) => loss.fault === fault))
}

/** A server that a fault has stopped is away until it has started again, which may take far longer than the fault. */
function withRestarts(record: RunRecord, system: System): RunRecord['faults'] {
  const restartMs = system.moments?.(record.scenario.settings).paceMs ?? CATCH_UP_MS
  return record.faults.map((fault) => {
    const { healed } = fault.phases
    const hasRestart = healed !== undefined && familyIn(record, fault.type)?.effects?.includes('stops-node')
    return hasRestart ? { ...fault, phases: { ...fault.phases, healed: healed + restartMs * 1e6 } } : fault
  })
}

/** Returns the reason if the system leaves open whether the broken guarantee holds. */
function whyOpen(
  { name }: Named,
  { declared }: Pick<RunRecord, 'declared'>,
  faultsOf: () => RunRecord['faults'],
  system: System,
): string | undefined {
  const open = declared?.promises?.find(({ promised, explains: { anomalies, after } = {} }) => {
    const hasCause = after === undefined || longestFaultMs(faultsOf(), after.faults, CATCH_UP_MS) > after.ms
    return promised === 'unspecified' && anomalies?.includes(name) && hasCause
  })
  return open && `${system.name} does not say whether this holds: “${open.guarantee}”.`
}

/** If ordeal itself was in trouble, a system that seemed slow or silent proves nothing. Mere load excuses no exit. */
function whyDisturbed(finding: Named, record: Pick<RunRecord, 'overload' | 'results'>): string | undefined {
  if (mayComeFromOverload(record, finding)) return asSentence(overloadSentence(record.overload ?? ''))
  const trouble = doubtsOf(record).find(
    ({ code }) => code in INTERFERENCE && (code !== 'busy-machine' || finding.name !== EXITED),
  )
  return finding.kind === 'failure' ? trouble && asSentence(trouble.sentence) : undefined
}
