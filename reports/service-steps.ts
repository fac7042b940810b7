/** Describes the steps of a service's test, with their damage, the mistake to which it points, and the fix. */
import { formatDurationMs } from '../harness/core/duration.ts'
import type { RunRecord } from '../harness/core/results/record.ts'
import {
  type LossCause,
  placeText,
  type ServiceMistake,
  type ServicePoint,
  type TriedServicePoint,
  type TriedStep,
} from '../harness/core/results/service.ts'
import { totalsOf } from '../harness/core/results/totals.ts'
import { HALVES, requestOf, SERVICE_STEPS, type StepName } from '../harness/core/service.ts'
import { damageText } from './crash-points.ts'
import { capitalized, count, counted } from './format.ts'
import { amountText } from './total-sentences.ts'

const OUTBOX = "Store the event in the row's transaction, and publish it from there (an outbox)."

/** Each cause continues "a service that". A broker's own fix replaces the general one. */
const MISTAKES: { readonly [mistake in ServiceMistake]: readonly [cause: string, fix?: string] } = {
  'early-commit': ['gives an input up before its result is stored'],
  'timed-commits': ['commits on a timer, whether or not the results are stored'],
  'auto-ack': ['lets the broker forget each input on delivery'],
  'no-confirms': ['does not ask the broker to confirm its results'],
  'leader-acks': ['takes a result for stored when only the leader has it'],
  'ignored-error': ['gives an input up although storing its result has failed'],
  rejects: ['rejects inputs or returns them too often, so that the broker drops them'],
  transient: ['uses queues or messages that are not durable', 'Make its queues and messages durable.'],
  'skips-unfinished': [
    'takes an input for done after an attempt that did not finish it',
    'Note an input as done in the transaction of its result, or after its last write. If it comes again before that, repeat all writes.',
  ],
  'commits-ahead': [
    'commits a finished input while an earlier one is unfinished',
    'Commit only up to the oldest unfinished input. A commit covers all earlier inputs of its partition or channel.',
  ],
  'drops-at-shutdown': [
    'gives up unfinished inputs when it shuts down',
    'At SIGTERM, stop consuming, finish the inputs that were fetched, and commit or acknowledge only those that are finished.',
  ],
  'starts-at-latest': ['starts at the end of a partition that has no commit yet', 'Start at the oldest input.'],
  stuck: ['keeps running after a fault, but no longer does its work', 'Subscribe again after an error, or exit.'],
  'dual-write': [
    'writes its results, such as a row and its event, in separate steps, of which a later one can fail',
    `${OUTBOX} If the service has one, look there for the missing events.`,
  ],
  'publishes-first': ['publishes an event although its row is not committed', OUTBOX],
  'early-answer': [
    'answers a request with a success although its results are not yet stored',
    `${OUTBOX} Keep it there until the broker has confirmed it, and send it again after a restart.`,
  ],
  'clears-outbox-early': [
    'takes an event out of its outbox although the broker does not have it',
    'Delete or mark an event in the outbox only after the broker has confirmed it.',
  ],
  'unsafe-send': ['does not wait until its messages are stored', "Wait for the server's acknowledgement of each send."],
  'repeated-send': ['sends a message twice', 'Allow duplicates here, and let the consumer skip the ids that it knows.'],
  'not-idempotent': [
    'writes a second result when an input comes again',
    "Store each result under its input's id, and skip known ids.",
  ],
}
const USUAL_FIX = 'Commit or acknowledge an input only after its result is stored.'
/** These take the place of a consumer's fixes if the inputs are requests. */
const OF_PRODUCER = {
  stuck:
    'After a lost connection or a failed send, connect again or replace the producer, or exit so that the service is restarted.',
  usual:
    'Without an outbox, a row and its event are a dual write. ' +
    'Every event must reach an outbox with its row, be sent again after a failure or a restart, and stay until the broker has confirmed it.',
}

const LATE_COMMITS =
  'A poller must not read on from the highest number or time that it has seen, because a transaction with a lower one can commit later.'
const NO_CAUSE = 'no known cause'

const OCCASIONS: { readonly [name in StepName]: readonly [did: string, held?: string] } = {
  disconnect: ["reset the service's connections", 'outputs'],
  'kill-before-output': ['killed the service', 'outputs'],
  'kill-before-commit': ['killed the service', 'commits'],
  shutdown: ['sent a backlog and stopped the service with SIGTERM'],
  'refuse-outputs': ["let the service's outputs fail for a while"],
  'kill-brokers': ['killed brokers and started them again'],
  'slow-database': ['slowed one connection to the database'],
  'refuse-database': ["let the service's requests to its database fail for a while"],
}

/** Returns no steps if the run had a plan or random faults in their place. */
export function fixedSteps({ app }: RunRecord): readonly TriedStep[] {
  return app?.steps.filter(({ name }) => name !== 'faults') ?? []
}

function stepsOf({ app, appLosses }: RunRecord): readonly TriedStep[] {
  return (app ?? appLosses)?.steps ?? []
}

export function stepOutcome(step: TriedStep, record: RunRecord): { readonly text: string; readonly tone: string } {
  const { outcome, stuckNs, recoveredNs, lost, mistake } = step
  if (outcome === 'not-tried') return { text: 'not tried', tone: 'unknown' }
  if (outcome === 'not-checked' && lost.length === 0 && mistake === undefined)
    return { text: 'not checked', tone: 'not-applicable' }
  const doubt = outcome === 'not-reached' ? 'not reached' : recoveredNs === undefined && 'no recovery seen'
  // While inputs are unaccounted for, any step may have lost them.
  const isClear = !doubt && totalsOf(record).lost?.isExact === true
  const parts = [
    stuckNs !== undefined && 'stuck',
    isClear && lost.length === 0 && 'none lost',
    lossText(lost, record),
    damageText({ ...step, lost: [] }),
    doubt,
    outcome === 'nothing-to-hold' && 'nothing to hold',
  ]
  const tone = lost.length > 0 || mistake !== undefined ? 'invalid' : isClear ? 'valid' : 'unknown'
  return { text: parts.filter(Boolean).join(', ') || 'reached', tone }
}

/** An input that was never acknowledged cannot be lost, but it can be half done. */
export function isHalfDone(input: number | undefined, record: RunRecord): boolean {
  return stepsOf(record).some(({ halfDone }) => halfDone?.includes(input ?? 0))
}

export function lossWord(record: RunRecord): string {
  return totalsOf(record).mayBeLate ? 'missing' : 'lost'
}

function lossText(inputs: readonly number[], record: RunRecord): string {
  const half = inputs.filter((id) => isHalfDone(id, record)).length
  const parts = [
    inputs.length > half && `${count(inputs.length - half)} ${lossWord(record)}`,
    half > 0 && `${count(half)} half done`,
  ]
  return parts.filter(Boolean).join(', ')
}

/** Returns those of a step's `lost` inputs that belong to this anomaly. */
function harmedBy(anomaly: string | undefined, inputs: readonly number[], record: RunRecord): readonly number[] {
  if (anomaly === 'lost-input') return inputs.filter((id) => !isHalfDone(id, record))
  const half = record.app?.halves?.find(({ name }) => name === anomaly)
  return inputs.filter((id) => half?.inputs.includes(id))
}

/** Returns a text such as 'request 2 of 3 to localhost:5432'. */
export function pointName({ place, rank, request = rank }: ServicePoint): string {
  if (request?.follows) return `the next request to ${placeText(place)}`
  const which =
    request === undefined
      ? 'any request'
      : request.of === 1
        ? 'the request'
        : `request ${request.number} of ${request.of}`
  return `${which} to ${placeText(place)}${rank ? ' without a readable id' : ''}`
}

export function pointTitle(point: ServicePoint): string {
  return pointName(point) + (point.text === undefined ? '' : ` (${point.text})`)
}

export function pointOutcome({ outcome, lost }: TriedServicePoint, record: RunRecord): ReturnType<typeof stepOutcome> {
  if (lost.length > 0) return { text: lossText(lost, record), tone: 'invalid' }
  const isClear = outcome === 'reached' && totalsOf(record).lost?.isExact === true
  return isClear ? { text: 'none lost', tone: 'valid' } : { text: outcome.replace('-', ' '), tone: 'unknown' }
}

/** The records of 0.6.0 have one mistake for all losses of a step. */
export function lossCauses({ causes, lost, mistake }: TriedStep): readonly LossCause[] {
  if (causes !== undefined || lost.length === 0) return causes ?? []
  return [{ ...(mistake && mistake !== 'stuck' && { mistake }), inputs: lost, trail: [] }]
}

/** Returns a text such as 'ignored-error (10), no known cause (2)'. It is empty if the step did no forbidden damage. */
export function causesText(step: TriedStep): string {
  const causes = lossCauses(step)
  if (causes.length === 0)
    return step.mistake === 'not-idempotent' || step.mistake === 'repeated-send' ? step.mistake : ''
  const amount = ({ length }: readonly number[]) => (causes.length === 1 ? '' : ` (${count(length)})`)
  return causes.map(({ mistake = NO_CAUSE, inputs }) => mistake + amount(inputs)).join(', ')
}

function mistakesIn(step: TriedStep): readonly ServiceMistake[] {
  const all = [...lossCauses(step).map(({ mistake }) => mistake), step.mistake, step.stuckNs !== undefined && 'stuck']
  return [...new Set(all)].filter((mistake): mistake is ServiceMistake => Boolean(mistake))
}

/** Returns the advice on each mistake that first shows in this step, unless `serviceCause` gives it for this anomaly. */
export function furtherAdvice(step: TriedStep, record: RunRecord, anomaly: string | undefined): readonly string[] {
  const steps = fixedSteps(record)
  const earlier = [
    ...mistakesBehind(record, anomaly).keys(),
    ...steps.slice(0, steps.indexOf(step)).flatMap(mistakesIn),
  ]
  const fixes = earlier.map((mistake) => mistake && fixOf(mistake, record))
  return mistakesIn(step)
    .filter((mistake) => !earlier.includes(mistake))
    .map((mistake) => [pointsTo(mistake), fixOf(mistake, record)].filter((text) => !fixes.includes(text)).join(' '))
}

/** Returns how many inputs each mistake has harmed. Those of the anomaly's worst step come first. */
function mistakesBehind(
  record: RunRecord,
  anomaly: string | undefined,
): ReadonlyMap<ServiceMistake | undefined, number> {
  const worst = worstStep(record, anomaly)
  if (worst === undefined) return new Map()
  if (anomaly === 'stuck-service') return new Map([['stuck', 1]])
  if (anomaly === 'duplicate-effect') return new Map([[takesRequests(record) ? 'repeated-send' : 'not-idempotent', 1]])
  const causes = [...new Set([worst, ...stepsOf(record)])]
    .flatMap(lossCauses)
    .map((cause) => ({ ...cause, inputs: harmedBy(anomaly, cause.inputs, record) }))
    .filter(({ inputs }) => inputs.length > 0)
  const byMistake = [...Map.groupBy(causes, ({ mistake }) => mistake)]
  return new Map(byMistake.map(([mistake, same]) => [mistake, same.flatMap(({ inputs }) => inputs).length]))
}

function pointsTo(mistake: ServiceMistake | undefined): string {
  if (mistake === undefined) return 'The run does not show which mistake is behind this.'
  return `This points to a service that ${MISTAKES[mistake][0]}.`
}

function causesSentence(counts: ReturnType<typeof mistakesBehind>): string {
  const [only] = counts.keys()
  if (counts.size === 1) return pointsTo(only)
  const parts = [...counts].map(([mistake, inputs]) =>
    mistake === undefined
      ? `${count(inputs)} with ${NO_CAUSE}`
      : `${count(inputs)} because the service ${MISTAKES[mistake][0]}`,
  )
  return `The run's losses differ: ${parts.join('; ')}.`
}

function takesRequests({ scenario }: RunRecord): boolean {
  return requestOf(scenario.from) !== undefined
}

export function fixOf(mistake: ServiceMistake, record: RunRecord): string {
  if (mistake === 'stuck' && takesRequests(record)) return OF_PRODUCER.stuck
  // No setting of the producer keeps an outbox from sending an event again after a crash.
  if (mistake === 'repeated-send' && takesRequests(record)) return MISTAKES[mistake][1] ?? USUAL_FIX
  return record.declared?.serviceFixes?.[mistake] ?? MISTAKES[mistake][1] ?? USUAL_FIX
}

export function aloneOption({ name }: TriedStep): string {
  return `--nemesis ${SERVICE_STEPS}:${name}`
}

/** Returns the step with the most damage of this anomaly's kind. A step whose mistake is known comes first. */
export function worstStep(record: RunRecord, anomaly: string | undefined): TriedStep | undefined {
  const harm = ({ lost, twice, stuckNs }: TriedStep): number => {
    if (anomaly === 'stuck-service') return Number(stuckNs !== undefined)
    return (anomaly === 'duplicate-effect' ? twice : harmedBy(anomaly, lost, record)).length
  }
  const harmful = stepsOf(record)
    .filter((step) => harm(step) > 0)
    .sort((a, b) => harm(b) - harm(a))
  return harmful.find(({ mistake }) => mistake !== undefined) ?? harmful[0]
}

/** Explains an anomaly by its worst step. Returns undefined if no step is to blame for it. */
export function serviceCause(
  record: RunRecord,
  anomaly: string | undefined,
): { readonly why: string; readonly next: string } | undefined {
  const step = worstStep(record, anomaly)
  if (step === undefined) return undefined
  const mistakes = mistakesBehind(record, anomaly)
  const all = [...new Set([...mistakes.keys()].flatMap((mistake) => (mistake ? fixOf(mistake, record) : [])))]
  const fixes = all.filter((fix) => !all.some((other) => other !== fix && other.startsWith(fix)))
  const why = [
    step.name !== 'faults' && `${occasionOf(step)} (${stepOutcome(step, record).text}).`,
    anomaly === 'stuck-service' && 'New inputs gave results again only after ordeal had restarted the instances.',
    causesSentence(mistakes),
    step.name === 'kill-brokers' && step.lost.length > 0 && 'Unsafe settings of the brokers can cause such a loss too.',
  ]
  const search =
    step.name === 'faults'
      ? `Run the test with --nemesis ${SERVICE_STEPS}, whose steps tell the usual mistakes apart.`
      : whereToLook(step, record)
  return { why: why.filter(Boolean).join(' '), next: fixes.join(' ') || search }
}

/** Returns the next step for a missing input whose trail proves no cause. */
export function whereToLook(step: TriedStep, record: RunRecord): string {
  const outbox = (record.app ?? record.appLosses)?.outboxWaitMs ? "the service's outbox, if it has one, and in " : ''
  return `Look for input ${step.lost[0]} in ${outbox}the instances' logs. ${ruleFor(step, record)}`
}

function ruleFor({ name }: TriedStep, record: RunRecord): string {
  if (name === 'slow-database') return LATE_COMMITS
  return takesRequests(record) || record.appLosses?.outboxWaitMs ? OF_PRODUCER.usual : USUAL_FIX
}

function occasionOf({ name, outcome, lost, points = [] }: TriedStep): string {
  if (outcome === 'not-reached' || outcome === 'not-checked') return `Ordeal began the step ${name}`
  const harmful = points.filter((point) => point.lost.length > 0)
  if (lost.length > 0 && lost.every((id) => harmful.some((point) => point.lost.includes(id))))
    return `Ordeal killed the service at ${harmful.map(pointTitle).join(' and at ')}, which it had held back`
  const [did, held] = OCCASIONS[name as StepName]
  return `Ordeal ${did}${held && outcome === 'reached' ? ` while its ${held} were held back` : ''}`
}

/** Returns a headline such as '44 of 670 inputs from orders were lost'. */
export function serviceHeadline(record: RunRecord, anomaly: string): string | undefined {
  const waitMs = anomaly === 'duplicate-effect' ? undefined : record.app?.outboxWaitMs
  const waited =
    waitMs &&
    ` ${formatDurationMs(waitMs)} after a restart (to wait longer: --set quiet=${formatDurationMs(5 * waitMs)})`
  const half = record.app?.halves?.find(({ name }) => name === anomaly)
  if (half !== undefined) {
    const { length } = half.inputs
    return `${count(length)} of ${counted(half.of, 'input')} from ${record.scenario.from} ${length === 1 ? 'has' : 'have'} ${HALVES[half.name]}${waited ?? ''}`
  }
  const { acknowledged, lost, duplicated } = totalsOf(record)
  const harmed = anomaly === 'lost-input' ? lost : anomaly === 'duplicate-effect' ? duplicated : undefined
  if (record.app === undefined || !acknowledged || !harmed?.count) return undefined
  const proved = `${harmed.count === 1 ? 'was' : 'were'} ${harmed === lost ? 'lost' : 'handled twice'}`
  const fate = waited ? `still lacked a result${waited}` : proved
  return capitalized(
    `${amountText(harmed)} of ${counted(acknowledged.count, 'input')} from ${record.scenario.from} ${fate}`,
  )
}
