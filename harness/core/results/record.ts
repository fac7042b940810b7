/**
 * The record of a run is stored as record.json. Reports are computed from the record alone, plus the history for
 * charts, and can never change it.
 */

import type { Crashes } from '../crash.ts'
import type { Doubt } from '../doubts/doubt.ts'
import type { EventBridgeRecord } from '../eventbridge.ts'
import type { AppliedDetail } from '../faults/applied-detail.ts'
import type { OwnFamilies } from '../faults/conduct.ts'
import type { FaultPhase, PlannedFault } from '../faults/fault.ts'
import type { Json } from '../json.ts'
import type { Conditions, OutageSummary } from '../outages/outage.ts'
import type { Terms } from '../raft/terms.ts'
import type { Scenario } from '../scenario.ts'
import type { CheckResult, Verdict } from '../verdict.ts'
import type { ErrorClass, FaultAvailability } from './availability.ts'
import type { ClientPrograms } from './client-record.ts'
import type { ClosingRecord } from './closing.ts'
import type { Confirmation } from './confirmation.ts'
import type { CrashPointsRecord, ServiceLink } from './crash-points.ts'
import type { Declared } from './declared.ts'
import type { DiskSummary } from './disk-record.ts'
import type { ExitRecord } from './exits.ts'
import type { FilePointsRecord } from './file-points.ts'
import type { FinalLogs } from './final-logs.ts'
import type { InsideNode, InsideRecord } from './inside-record.ts'
import type { Liveness } from './liveness.ts'
import type { LogPointsRecord } from './log-points.ts'
import type { LogQuote } from './log-quote.ts'
import type { RiskTrials, RiskWarnings } from './risks.ts'
import type { AppLosses, ServiceRecord } from './service.ts'
import type { ShrinkCounts } from './shrunk-plan.ts'
import type { StepRecord, WaitRecord } from './step-record.ts'
import type { RunTimings } from './timings.ts'

export const RECORD_FORMAT = 1

export type OpCounts = { readonly ok: number; readonly fail: number; readonly info: number }

/** The course of one fault. `phases` gives the time of each phase that occurred, in ns since the run's start. */
export type FaultSummary = AppliedDetail & {
  readonly fault: number
  readonly type: string
  readonly target: string
  /** The nodes that the fault really acted on. */
  readonly nodes: readonly string[]
  /** The fault's parameters. They are absent if it has none, and in the records of earlier releases. */
  readonly parameters?: { readonly [name: string]: Json }
  readonly phases: { readonly [phase in FaultPhase]?: number }
  readonly detail: Json
  /** The fault cut links, and only ordeal's own probes were sent over them. */
  readonly droppedNothing?: true
}

/** A node that was seen as leader from `timeNs` until the next leader was seen. The leader is polled twice a second. */
export type LeaderSeen = { readonly timeNs: number; readonly leader: string }

export const LEADERS_KEPT = 1000

/** The figures that say how hard a run tried to break the system. */
export type Effort = {
  /** The number of operations that began and succeeded while a fault was in force. */
  readonly okUnderFaults: number
  /** The number of leaders that were seen to be replaced after a fault had hit them. It is absent if the system names no leader. */
  readonly failovers?: number
  /** The number of times that a server was started after a kill or a power loss. */
  readonly restarts: number
}

/** The checker name under which a run reports that its faults tested too little. Other runs have no result with this name. */
export const NEMESIS_CHECKER = 'nemesis'
/** The checker name under which a run reports whether its scripted faults ran as planned. It judges the test, not the system. */
export const PLAN_CHECKER = 'plan'
/** The checker name under which a run reports that it ended early, because disk or memory ran short. */
export const LENGTH_CHECKER = 'length'

/**
 * A violation that was detected while the run was still going. The history is illegal from this op on. `timeNs` counts
 * from the run's start.
 */
export type Sighting = {
  readonly op: number
  readonly timeNs: number
  readonly key?: string
  readonly sentence: string
}

export type RunRecord = {
  readonly format: typeof RECORD_FORMAT
  /** The versions of ordeal, Node, the system under test, the container engine and the kernel. */
  readonly versions: { readonly [name: string]: string }
  readonly scenario: Scenario
  /** The name that a suite or a test file gave to this run, and the commit that CI was testing. */
  readonly test?: { readonly name?: string; readonly commit?: string }
  /** The system's defaults and guarantees, and metadata of the workload and user-defined faults. Records of earlier releases lack it. */
  readonly declared?: Declared
  /** The wall clock time at which the run began, before the cluster was started, in ISO 8601 and UTC. */
  readonly startedAt: string
  /** The time from the run's start to the end of its last operation. In the simulator this is simulated time. */
  readonly durationNs: number
  readonly verdict: Verdict
  /** Sentences that explain an unknown verdict or give other caveats about the run. */
  readonly reasons: readonly string[]
  /** Everything that the run left undecided, each with its code. The records of earlier releases lack this. */
  readonly doubts?: readonly Doubt[]
  readonly results: readonly CheckResult[]
  readonly counts: { readonly all: OpCounts; readonly byFunction: { readonly [f: string]: OpCounts } }
  readonly faults: readonly FaultSummary[]
  /** What the plans of faults did, in order of time. It is absent if the run had no plan. */
  readonly steps?: readonly StepRecord[]
  /** When the waits and choices of the user's TypeScript ended. */
  readonly waits?: readonly WaitRecord[]
  /** Which service opened connections to which. It is absent if the run did not observe that. */
  readonly links?: readonly ServiceLink[]
  /** The outcomes of `--nemesis crash-points`. */
  readonly crashPoints?: CrashPointsRecord
  /** The kinds of line that `--nemesis log-points` learned and tried. */
  readonly logPoints?: LogPointsRecord
  /** The points that `--nemesis file-points` learned and tried. */
  readonly filePoints?: FilePointsRecord
  /** The options with which a sweep lowered the system's thresholds, such as '--set snapshots=often'. */
  readonly lowered?: readonly string[]
  /** What became of the user's service, in a run with `--app`. */
  readonly app?: ServiceRecord
  /** Why the instances of `app()` lost messages, in a test with `cluster()`. */
  readonly appLosses?: AppLosses
  /** The outages and the successes over the whole run. It is absent for elections, and in the records of earlier releases. */
  readonly service?: OutageSummary
  /** When a connected majority was alive. It is absent for the cases of campaigns, and in the records of earlier releases. */
  readonly conditions?: Conditions
  /** The availability to clients during each fault. It is absent if no fault was in force. */
  readonly availability?: readonly FaultAvailability[]
  /** The operations' errors, grouped by class with the most frequent first. It is absent if there were no errors. */
  readonly errors?: readonly ErrorClass[]
  /** The number of leader changes that polling observed. It is absent if the system cannot report a leader. */
  readonly leaderChanges?: number
  /** The observed leaders in order of time, up to LEADERS_KEPT of them. Times are in ns since the run's start. */
  readonly leaders?: readonly LeaderSeen[]
  /** This is set if the leaders, and so the failovers and the targets of faults, are ordeal's guess from the traffic between the nodes. */
  readonly isLeaderInferred?: true
  /** How hard the run tested the system. It is absent if no fault was in force, and in the records of earlier releases. */
  readonly effort?: Effort
  /** What each user-defined fault family did in the run, such as killing processes or setting clocks. */
  readonly ownFamilies?: OwnFamilies
  /** The system's recovery after the last heal. It is absent if the system cannot identify hung nodes. */
  readonly liveness?: Liveness
  /** The exits of servers that ordeal did not end itself, oldest first. */
  readonly exits?: readonly ExitRecord[]
  /** The crash reports in the logs of real servers. It is absent if there were none, and in the records of earlier releases. */
  readonly crashes?: Crashes
  /** How the closing phase went. It is absent in tests with `cluster()`, and in the records of earlier releases. */
  readonly closing?: ClosingRecord
  /** A clause that gives the machine's load, if it was overloaded at the end of a real run. */
  readonly overload?: string
  /** Sentences on what ordeal could not observe at the end of the run. They do not change the verdict. */
  readonly notChecked?: readonly string[]
  /** What power losses dropped, and which servers exited or stayed down. Only runs that used the disks of containers have it. */
  readonly disks?: DiskSummary
  /**
   * The wall clock time at time 0 of the history (ISO 8601, UTC), which relates server logs to the history. Only runs
   * in containers have it.
   */
  readonly zeroAt?: string
  /** The log lines that reports show with the leading anomaly, and with the first finding. */
  readonly quotes?: readonly LogQuote[]
  /** Where the wall time went. It is absent in simulated runs, which repeat exactly, and in the records of earlier releases. */
  readonly timings?: RunTimings
  /**
   * The nodes' internal events around the violation. Only an invalid simulated run that was repeated to record them has
   * this field.
   */
  readonly inside?: InsideRecord
  /** The roles and terms of simulated Raft nodes over the whole run. */
  readonly nodeRoles?: readonly InsideNode[]
  /** The terms and roles that the nodes reported through the user's client. */
  readonly terms?: Terms
  /** The Raft logs of real nodes at the end of the run. */
  readonly finalLogs?: FinalLogs
  /**
   * For an invalid run, the results of checking the history again with an independent algorithm and of running the same
   * plan again.
   */
  readonly confirmation?: Confirmation
  /** The violation at which the main phase was stopped early. It is absent if the run went to its end. */
  readonly stopped?: Sighting
  /** The time at which Ctrl-C ended the main phase. It is absent if the run went to its end. */
  readonly interruptedNs?: number
  /**
   * Sentences on the resource limits that nodes reached, which also appear in `reasons`. It is absent if no node
   * reached a limit.
   */
  readonly limitsReached?: readonly string[]
  /** Sentences on idle cuts, overdue steps, and known bugs that the run could meet. They do not change the verdict. */
  readonly warnings?: readonly string[]
  /** The settings in force that give up a guarantee. They do not change the verdict. */
  readonly risks?: RiskWarnings
  /** The table of `--nemesis risks`. Of its runs, only the one that gives the verdict has it. */
  readonly riskTrials?: RiskTrials
  /** What `ordeal shrink` learned from its tries. Only the small run that it keeps has this. */
  readonly shrunk?: ShrinkCounts
  /** How often the user's client programs crashed or were replaced. It is absent if the run had none. */
  readonly clientPrograms?: ClientPrograms
  /** What the stand-in for EventBridge did. It is absent if the run had none. */
  readonly eventBridge?: EventBridgeRecord
  /** Sentences on what was requested but left out of the run, and why. */
  readonly leftOut: readonly string[]
  /** The requested families that were left out, because they cannot be injected here. */
  readonly impossibleFaults?: readonly string[]
  /** The command that repeats this run, or a shell comment with advice if no command can. */
  readonly replay: string
  /** True if the verdict matches `--expect`. It is absent if that option was not given. */
  readonly expectationMet?: boolean
}

/** The fields of a record that come neither from the history nor from the checkers. A run that is judged again keeps them. */
export const CIRCUMSTANCES = [
  'versions',
  'test',
  'declared',
  'startedAt',
  'leftOut',
  'impossibleFaults',
  'replay',
  'leaderChanges',
  'leaders',
  'isLeaderInferred',
  'effort',
  'conditions',
  'ownFamilies',
  'liveness',
  'exits',
  'crashes',
  'closing',
  'overload',
  'notChecked',
  'disks',
  'zeroAt',
  'timings',
  'inside',
  'nodeRoles',
  'terms',
  'finalLogs',
  'confirmation',
  'stopped',
  'interruptedNs',
  'eventBridge',
  'clientPrograms',
  'limitsReached',
  'warnings',
  'riskTrials',
  'shrunk',
  'steps',
  'waits',
  'links',
  'crashPoints',
  'logPoints',
  'filePoints',
  'lowered',
  'app',
  'appLosses',
] as const

export type RunCircumstances = Pick<RunRecord, (typeof CIRCUMSTANCES)[number]> & {
  /** The reason why the system did not recover after all faults were healed. It is absent if the system recovered. */
  readonly notRecovered?: string
}

/** Returns what the run's sweep tried, or undefined if its nemesis was no sweep. */
export function sweepIn({
  logPoints,
  filePoints,
}: Pick<RunRecord, 'logPoints' | 'filePoints'>): LogPointsRecord | FilePointsRecord | undefined {
  return logPoints ?? filePoints
}

/** The complete plan of a run's faults, stored as schedule.json. */
export type Schedule = readonly PlannedFault[]
