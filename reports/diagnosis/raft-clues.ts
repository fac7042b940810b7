/**
 * Reduces attempts from outside to named clues. A clue is the name of a refuted fact, 'FACT held', 'lost in FORM' for a loss that only
 * the closing reads found, or a key of OBSERVED. Monitors and parsed logs are left out, since a user's store has neither.
 */
import { type Fact, LOSS_SYMPTOMS } from '../../harness/core/fact.ts'
import {
  type ScriptRecord,
  STALL_NAMES,
  STALL_SIGNS,
  STALLED,
  TERM_VIOLATIONS,
} from '../../harness/core/results/script-record.ts'
import { formName } from '../guarantee-cases.ts'

const OBSERVED: Readonly<Record<string, string>> = {
  lost: 'a write was lost',
  'write-not-acknowledged': 'a leader without a majority acknowledged a write',
  'write-is-invisible': 'a read returned a write that only a minority had',
  'write-stays-rolled-back': 'a read returned a write that had been rolled back',
  'leaders-agree': 'a write was read under the old leader, but not under the next',
  'stale-read': 'a read was stale',
  'no-write-served': 'the healed cluster never served again',
  'majority-stalled': 'a connected majority acknowledged no write',
  'stalled-no-leader': 'a connected majority showed no sign of a leader',
  'stalled-lagging': 'a connected follower did not get the new writes',
  'stalled-hang': 'a node of a connected majority stopped answering',
  'stalled-exit': 'a server that the majority needed exited',
  'cured-by-restart': 'the nodes had different states, and agreed after a restart',
  'survives-restart': 'the nodes had different states, even after a restart',
  'snapshot-may-keep': 'a snapshot may have kept a wrong state through the restart',
  'late-answer': 'the write was acknowledged only after another one had replaced it',
  'two-leaders': 'two nodes led the same term',
  'term-went-back': 'a node served in a term below one that it had led',
  'in-files': 'the lost write had reached the files of a majority',
  'not-in-files': 'the lost write was not found in the files of a majority',
  'no-marker': 'no committed write was seen in the nodes’ files',
  'earlier-lost': 'an earlier write was lost too',
  'earlier-kept': 'the next leader lacked only the last write',
  missing: 'an acknowledged element was missing',
  doubled: 'an element was there twice',
  removed: 'a removed element came back',
}

/** The kinds of failure, with the gravest first. */
export const FAILURES = ['loss', 'other', 'term', 'stall', 'staleness'] as const

export type Clue = {
  readonly name: string
  readonly sentence: string
  readonly form?: string
  /** A failure needs an explanation. Any other clue is a circumstance, which only speaks for or against one. */
  readonly failure?: (typeof FAILURES)[number]
}

export function cluesOf(records: readonly ScriptRecord[]): readonly Clue[] {
  const facts = Map.groupBy(
    records.flatMap((record) => record.facts.map((fact) => ({ ...fact, form: formName(record.plan) }))),
    ({ name }) => name,
  )
  const held = [...facts].flatMap(([name, same]) =>
    same.every(({ status }) => status === 'proved')
      ? { name: `${name} held`, sentence: `the check for it passed in ${same[0]?.form}` }
      : [],
  )
  return [...records.filter(({ verdict }) => verdict === 'invalid').flatMap(cluesOfViolation), ...held]
}

function cluesOfViolation(record: ScriptRecord): readonly Clue[] {
  const refuted = record.facts.filter(({ kind, status }) => kind === 'held' && status === 'refuted')
  const form = formName(record.plan)
  const clue = (name: string): Clue => {
    const { symptom, sentence = `a checker found the anomaly ${name}` } =
      refuted.find((fact) => fact.name === name) ?? {}
    const seen = symptom === 'old-value' ? 'lost' : symptom === 'stale' ? 'stale-read' : generalName(name)
    return { name, form, sentence: OBSERVED[seen] ?? sentence }
  }
  return [
    ...failuresOf(record, refuted).map((name) => ({ ...clue(name), failure: kindOf(name, refuted) })),
    ...circumstancesOf(record, refuted).map(clue),
  ]
}

const STALLS: readonly string[] = [...STALL_NAMES, ...STALL_SIGNS.map((sign) => `stalled-${sign}`)]

function kindOf(failure: string, refuted: readonly Fact[]): (typeof FAILURES)[number] {
  const symptom = refuted.find(({ name }) => name === failure)?.symptom ?? generalName(failure)
  if (symptom === 'lost' || LOSS_SYMPTOMS.includes(symptom)) return 'loss'
  if (TERM_VIOLATIONS.some((name) => name === symptom)) return 'term'
  if (STALLS.includes(symptom)) return 'stall'
  return ['stale', 'stale-read'].includes(symptom) ? 'staleness' : 'other'
}

/** Drops the form from a name such as 'lost in FORM'. The rest stands for that clue in any form. */
export function generalName(clue: string): string {
  return clue.replace(/ in .*/, '')
}

/** Returns true for a loss that only the closing reads found. Those of any form can find any loss, so its form says little about the cause. */
export function isClosingLoss({ name }: Clue): boolean {
  return generalName(name) === 'lost'
}

function failuresOf(
  { plan, results, stall, violations = [] }: ScriptRecord,
  refuted: readonly Fact[],
): readonly string[] {
  const named = violations.map((each) => (each === STALLED && stall?.sign ? `stalled-${stall.sign}` : each))
  const others = named.flatMap((each) =>
    each === 'lost-write' ? [] : kindOf(each, []) === 'stall' ? `${each} in ${plan.form}` : each,
  )
  const facts = refuted.map(({ name, symptom = '' }) => (symptom in OBSERVED ? symptom : name))
  const found = results.flatMap(({ anomalies }) => anomalies).flatMap(({ name, whiteBox }) => (whiteBox ? [] : name))
  // A fact about a stale read says nothing about a loss that the closing reads found in the same form.
  const isLost =
    (found.includes('lost-write') || found.includes('vanished-effect')) &&
    refuted.every(({ symptom }) => symptom === 'stale')
  const failures = [...(isLost ? [`lost in ${plan.form}`] : []), ...facts, ...others]
  return failures.length > 0 ? failures : found
}

function circumstancesOf(
  { plan, story, divergence, stall, violations }: ScriptRecord,
  refuted: readonly Fact[],
): readonly string[] {
  const names: string[] = divergence === undefined ? [] : [divergence]
  // A plan without a seed ran on real servers. Ordeal cannot see their snapshots, which carry a wrong state through a restart.
  if (divergence === 'survives-restart' && plan.seed === undefined) names.push('snapshot-may-keep')
  if (refuted.some(({ isLateAnswer }) => isLateAnswer)) names.push('late-answer')
  if (stall?.sign && violations?.includes('no-write-served')) names.push(`stalled-${stall.sign}`)
  // These two facts follow a kill of the leader, after which a node with all writes meets one that has none.
  const failover = refuted.find(({ name }) => name === 'write-survives-leader' || name === 'write-survives-restart')
  if (failover === undefined) return names
  names.push(failover.missesEarlierWrites ? 'earlier-lost' : 'earlier-kept')
  const searched = story.moments.find(({ scene }) => scene?.found)?.scene
  if (searched === undefined) return [...names, 'no-marker']
  const holders = Object.values(searched.write).filter((state) => state === 'found')
  return [...names, 2 * holders.length > searched.nodes.length ? 'in-files' : 'not-in-files']
}
