/** Gives each step the inputs that it lost or duplicated, and sorts the losses by their causes. */
import { hideSecrets } from '../core/hide-secrets.ts'
import type { InputEvent, LossCause, TriedStep } from '../core/results/service.ts'
import { outputsOf, ROWS } from '../core/service.ts'
import type { App } from './app.ts'
import type { Feed } from './feed.ts'
import { causeInProducer, causeOfLoss, isOvertaken } from './mistakes.ts'
import type { BegunStep } from './steps.ts'

/** A record keeps the first and the last events of a long trail. */
const KEPT = { first: 6, last: 10 }
const TEXT_LENGTH = 44

/** A producer takes its inputs as requests, and not from a broker. */
type Blamed = {
  readonly app: App
  readonly feed: Feed
  readonly forbidsDuplicates: boolean
  readonly isProducer: boolean
}

/**
 * `lost` has the inputs whose loss is proven, and the first step gets those that no step was blamed for.
 * The inputs up to `afterId` came before the history.
 */
export function blameSteps(
  service: Blamed,
  steps: readonly BegunStep[],
  lost: readonly number[],
  afterId: number,
): readonly TriedStep[] {
  const { inputs } = service.feed.ledger
  if (service.app.points.length === 0) service.app.learnPoints()
  return steps.map((step, i) => {
    const own = lost.filter((id) => (inputs.get(id)?.missingSince ?? 0) === i)
    const twice = [...inputs.values()].flatMap(({ id, twiceSince }) => (id > afterId && twiceSince === i ? id : []))
    const points = step.points?.map((point) => ({
      ...withStorableText(point),
      lost: own.filter((id) => point.lost.includes(id)),
    }))
    const causes = causesOf(own, step, service)
    const repeats = service.isProducer ? 'repeated-send' : 'not-idempotent'
    const ofOthers = step.stuckNs === undefined ? service.forbidsDuplicates && twice.length > 0 && repeats : 'stuck'
    const mistake = causes.find((cause) => cause.mistake)?.mistake ?? (own.length === 0 && ofOthers)
    return {
      ...step,
      lost: own,
      twice,
      ...(points && { points }),
      ...(causes.length > 0 && { causes }),
      ...(mistake && { mistake }),
    }
  })
}

function causesOf(lost: readonly number[], step: BegunStep, { app, feed, isProducer }: Blamed): readonly LossCause[] {
  if (lost.length === 0) return []
  const { trails, traffic } = app
  const evidence = {
    step: step.name,
    habits: traffic?.habits() ?? [],
    seen: trails.seen,
    usualRequests: app.points.filter(({ request }) => request?.follows === false).length,
    endsWithCommit: app.points.some(({ request }) => request?.follows),
    waitsForAnyResult:
      step.points !== undefined && lost.every((id) => step.points?.some((point) => point.lost.includes(id))),
    deliveryLimit: traffic?.deliveryLimit?.() ?? Infinity,
  }
  const partitionOf = (id = 0) => feed.ledger.inputs.get(id)?.partition
  const isOfSpare = (id: number) =>
    trails.seen.has('delivered') ? partitionOf(id) === partitionOf(feed.firstOfSpare) : id === feed.firstOfSpare
  const areLost = new Set(lost)
  const finished = [...feed.ledger.inputs.keys()].filter((id) => !areLost.has(id)).sort((a, b) => a - b)
  const finishedIn = Map.groupBy(finished, (id) => partitionOf(id))
  const ofConsumer = (id: number) => ({
    ...evidence,
    isOfSpare: isOfSpare(id),
    isOvertaken: isOvertaken(id, trails, finishedIn.get(partitionOf(id)) ?? []),
  })
  const ofProducer = (id: number) => ({
    ...evidence,
    events: Math.max(1, outputsOf(app.scenario).length),
    isAccepted: feed.ledger.inputs.get(id)?.isAccepted === true,
    lacksRow: feed.ledger.inputs.get(id)?.lacks?.includes(ROWS) === true,
  })
  const byCause = Map.groupBy(lost, (id) =>
    isProducer ? causeInProducer(trails.of(id), ofProducer(id)) : causeOfLoss(trails.of(id), ofConsumer(id)),
  )
  return [...byCause]
    .map(([mistake, inputs]) => ({ ...(mistake && { mistake }), inputs, trail: shortened(trails.of(inputs[0] ?? 0)) }))
    .sort((a, b) => b.inputs.length - a.inputs.length)
}

function shortened(events: readonly InputEvent[]): LossCause['trail'] {
  const leftOut = events.length - KEPT.first - KEPT.last
  if (leftOut <= 1) return events.map(withStorableText)
  return [...shortened(events.slice(0, KEPT.first)), { leftOut }, ...shortened(events.slice(-KEPT.last))]
}

function withStorableText<Request extends { readonly text?: string }>(request: Request): Request {
  if (request.text === undefined) return request
  const text = hideSecrets(request.text).trim()
  return { ...request, text: text.length > TEXT_LENGTH ? `${text.slice(0, TEXT_LENGTH - 1)}…` : text }
}
