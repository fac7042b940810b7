/** Words the results of an exploration, in the same way for the terminal, the page, JUnit and the drafts of bug reports. */
import { isSweep } from '../../../harness/core/plan/sweeps.ts'
import { quoted } from '../../../harness/core/replay-command.ts'
import {
  counts,
  type DrawnTest,
  type DrawRecord,
  drawsIn,
  type ExplorationFinding,
  type ExplorationResult,
  type FollowUp,
  isNamedBySymptom,
  type RunCounts,
} from '../../../harness/core/results/exploration.ts'
import { count, counted, listed } from '../../format.ts'

const REPEATS = 5

export type ShownFinding = ExplorationFinding & {
  /** These less severe findings came in exactly the same runs, so the report lists them under this one. */
  readonly companions: readonly ExplorationFinding[]
  /** Every seed that showed this finding also showed the one with this name, which the report lists earlier. */
  readonly cameWith: string | undefined
}

/** The findings in the groups in which they are shown. Only the first can fail an exploration. */
export type FindingGroups = {
  readonly [group in 'counting' | 'unspecified' | 'ofObservation']: readonly ShownFinding[]
}

export function groupsOf(exploration: ExplorationResult): FindingGroups {
  const groupOf = (finding: ExplorationFinding): keyof FindingGroups =>
    counts(finding, exploration) ? 'counting' : finding.isOfObservation ? 'ofObservation' : 'unspecified'
  // Symptoms that came several times, and never apart, are shown as one finding. A crash has a name of its own, so it stays apart.
  const keyOf = (each: ExplorationFinding): string =>
    !isNamedBySymptom(each) || each.seeds.length < 2
      ? each.name
      : [each.seeds, each.isFailing, each.known, groupOf(each)].join()
  const shown = [...Map.groupBy(exploration.findings, keyOf).values()].flatMap(([worst, ...companions]) =>
    worst ? { ...worst, companions, cameWith: cameWith(worst, exploration) } : [],
  )
  return { counting: [], unspecified: [], ofObservation: [], ...Object.groupBy(shown, groupOf) }
}

function cameWith(finding: ExplorationFinding, exploration: ExplorationResult): string | undefined {
  if (finding.isOfObservation) return undefined
  const seeds = new Set(finding.seeds)
  const above = exploration.findings.slice(0, exploration.findings.indexOf(finding))
  return above.find((each) => counts(each, exploration) && seeds.isSubsetOf(new Set(each.seeds)))?.name
}

/** Returns a text such as '2 findings in 41 runs of rabbitmq 4.2.5'. */
export function explorationHeadline(exploration: ExplorationResult): string {
  const { counting, unspecified } = groupsOf(exploration)
  const known = counting.filter((finding) => finding.known !== undefined).length
  const found = counting.length === 0 ? 'No finding' : counted(counting.length, 'finding')
  const apart = unspecified.length === 0 ? '' : ', but damage under unspecified conditions'
  const ofKnown = known === 0 ? '' : `, ${count(known)} of them known`
  return `${found} in ${counted(exploration.concluded, 'run')} of ${exploration.subject}${ofKnown}${counting.length === 0 ? apart : ''}`
}

/** Says what one run tested and found, for its line of progress. */
export function drawText({ test, findings, doubt, followedUp }: DrawRecord): string {
  const followUp = findings.find(({ name }) => name === followedUp)?.followUp
  if (followUp !== undefined) return `${followedUp}: ${followUpText(followUp)}`
  const names = findings.map(({ name, unspecified }) => (unspecified === undefined ? name : `${name} (unspecified)`))
  const open = doubt === undefined ? [] : [`undecided (${doubt.code})`]
  const what = test.form ?? `${test.workload} under ${test.faults.join(', ') || 'no fault'}`
  return `${what}: ${[...names, ...open].join(', ') || 'valid'}`
}

export function testText({ workload, nodes, rate, timeMs, faults, upgradeTo, form }: DrawnTest): string {
  if (form !== undefined) return `the scenario ${form} on ${counted(nodes, 'node')}`
  const load = `${workload} on ${counted(nodes, 'node')} at up to ${count(rate)} operations a second`
  const upgrade = upgradeTo === undefined ? '' : `, with an upgrade to ${upgradeTo}`
  return `${load}, for ${faults.some(isSweep) ? 'up to ' : ''}${count(Math.round(timeMs / 1000))} s, under ${listed(faults) || 'no fault'}${upgrade}`
}

export function frequencyText({ seeds }: ExplorationFinding, exploration: ExplorationResult): string {
  return `${count(seeds.length)} of ${counted(drawsIn(exploration), 'draw')}`
}

/** The plan is known to be enough. Only `needed` says whether its parts are necessary. */
export function followUpText(followUp: FollowUp | undefined): string {
  if (followUp === undefined) return 'not repeated or shrunk'
  const { smallest, tries, hits, error } = followUp
  if (error !== undefined) return `could not be repeated: ${error.split('\n')[0]}`
  if (hits) return `came again in ${hits} of ${counted(tries, 'try', 'tries')}`
  if (smallest === undefined)
    return tries === 0
      ? 'could not be repeated in the time that was left'
      : `did not come again in ${counted(tries, 'try', 'tries')}`
  const { faults, steps, runs } = smallest
  const plan = faults === 0 ? 'without any fault' : `with ${counted(faults, 'fault')}`
  const named = faults > 0 && faults <= 2 ? ` (${steps.join('; ')})` : ''
  return `came again ${plan}${named} in ${runs.hits} of ${counted(runs.tries, 'try', 'tries')}`
}

/** Says in whole sentences what the follow-up has shown. */
export function followUpSentences(followUp: FollowUp | undefined): string {
  return followUp?.smallest?.needed ?? `It ${followUp ? '' : 'was '}${followUpText(followUp)}.`
}

export function bugsText({ bugs }: Pick<ExplorationFinding, 'bugs'>): string | undefined {
  return bugs.length === 0
    ? undefined
    : `It has the symptom of ${bugs.length === 1 ? 'a known bug' : 'known bugs'}: ${bugs.join('; ')}.`
}

/** Returns the reason why the finding breaks no promise, or why it counts although a fault without a promise came before it. */
export function promiseText({ unspecified, uncovered, isOfObservation }: ExplorationFinding): string | undefined {
  if (unspecified !== undefined || uncovered === undefined || isOfObservation) return unspecified
  return `It came after ${listed(uncovered)}, which no promise covers. It counts, because no tries have shown that it needs that.`
}

/** Says so if a finding came only on disks that lose more than ext4, because its risk on a real disk may then be lower. */
export function diskText({ isAfterStrictLoss }: ExplorationFinding): string | undefined {
  return isAfterStrictLoss
    ? 'In each of its draws, it came after a power loss on disks that may lose whatever POSIX allows. A file system such as ext4 keeps more.'
    : undefined
}

export function companionsText({ companions, cameWith }: ShownFinding): string | undefined {
  const others = companions.map(({ name, headline }) => `${headline} (${name}).`)
  const sentences = [
    ...(others.length === 0 ? [] : ['The same runs, and no others, also showed this:', ...others]),
    ...(cameWith === undefined ? [] : [`Each seed that showed it also showed ${cameWith}.`]),
  ]
  return sentences.join(' ') || undefined
}

export function otherWorkloadsText({ otherWorkloads }: ExplorationFinding): string | undefined {
  if (otherWorkloads === undefined) return undefined
  const runs = otherWorkloads.map(
    ({ workload, seed, unspecified }) => `${workload} (seed ${seed}${unspecified ? ', which broke no promise' : ''})`,
  )
  const noun = otherWorkloads.some(({ isForm }) => isForm) ? 'test' : 'workload'
  return `It also came under the ${noun}${runs.length === 1 ? '' : 's'} ${listed(runs)}, where it may have a different cause.`
}

type NeverReached = { readonly [what in 'events' | 'faults' | 'workloads']: readonly string[] }

/** Returns what the exploration could have reached, but no run with a conclusion did. */
function neverReached({ events, faults, workloads, tested }: ExplorationResult): NeverReached {
  const missing = (all: readonly string[], seen: RunCounts) => all.filter((each) => !Object.hasOwn(seen, each))
  return {
    events: missing(events, tested.events),
    faults: missing(faults, tested.faults),
    workloads: missing(workloads, tested.workloads),
  }
}

export function neverReachedSentences(exploration: ExplorationResult): readonly string[] {
  const { events, faults, workloads } = neverReached(exploration)
  // Ordeal does not count the failovers and restarts of a scenario.
  const none = Object.keys(exploration.tested.forms ?? {}).length === 0 ? 'No run' : 'No random test'
  return [
    ...events.map((clause) => `${none} showed that ${clause}.`),
    ...(workloads.length === 0 ? [] : [`No run had the workload ${listed(workloads, 'or')}.`]),
    ...(faults.length === 0 ? [] : [`No run had the fault ${listed(faults, 'or')} in force.`]),
  ]
}

export function untestedSentences({ untested }: Pick<ExplorationResult, 'untested'>): readonly string[] {
  return untested.map(({ what, why }) => `${listed(what)}: ${why}`)
}

/** Returns a text such as '3 of 44 draws (2 fault-missing, 1 error)', or undefined if every draw reached a conclusion. */
export function inconclusiveText(exploration: ExplorationResult): string | undefined {
  const { inconclusive, concluded } = exploration
  const reasons = inconclusive.map(({ code, seeds }) => `${count(seeds.length)} ${code}`)
  const draws = drawsIn(exploration)
  return reasons.length === 0
    ? undefined
    : `${count(draws - concluded)} of ${counted(draws, 'draw')} (${reasons.join(', ')})`
}

/** A finding on real servers comes only now and then, so one try would say little. */
export function repeatingCommand(folder: string): string {
  return `ordeal run ${quoted(folder)} --repeat ${REPEATS}`
}

export function minutesText(seconds: number): string {
  return seconds < 100 ? `${Math.round(seconds)} s` : `${count(Math.round(seconds / 60))} min`
}
