/** What an exploration stores. Journals hold the draws, so each type here has a schema. */
import * as v from 'valibot'

const texts = v.pipe(v.array(v.string()), v.readonly())
const whole = v.pipe(v.number(), v.integer(), v.minValue(0))
const hitCount = v.object({ hits: whole, tries: whole })
const row = v.object({ label: v.string(), text: v.string() })

/** What an exploration could draw. It is known before the first run, and is the same in every shard. */
export const scopeSchema = v.object({
  /** The system with its version or image, such as 'etcd 3.6.0'. */
  subject: v.string(),
  workloads: texts,
  faults: texts,
  events: texts,
  /** No seed can draw these faults and settings, and `why` explains that. `isImpossible` marks faults that the system or its runtime cannot inject. */
  untested: v.array(v.object({ what: texts, why: v.string(), isImpossible: v.exactOptional(v.literal(true)) })),
  failsOnUnspecified: v.exactOptional(v.literal(true)),
  /** The runs use the user's code or images, so another machine opens their folders only with --trust-plugins. */
  needsTrust: v.exactOptional(v.literal(true)),
})

/** The test that a seed stands for. `settings` has only those that were drawn. */
const testSchema = v.object({
  workload: v.string(),
  /** Those of the settings that the system has declared together with the workload, such as its client. */
  workloadSettings: v.exactOptional(texts),
  nodes: whole,
  rate: v.number(),
  timeMs: v.number(),
  faults: texts,
  settings: texts,
  upgradeTo: v.exactOptional(v.string()),
  /** If present, the test is this form of `ordeal guarantees`, whose script chooses its own operations, faults and length. */
  form: v.exactOptional(v.string()),
})

/** The smallest plan that showed a finding again. Its `folder` is relative to the original run's, and its `command` reads ./plan.yaml. */
const smallestSchema = v.object({
  plan: v.string(),
  faults: whole,
  settings: texts,
  /** The texts of its faults, such as 'kill leader at 2 s'. */
  steps: texts,
  runs: hitCount,
  /** Sentences on the parts that the finding needs, as far as the tries have proved that. */
  needed: v.string(),
  folder: v.string(),
  command: v.string(),
})

/** What came of repeating and shrinking a finding. */
const followUpSchema = v.object({
  tries: whole,
  smallest: v.exactOptional(smallestSchema),
  /** How many of the tries showed the finding, if they repeated a form. A form has no plan to shrink. */
  hits: v.exactOptional(whole),
  /** The error that kept the tries from being made. */
  error: v.exactOptional(v.string()),
})

/** A finding as one run showed it. */
const occurrenceSchema = v.object({
  /** `known` and baselines accept the finding by this name. */
  name: v.string(),
  /** They also accept it by the name of this group, such as `any-loss`. */
  group: v.exactOptional(v.string()),
  kind: v.picklist(['anomaly', 'failure', 'crash']),
  headline: v.string(),
  /** Findings are listed in the order of this number, the worst first. */
  rank: v.number(),
  rows: v.array(row),
  /** The operations and log lines that show it. */
  evidence: v.string(),
  /** The number of faults that had begun by then. */
  faultsBefore: whole,
  /** If present, the run broke no promise, and this sentence says why. */
  unspecified: v.exactOptional(v.string()),
  /** The families of the faults that came before it, and that no promise covers. Its follow-up first tries without them. */
  uncovered: v.exactOptional(texts),
  /** The crash is in code that ordeal calls only to observe or manage the cluster, so it fails nothing. */
  isOfObservation: v.exactOptional(v.literal(true)),
  /** The finding came after a power loss on disks that keep only what POSIX promises. */
  isAfterStrictLoss: v.exactOptional(v.literal(true)),
  /** The bugs of the system's list that have this symptom. */
  bugs: texts,
  /** If the finding came while another one was repeated or shrunk, this is the folder of that try, relative to the draw's folder. */
  ofTry: v.exactOptional(v.string()),
  followUp: v.exactOptional(followUpSchema),
})

/** What one seed tested and found. */
export const drawSchema = v.object({
  test: testSchema,
  /** The system with the version that ran. */
  subject: v.string(),
  /** The command that makes the same test anew. */
  command: v.string(),
  /** The fault families that a measurement confirmed. */
  inForce: texts,
  /** The number of faults that a measurement confirmed. */
  confirmed: v.exactOptional(whole),
  events: texts,
  /** The time for which the clients were at work. */
  clientSeconds: v.number(),
  /** The size of the run's folder. */
  bytes: whole,
  findings: v.pipe(v.array(occurrenceSchema), v.readonly()),
  /** The first thing that the run left undecided. Unless it has a finding that fails it, it then has no conclusion. */
  doubt: v.exactOptional(v.object({ code: v.string(), sentence: v.string() })),
  /** The workloads that the draw's shard has left out, because they did not work in its first trial. */
  unfit: v.exactOptional(scopeSchema.entries.untested),
  /** If present, this entry replaces the seed's earlier one, to which it adds the follow-up of the finding with this name. */
  followedUp: v.exactOptional(v.string()),
})

export type ExplorationScope = v.InferOutput<typeof scopeSchema>
export type DrawnTest = v.InferOutput<typeof testSchema>
export type FollowUp = v.InferOutput<typeof followUpSchema>
export type Occurrence = v.InferOutput<typeof occurrenceSchema>
export type DrawRecord = v.InferOutput<typeof drawSchema>

/** A finding with all runs that showed it. Its fields come from the run that shows it best. */
export type ExplorationFinding = Occurrence & {
  /** The seeds that showed it. */
  readonly seeds: readonly number[]
  /** How long its shard had searched when the finding first came. */
  readonly firstAfterSeconds: number
  /** True if it makes the exploration fail. */
  readonly isFailing: boolean
  /** The reason under which the user lists it as known. */
  readonly known?: string
  readonly example: Pick<DrawRecord, 'test' | 'subject' | 'command'> & {
    readonly seed: number
    readonly folder?: string
  }
  /** One run of each workload, besides the example's, that showed a finding whose name many bugs may have. */
  readonly otherWorkloads?: readonly OtherRun[]
}

export type OtherRun = Pick<Occurrence, 'unspecified' | 'ofTry' | 'bugs'> & {
  readonly workload: string
  /** If set, `workload` names a form of `ordeal guarantees`. */
  readonly isForm?: true
  readonly seed: number
  readonly folder?: string
  /** The sentence in which that run describes the finding. */
  readonly what: string
}

/** The draws that reached no conclusion for one reason, with the words and the folder of one of them. */
export type OpenDraws = {
  readonly code: string
  readonly sentence: string
  readonly seeds: readonly number[]
  readonly folder?: string
}

/** In how many runs each workload, fault, setting or event occurred. */
export type RunCounts = { readonly [name: string]: number }

export type ExplorationResult = ExplorationScope & {
  /** The worst comes first. */
  readonly findings: readonly ExplorationFinding[]
  readonly concluded: number
  readonly inconclusive: readonly OpenDraws[]
  /** The number of faults that a measurement confirmed in the draws, without those of follow-ups. */
  readonly confirmed?: number
  /** The number of draws that the budget stopped. */
  readonly stopped: number
  readonly seconds: { readonly search: number; readonly clients: number; readonly followUps: number }
  /** These count the runs that reached a conclusion. */
  readonly tested: { readonly [what in 'workloads' | 'sizes' | 'faults' | 'settings' | 'events']: RunCounts } & {
    readonly forms?: RunCounts
  }
}

/** Returns true if the finding fails an exploration, unless the user has listed it as known. */
export function counts(
  { unspecified, isOfObservation }: Occurrence,
  { failsOnUnspecified }: ExplorationScope,
): boolean {
  return !isOfObservation && (unspecified === undefined || failsOnUnspecified === true)
}

/** A crash is named after its place in the code. Any other finding is named after a symptom, which many bugs may have. */
export function isNamedBySymptom({ kind }: Occurrence): boolean {
  return kind !== 'crash'
}

/** Returns the workload as its system has declared it, such as 'log-transactions client=java'. A form of `ordeal guarantees` gives its own name. */
export function declaredWorkload({ workload, workloadSettings = [], form }: DrawnTest): string {
  return form ?? [workload, ...workloadSettings].join(' ')
}

export function drawsIn({ concluded, inconclusive }: ExplorationResult): number {
  return inconclusive.reduce((sum, { seeds }) => sum + seeds.length, concluded)
}

/** Returns the folder of the run that showed the finding: the draw's own folder, or the folder of a try below it. */
export function shownIn(drawFolder: string, { ofTry }: Occurrence): string {
  return ofTry === undefined ? drawFolder : `${drawFolder}/${ofTry}`
}

/** Returns the folder from which the finding repeats best: that of its smallest plan, or else that of its example. */
export function folderOf({ example: { folder }, followUp }: ExplorationFinding): string | undefined {
  return folder !== undefined && followUp?.smallest ? `${folder}/${followUp.smallest.folder}` : folder
}

/** Returns the finding's name, with a mark if it broke no promise. A later run that does break one then counts as new. */
export function labelOf({ name, unspecified }: Occurrence): string {
  return unspecified === undefined ? name : `${name}, unspecified`
}
