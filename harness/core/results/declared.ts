/** A run's record stores what its system, workload and faults declared, so that checks and reports need not load plugins. */

import type { ReadBack, SafetyValue } from '../configuration.ts'
import type { ElectionFacts } from '../election.ts'
import type { IsolationName } from '../isolation.ts'

/**
 * One row of a system's promises.ts: a guarantee, the settings and faults under which it holds, and where that is
 * documented.
 */
export type PromiseRow = {
  readonly guarantee: string
  /**
   * The settings under which this statement about the guarantee applies, such as 'reads=linearizable'. An empty list
   * means all settings.
   */
  readonly settings: readonly string[]
  /**
   * The fault families under which this statement about the guarantee applies. The list is empty if the cited document
   * does not mention faults.
   */
  readonly faults: readonly string[]
  readonly promised: 'promised' | 'not promised' | 'unspecified'
  /** For a guarantee that the settings give up, the assignment that keeps it, such as 'acks=all'. */
  readonly instead?: string
  /** The name of a setting that has no safe value, so that `instead` asks for its removal. */
  readonly removes?: string
  /** A row with this and `instead` is a risk: results warn of its settings, and `--nemesis risks` tries them. */
  readonly exposedBy?: Exposure
  /** If set, only this workload tests the guarantee, so reports of other workloads never blame an anomaly on its absence. */
  readonly workload?: string
  readonly explains?: {
    /** Reports blame the lack of this guarantee only for these anomalies. If it is unspecified, an exploration lists them apart. */
    readonly anomalies?: readonly string[]
    /** If set, an exploration lists them apart only after a fault of these families that lasted longer than this. */
    readonly after?: { readonly faults: readonly string[]; readonly ms: number }
    /** They blame it for these anomalies too, if a client had several messages in flight. */
    readonly withWindows?: readonly string[]
    /** If set, they blame it only if the fault hit all nodes. */
    readonly onAllNodes?: true
    /** If set, the broker drops the message by itself, so they blame no consumer's crash. */
    readonly byBroker?: true
  }
  /** The document, and the place in it, that says whether the system promises the guarantee. */
  readonly citation: string
}

/** Describes the run that shows the damage of a risky setting. */
export type Exposure = {
  /** The faults, as `--nemesis` takes them. PEER_PORT stands for the port on which the servers replicate. */
  readonly nemesis: string
  readonly workload?: string
  readonly rate?: number
  /** The assignments that the workload needs, such as 'client=java'. */
  readonly settings?: readonly string[]
  /** The anomalies that count as this setting's damage. By default all do. */
  readonly anomalies?: readonly string[]
  /** Another run could show the damage only with one of these fault families. By default it needs no fault. */
  readonly faults?: readonly string[]
  /** Another run could show the damage only with one of these workloads. By default any will do. */
  readonly workloads?: readonly string[]
  /** The assignment that makes a run safe, if `instead` advises to remove the setting. */
  readonly safeValue?: string
}

/** An operator's step that gives up a guarantee by design. */
export type UnsafeStep = {
  /** This regular expression finds the step by its command, settings, variables or arguments, whatever their case. */
  readonly pattern: string
  /** What the step does, as a clause that can follow a colon. */
  readonly effect: string
  readonly citation: string
}

/** The fields of a fault family that reports read. */
export type DeclaredFamily = {
  readonly type: string
  readonly needs: readonly string[]
  readonly sentence?: string
  readonly effects?: readonly string[]
  readonly isInstant?: boolean
  readonly beyondPromises?: boolean
}

/** The settings that the servers ran with, for a system that accepts the user's own configuration files. */
export type AppliedSettings = {
  /** The run's settings, except those that were not applied or that a setting in the system's native syntax has replaced. */
  readonly applied: { readonly [setting: string]: string }
  /** The settings to name in the report's title: the unsafe ones first, then the user's configuration files and other choices. */
  readonly chosen: readonly string[]
  readonly readBack?: ReadBack
  readonly safety?: readonly SafetyValue[]
}

/** The settings under which an acknowledged record may rightly disappear from a log, so that its absence proves no loss. */
export type RecordRemovals = {
  /** `setting`, written as NAME=VALUE, lets the broker delete the oldest records of a log once they are `afterMs` old. */
  readonly retention?: { readonly setting: string; readonly afterMs: number }
  /** A producer may store a record twice, so the second copy of a tombstone may delete a newer value. */
  readonly resends?: true
}

/** The defaults, promised guarantees and other properties of a run's system, workload and faults, given that run's settings. */
export type Declared = {
  readonly defaults: { readonly [setting: string]: string }
  /** Maps an assignment such as 'fsync=off' to its meaning, if the setting's summary explains that value. */
  readonly meanings: { readonly [assignment: string]: string }
  /** The promises that apply to these settings. They are absent if the system is unknown. */
  readonly promises?: readonly PromiseRow[]
  readonly unsafeSteps?: readonly UnsafeStep[]
  readonly inForce?: AppliedSettings
  /** The timeouts that ordeal shortened, such as 'request.timeout.ms from 30 s to 1 s'. */
  readonly shortened?: readonly string[]
  /** In the test of a service, how to fix each mistake on this broker. */
  readonly serviceFixes?: { readonly [mistake: string]: string }
  readonly readsMayBeOld?: true
  readonly removals?: RecordRemovals
  readonly hasOneLog?: true
  readonly bindingsMayLag?: true
  readonly isolation?: IsolationName
  readonly election?: ElectionFacts
  /** This is set if the nodes are known to elect their leader among themselves, without a separate store or lock service. */
  readonly electsAlone?: true
  /** The user-defined fault types. Built-in ones need not be stored, because ordeal knows them when it reads the run. */
  readonly families?: readonly DeclaredFamily[]
}
