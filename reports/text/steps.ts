/** Formats the steps of a run's plans as a list for the terminal. */
import { INLINE } from '../../harness/core/plan/text.ts'
import type { StepRecord } from '../../harness/core/results/step-record.ts'
import { counted, seconds, wrapped } from '../format.ts'
import { latenessNs, latenessText, lateSteps, NOTABLE_NS, placeOf, stepNotes, withNodes } from '../plan-steps.ts'
import { clipped, visibleLine } from '../visible.ts'

const DID = { inject: 'fault began', heal: 'fault ended', trigger: 'the plan saw the event it waited for' }
/** If the list cannot show all plan steps, it keeps this many of the most delayed steps, and fills the rest from the start. */
const MOST_LATE = 3
/** A fault that took this long to inject or to heal may have begun or ended well after the time in the list. */
const SLOW_NS = 1e9

/**
 * Returns at most `height` lines of `width` characters, or none if not even one step fits. The last line counts the steps that were
 * left out.
 */
export function stepLines(steps: readonly StepRecord[], width: number, height: number): readonly string[] {
  // A heal makes no sense to the reader without the fault that it ends.
  const late = lateSteps(steps)
    .slice(0, MOST_LATE)
    .flatMap((step) => [
      steps.find(({ did, fault }) => step.did === 'heal' && did === 'inject' && fault === step.fault) ?? step,
      step,
    ])
  const wanted = [...new Set([...late, ...steps.slice(0, height)])]
  for (let number = Math.min(wanted.length, height); number > 0; number--) {
    const shown = new Set(wanted.slice(0, number))
    const rest = steps.length - number
    const more = rest === 0 ? [] : [`and ${counted(rest, 'more step')} of the plan, listed in report.html`]
    const lines = [
      ...linesOf(
        steps.filter((step) => shown.has(step)),
        width,
      ),
      ...more,
    ]
    if (lines.length <= height) return lines
  }
  return []
}

/** Returns true if the step ran just as planned, so that its line in the list would add nothing. */
export function wentAsWritten(step: StepRecord): boolean {
  const isPrompt = latenessNs(step) + (step.waitedNs ?? 0) < NOTABLE_NS && slowness(step).length === 0
  return isPrompt && step.did !== 'trigger' && step.flaps === undefined
}

function linesOf(steps: readonly StepRecord[], width: number): readonly string[] {
  const late = new Set(lateSteps(steps))
  const timeWidth = Math.max(...steps.map(({ beganNs }) => seconds(beganNs).length))
  return steps.flatMap((step) => {
    const start = `at ${seconds(step.beganNs).padStart(timeWidth)}  `
    const what = `${DID[step.did]}: ${withNodes(clipped(step.text.replace(/^heal /, ''), 120), clipped(step.nodes.join(', '), 80))}`
    const placed = step.place?.file === INLINE ? what : `${what}, from ${placeOf(step)}`
    const lateness = late.has(step) ? [latenessText(latenessNs(step))] : []
    const text = visibleLine([placed, ...lateness, ...stepNotes(step), ...slowness(step)].join('; '))
    const room = width - start.length
    return wrapped(text, room).map((part, i) => (i === 0 ? start : '').padEnd(start.length) + clipped(part, room))
  })
}

function slowness({ did, beganNs, doneNs }: StepRecord): readonly string[] {
  return did !== 'trigger' && doneNs - beganNs >= SLOW_NS ? [`took until ${seconds(doneNs)}`] : []
}
