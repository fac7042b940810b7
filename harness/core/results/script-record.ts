/**
 * The record of one attempt at a directed scenario is stored as record.json. The attempt's report is computed from the
 * record alone and can never change it.
 */

import type { Accepted } from '../accept-option.ts'
import type { Configuration } from '../configuration.ts'
import type { Crashes } from '../crash.ts'
import type { Doubt } from '../doubts/doubt.ts'
import type { Fact, ScenarioOutcome } from '../fact.ts'
import type { NodeLimits } from '../node-limits.ts'
import type { EntryId, TraceRecord } from '../raft/message.ts'
import type { Terms } from '../raft/terms.ts'
import type { NodeRole } from '../roles.ts'
import type { AttachedCluster } from '../scenario.ts'
import type { ScriptNotes } from '../script-notes.ts'
import type { Sequence } from '../sequence.ts'
import type { CheckResult, Verdict } from '../verdict.ts'
import { areOnlyAssertions } from './assertion.ts'
import type { Confirmation } from './confirmation.ts'
import type { Declared } from './declared.ts'
import { type ExitRecord, SERVERS } from './exits.ts'
import type { LogQuote } from './log-quote.ts'
import type { WriteDamage } from './missed-write.ts'
import type { StepRecord, WaitRecord } from './step-record.ts'
import type { Totals } from './totals.ts'

export const SCRIPT_RECORD_FORMAT = 1

/** The fully resolved options of an attempt, written as script.json before anything starts. */
export type AttemptSpec = {
  readonly format: typeof SCRIPT_RECORD_FORMAT
  /**
   * The user's files or packages that define the scenario or the system, as typed. It is absent if both are built in.
   */
  readonly plugins?: readonly string[]
  readonly scenario: string
  readonly form: string
  readonly system: string
  readonly version?: string
  readonly image?: string
  /** The images that the attempt used, each as NAME@DIGEST. */
  readonly sameImages?: string[]
  readonly settings: { readonly [name: string]: string }
  readonly configuration?: Configuration
  readonly nodes: number
  /** The role of each node, if a compose file or the system's roles fix the size of the cluster. */
  readonly roles?: NodeRole[]
  /** The user's compose file, if the nodes come from one. They then have the names of its services. */
  readonly attached?: AttachedCluster
  /** The workload that runs in the background, with its operations per second and its number of clients. */
  readonly load?: { readonly workload: string; readonly rate: number; readonly concurrency: number }
  /** The resource limits of each node, if the user set any. */
  readonly limits?: NodeLimits
  /** The seed of a simulated attempt. Together with the attempt number, it determines every byte of the result. */
  readonly seed?: number
  /** If set, monitors check Raft's safety at every step of the simulated nodes. The attempts of earlier releases lack it. */
  readonly monitors?: true
  /** If set, the user has declared that reads may be stale, so their freshness is not tested. */
  readonly weakReads?: true
  /** How long a connected majority may commit no write, if the user has chosen that. */
  readonly recoveryMs?: number
  /** Unless this is false, a crash in a server's log makes the verdict unknown. */
  readonly failsOnCrash?: boolean
  /** The crashes and other findings with which the attempt still passes, each with the user's reason. */
  readonly known?: { readonly [finding: string]: string }
  /** What the user accepts, which is then only a warning. */
  readonly accept?: Accepted
  /** The stalls that earlier attempts of the same command have found. This attempt does not wait them out again. */
  readonly earlierStalls?: readonly StallName[]
  /** The shortest election timeout, as an earlier attempt of the same command has measured it. */
  readonly electionMs?: number
  /** If set, the form is optional and the user did not name it. A miss is then listed as not tested, and fails nothing. */
  readonly isOptional?: true
  /** The attempt's number, from 1. A scenario that did not reach its situation is tried again on a fresh cluster. */
  readonly attempt: number
}

/**
 * One member's Raft log at one moment, from the first entry that the scenario concerns. `commit` is the commit index
 * stored in that log, and is absent if none was written yet.
 */
export type LogAtMoment = {
  readonly node: string
  readonly term: number
  readonly commit?: number
  readonly entries: readonly (EntryId & { readonly what: string })[]
}

/**
 * The Raft logs of all members at one point of a scenario, for showing side by side. Logs have no timestamps, so each
 * is taken up to the same event, such as entering term 4. A member whose log lacks that event is omitted.
 */
export type LogMoment = {
  readonly title: string
  readonly members: readonly LogAtMoment[]
  /** This is set if the logs come from a copy that the script took while it ran. */
  readonly isCopy?: true
}

export type ScriptTimings = { readonly startMs: number; readonly scriptMs: number; readonly evidenceMs: number }

/** A script that gives up can say that further tries would only waste time. */
export type Retrying = {
  readonly triesMax?: number
  /** Set if every other black-box scenario would also fail to set up what it tests, as on a store without a leader. */
  readonly isHopeless?: true
}

/** The name under which `results` has the closing reads of a form from outside. */
export const CLOSING_READS = 'closing-reads'

/** The name under which `story.numbers` has the election timeout that a form has measured on real servers. */
export const ELECTION_MS = 'election-ms'

export const STALLED = 'majority-stalled'
/** A majority may stall under the script's faults, or even after all of them have healed. */
export const STALL_NAMES = [STALLED, 'no-write-served'] as const
export type StallName = (typeof STALL_NAMES)[number]

export function isStallName(name: string): name is StallName {
  return STALL_NAMES.some((each) => each === name)
}
export const EXITED = 'unexpected-exit'
export const STALL_SIGNS = ['no-leader', 'lagging', 'hang', 'exit'] as const

export type Stall = {
  /** A stall is 'doubted' if the machine or the client may be to blame, and 'repeated' if it was not waited out. */
  readonly status: 'found' | 'doubted' | 'repeated'
  readonly sign?: (typeof STALL_SIGNS)[number]
  /** The nodes that seem to hang or to lag. The records of earlier releases lack them. */
  readonly suspects?: readonly string[]
  readonly sentence: string
  /** If the stall was waited out, these nodes acknowledged no write in the `seconds` before `untilNs`. */
  readonly outage?: { readonly nodes: readonly string[]; readonly seconds: number; readonly untilNs: number }
}

export const TERM_VIOLATIONS = ['two-leaders', 'term-went-back'] as const

/** What became of a write that a read missed. `sentence` has the evidence. */
export type AttemptDamage = {
  readonly kind: WriteDamage
  readonly sentence: string
  /** If set, the write had to be visible because a client had read it. It may never have been acknowledged. */
  readonly wasOnlyRead?: true
  /** If set, a later read showed the write, and no closing read missed it. */
  readonly wasSeenLater?: true
}

/** `lost-write` stands for any miss after a later commit, and `stale-read` for any other. The record's `damage` says which it was. */
export type Violation = 'lost-write' | 'stale-read' | (typeof TERM_VIOLATIONS)[number] | StallName

export type ScriptRecord = Retrying & {
  readonly format: typeof SCRIPT_RECORD_FORMAT
  readonly plan: AttemptSpec
  /** The default settings and documented guarantees of the system and workload. Records of earlier releases lack them. */
  readonly declared?: Declared
  /** The tested guarantee, in one sentence. */
  readonly summary: string
  readonly upstream?: string
  /** The user's name for the test, and the commit that CI gave. */
  readonly test?: { readonly name?: string; readonly commit?: string }
  /** The wall clock time at which the attempt began, in ISO 8601 and UTC. */
  readonly startedAt: string
  /** The wall clock time at the history's time 0. Simulated attempts and those of earlier releases lack it. */
  readonly zeroAt?: string
  /** The log lines that reports show with the leading anomaly, and with the first finding. */
  readonly quotes?: readonly LogQuote[]
  readonly outcome: ScenarioOutcome
  /** The reason why the script, the healing or the final reads stopped early, if one of them did. */
  readonly stopped?: string
  /** Why the verdict is unknown, if it is. The records of earlier releases lack this. */
  readonly doubts?: readonly Doubt[]
  /** The likely mistakes in the script, such as a step without `yield*`. They do not change the verdict. */
  readonly warnings?: readonly string[]
  /**
   * The verdict is invalid if the guarantee was violated or a checker finds a violation. Otherwise it is
   * valid if the guarantee held, and unknown in all other cases.
   */
  readonly verdict: Verdict
  /** What was acknowledged and damaged. Records of earlier releases lack it. */
  readonly totals?: Totals | undefined
  /** What an invalid attempt from outside has shown. The list is empty if it is something else, such as a write applied twice. */
  readonly violations?: readonly Violation[]
  /** The worst fate of a write that a read missed, in an invalid attempt from outside. The records of earlier releases lack it. */
  readonly damage?: AttemptDamage
  /** This is set if a connected majority committed no write. */
  readonly stall?: Stall
  /** This is set if the cluster committed no write even after every fault had healed. The records of earlier releases lack it. */
  readonly closingStall?: Stall
  /** If the closing reads got different values under different leaders, this says what a restart of all nodes did to that. */
  readonly divergence?: 'cured-by-restart' | 'survives-restart'
  /** The exits of servers that ordeal did not kill. */
  readonly exits?: readonly ExitRecord[]
  /** A clause that says how the machine was overloaded, if it was. */
  readonly overload?: string
  /** The crash reports in the logs of real servers. */
  readonly crashes?: Crashes
  /** A sentence for each check of the servers that was not possible. */
  readonly notChecked?: readonly string[]
  readonly facts: readonly Fact[]
  readonly story: ScriptNotes
  /** What the verbs of a user's script did, each with its line. */
  readonly steps?: readonly StepRecord[]
  readonly waits?: readonly WaitRecord[]
  /** The checkers' results, which are based on the clients' history. `raft-log` is added if the members' logs contradict Raft. */
  readonly results: readonly CheckResult[]
  /**
   * The result of checking the reported anomalies again with an independent algorithm. It is absent if the checkers
   * found none.
   */
  readonly confirmation?: Confirmation
  /** The terms and roles that the nodes reported through the user's client. */
  readonly terms?: Terms
  readonly logs: readonly LogMoment[]
  /** A step-by-step account of the attempt, if its scenario provides one. */
  readonly sequence?: Sequence
  /** The best evidence of where a write went: parsed Raft logs, its value found in the nodes' files, or only confirmed partitions. */
  readonly evidence?: 'logs' | 'markers' | 'cuts'
  /** This is set if the attempt's folder has no Raft logs of the members. */
  readonly hasNoLogs?: true
  /** The relevant messages of the trace, in order, without heartbeats and repetitions. */
  readonly messages: readonly TraceRecord[]
  readonly messagesLeftOut: number
  readonly versions: { readonly [name: string]: string }
  readonly timings: ScriptTimings
  /** The command that repeats this attempt. */
  readonly replay: string
}

/** The script of a directed scenario is executed at most this many times per attempt, each time on a fresh cluster. */
const TRIES_MAX = 5

export function accepts({ accept }: AttemptSpec, name: typeof STALLED | typeof EXITED): boolean {
  return accept?.split(',').includes(name) === true
}

/** Returns true if a server exited without a cause, stayed behind, or logged what fails the attempt. No other try or optional form may hide that. */
export function hasServerFinding({ results = [] }: Partial<Pick<ScriptRecord, 'results'>>): boolean {
  return results.some(({ checker }) => checker === SERVERS)
}

/** Returns true if the scenario is tried again: it missed its intended situation, found nothing wrong, and has tries left. */
export function isRetried(
  tried: Pick<ScriptRecord, 'outcome' | 'verdict' | 'results' | 'triesMax'>,
  attempt: number,
): boolean {
  const { outcome, verdict, triesMax = TRIES_MAX } = tried
  if (verdict === 'invalid' || hasServerFinding(tried)) return false
  return outcome === 'not reached' && attempt < Math.min(triesMax, TRIES_MAX)
}

/** Returns true if an unknown verdict is only listed as not tested: the form is optional, or met a stall that the user knows of. */
export function isMissExcused({ plan, stall }: Pick<ScriptRecord, 'plan' | 'stall'>): boolean {
  if (stall === undefined) return plan.isOptional === true
  // A user who accepts stalls has not accepted a server that crashes.
  const isAccepted = accepts(plan, STALLED) && (stall.sign !== 'exit' || accepts(plan, EXITED))
  return stall.status === 'repeated' || (stall.status === 'found' && isAccepted)
}

/** Returns why the scenario failed to set up the situation that it tests, or undefined if it succeeded. */
export function whyNotReached(record: Pick<ScriptRecord, 'stopped' | 'facts'>): string | undefined {
  const missed = record.facts.find(({ kind, status }) => kind === 'reached' && status !== 'proved')
  return record.stopped ?? (missed && `${missed.name}: ${missed.sentence}`)
}

/** Returns the result word for a report's title. The verdict wins, since old records can say 'held' despite a checker's violation. */
export function outcomeWord({
  outcome,
  verdict,
  violations,
  results = [],
}: Pick<ScriptRecord, 'outcome' | 'verdict' | 'violations'> & Partial<Pick<ScriptRecord, 'results'>>): string {
  if (
    outcome !== 'violated' &&
    areOnlyAssertions(results.flatMap(({ anomalies }) => anomalies.map(({ name }) => name)))
  )
    return 'assertion failed'
  if (String(violations) === STALLED) return 'stalled'
  if (verdict === 'invalid') return outcome === 'violated' ? outcome : 'invalid'
  return verdict === 'unknown' && outcome === 'held' ? 'undecided' : outcome
}
