/** Tells in one sentence what the relays saw of a lost input. If no cause is proved, that is all the evidence. */
import type { RunRecord } from '../harness/core/results/record.ts'
import { BROKERS, type InputEvent, type LossCause } from '../harness/core/results/service.ts'
import { counted } from './format.ts'
import type { Row } from './labelled-rows.ts'
import { lossCauses, worstStep } from './service-steps.ts'

export const ON_INSTANCE = {
  reset: 'connections reset',
  terminated: 'SIGTERM',
  killed: 'killed',
  exited: 'exited',
} as const

export function trailRows(record: RunRecord): readonly Row[] {
  const step = worstStep(record, 'lost-input') ?? worstStep(record, record.app?.halves?.[0]?.name)
  const cause = step && lossCauses(step).find(({ mistake, trail }) => mistake === undefined && trail.length > 0)
  if (cause === undefined) return []
  return [{ label: 'trail', text: `Input ${cause.inputs[0]}: ${trailText(cause.trail)}.` }]
}

function trailText(trail: LossCause['trail']): string {
  let previous: string | undefined
  const parts = trail.map((event) => {
    if ('leftOut' in event) return counted(event.leftOut, 'more event')
    const where = event.instance === previous ? '' : `on ${event.instance}, `
    previous = event.instance
    return where + eventText(event)
  })
  return parts.join('; ')
}

function eventText({ what, place, text, follows }: InputEvent): string {
  if (what === 'answered') return `answered ${text}`
  if (place === undefined)
    return Object.hasOwn(ON_INSTANCE, what) ? ON_INSTANCE[what as keyof typeof ON_INSTANCE] : what
  const request = place === BROKERS ? 'an output' : `${follows ? 'the next' : 'a'} request to ${place}`
  return `${request}${text === undefined ? '' : ` (${text})`} ${what === 'held' ? 'was held' : what}`
}
