/**
 * Describes the moment under the cursor beside the timeline: the chosen operation, its neighbours, and what the nodes
 * logged. Text from the run is only ever set as text content, never as HTML.
 */
import type { Run } from './decode.ts'
import type { Page, Part } from './dom.ts'
import type { PageOp, Witness } from './operations.ts'
import type { BrowserParts, Charts } from './start.ts'

/** Returns the function that brings the panel up to date. */
export function startInspector(page: Page, charts: Charts, parts: BrowserParts): () => void {
  const part = (name: string) => page.getElementById(`timeline-${name}`) as Part
  const buttons = [...page.querySelectorAll('#timeline-near button')]
  const showLines = startLog(page, charts, parts)
  let near: readonly PageOp[] = []
  for (const [i, button] of buttons.entries()) button.addEventListener('click', () => charts.choose(near[i]))
  return () => {
    const { run, operations, shown, witness, atNs } = charts
    const chosen = charts.pointed ?? charts.chosen
    const time = (timeNs: number) => timeText(timeNs, run)
    setText(part('time'), `At ${time(atNs)}`)
    const paragraphs =
      chosen === undefined
        ? [['soft', 'Point at an operation, or click it.'] as const]
        : describe(chosen, witness, time)
    if (part('detail').textContent !== paragraphs.map(([, text]) => text).join(''))
      part('detail').replaceChildren(...paragraphs.map(([kind, text]) => element(page, 'p', kind, text)))
    const { length } = shown.sequence
    const of = length === operations.all.length ? '' : ` of ${parts.count(operations.all.length)}`
    setText(part('count'), length === 0 ? 'No operation matches' : `Operations (${parts.count(length)}${of})`)
    const middle =
      chosen === undefined
        ? parts.countBefore(shown.sequence, (each) => each.atNs < atNs)
        : shown.sequence.indexOf(chosen)
    const first = Math.max(0, Math.min(middle - (buttons.length >> 1), length - buttons.length))
    near = shown.sequence.slice(first, first + buttons.length)
    for (const [i, button] of buttons.entries()) {
      const operation = near[i]
      button.hidden = operation === undefined
      if (operation === undefined) continue
      const text = `${operation.keys.length === 1 ? `${operation.keys[0]}: ` : ''}${operation.asked} → ${operation.result}${parts.damageSuffix(operation)}`
      const kind = witness?.operations.includes(operation) || operation.damages.length > 0 ? 'wrong' : ''
      button.setAttribute('aria-current', String(operation === chosen))
      // For a standalone history file, the label shows the line number of the operation's invocation instead of a time.
      const when = time(run.events === undefined ? operation.atNs : operation.startNs)
      // Replace the children only if the text changed, because replacing them between mouse down and mouse up swallows the click.
      if (button.textContent !== when + text)
        button.replaceChildren(element(page, 'span', 'soft', when), element(page, 'span', kind, text))
    }
    showLines()
  }
}

/** Returns the paragraphs that describe an operation, each with its CSS class. */
export function describe(
  operation: PageOp,
  witness: Witness | undefined,
  time: (timeNs: number) => string,
): readonly (readonly [kind: string, text: string])[] {
  const { asked, result, process, node, keys, startNs, endNs, isOpen, order, place } = operation
  const facts = [
    ...(process === '' ? [] : [operation.caller || `process ${process}${node && ` at ${node}`}`]),
    ...(keys.length === 0 ? [] : [`key${keys.length > 1 ? 's' : ''} ${keys.join(', ')}`]),
  ].join(', ')
  const who = facts && `${facts.charAt(0).toUpperCase()}${facts.slice(1)}. `
  const paragraphs: (readonly [string, string])[] = [
    ['mono', `${asked} → ${result}`],
    ['soft', `${who}Invoked at ${time(startNs)}${isOpen ? '' : `, completed at ${time(endNs)}`}.`],
  ]
  for (const damage of operation.damages)
    paragraphs.push(['wrong', `The checker counts it as ${damage === 'stale' ? 'a stale read' : damage}.`])
  const [before, state] = [order?.operations[place - 1], order?.states[place]]
  if (order?.failed === operation) {
    const longest = order.lastState ? ` The longest that the checker found ends in the state ${order.lastState}.` : ''
    paragraphs.push(['wrong', `No legal order reaches past this answer.${longest}`])
  } else if (order !== undefined) {
    const follows = before === undefined ? 'has it' : `has it after ${before.asked} → ${before.result}`
    paragraphs.push(['', `The checker’s order ${follows}.${state ? ` State afterwards: ${state}.` : ''}`])
  }
  const number = (witness?.operations.indexOf(operation) ?? -1) + 1
  if (number > 0) paragraphs.push(['', `It is operation ${number} of the witness.`])
  return paragraphs
}

/** Returns the function that shows the log lines around the cursor, with a rule at the cursor's time. */
export function startLog(page: Page, charts: Charts, parts: BrowserParts): () => void {
  const box = page.getElementById('timeline-log')
  let shownAt = -1
  return () => {
    const { lines } = charts.operations
    const at = parts.countBefore(lines, ({ timeNs }) => timeNs <= charts.atNs)
    if (box === null || at === shownAt) return
    shownAt = at
    const rows = (from: number, to: number) =>
      lines.slice(Math.max(0, from), to).map(({ node, timeNs, text }) => {
        const row = element(page, 'p', '', '')
        row.replaceChildren(
          element(page, 'span', 'soft', `${(timeNs / 1e9).toFixed(3)} s`),
          element(page, 'span', '', node === '' || text.startsWith(`${node} `) ? text : `${node}: ${text}`),
        )
        row.addEventListener('click', () => charts.pin(parts.following(charts.view, timeNs, charts.run.endNs), timeNs))
        return row
      })
    const rule = page.createElement('hr')
    box.replaceChildren(...rows(at - 12, at), rule, ...rows(at, at + 12))
    box.scrollTop = rule.offsetTop - box.clientHeight * 0.6
  }
}

export function timeText(timeNs: number, { hasTimes, events }: Pick<Run, 'hasTimes' | 'events'>): string {
  if (events !== undefined) return `line ${events[Math.max(1, Math.min(events.length - 1, Math.round(timeNs / 1000)))]}`
  return hasTimes ? `${(timeNs / 1e9).toFixed(6)}\u00a0s` : `event ${Math.round(timeNs / 1000)}`
}

export function element(page: Page, name: 'p' | 'span', className: string, textContent: string): Part {
  return Object.assign(page.createElement(name), { className, textContent })
}

/** Leaves an unchanged text alone, so that a screen reader does not announce it again. */
export function setText(part: Part, text: string): void {
  if (part.textContent !== text) part.textContent = text
}
