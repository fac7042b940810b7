/** Connects the timeline's filters and its list of witnesses. */
import type { Page, Part } from './dom.ts'
import type { Filter, PageOp } from './operations.ts'
import type { BrowserParts, Charts } from './start.ts'

export function filterOf(page: Page): Filter {
  const value = (name: string) => page.getElementById(`timeline-${name}`)?.value ?? ''
  return {
    key: value('key'),
    process: value('process'),
    node: value('node'),
    outcome: value('outcome'),
    text: value('text'),
  }
}

export function onChoices(page: Page, charts: Charts, parts: BrowserParts): void {
  const part = (name: string) => page.getElementById(`timeline-${name}`) as Part
  const { all, witnesses } = charts.operations
  const violated = new Set(witnesses.flatMap(({ key }) => key ?? []))
  const damages = new Set(all.flatMap((operation) => operation.damages))
  const values = {
    key: new Set<string>(),
    process: new Set<string>(),
    node: new Set<string>(),
    outcome: new Set(damages),
  }
  for (const { keys, process, node, outcome } of all) {
    for (const key of keys) values.key.add(key)
    if (process !== '') values.process.add(String(process))
    if (node !== '') values.node.add(node)
    values.outcome.add(outcome)
  }
  for (const [name, own] of Object.entries(values)) {
    fillFilter(page, part(name), own, name === 'key' ? violated : name === 'outcome' ? damages : new Set())
    part(`${name}-label`).hidden = own.size === 0
  }
  for (const name of [...Object.keys(values), 'text']) part(name).addEventListener('input', charts.refilter)
  page.getElementById('timeline-witness')?.addEventListener('change', () => showWitness(page, charts, parts))
}

/** Lists the `marked` values first. A list has at most 5000 entries, because a longer one takes seconds to build. */
export function fillFilter(page: Page, select: Part, values: ReadonlySet<string>, marked: ReadonlySet<string>): void {
  const { compare } = new Intl.Collator('en', { numeric: true })
  const sorted = [...values].sort((a, b) => Number(marked.has(b)) - Number(marked.has(a)) || compare(a, b))
  select.replaceChildren(
    ...['', ...sorted.slice(0, 5000)].map((value) =>
      Object.assign(page.createElement('option'), {
        textContent: marked.has(value) ? `${value} ✗` : value || 'all',
        value,
      }),
    ),
  )
}

/** Shows only the operations on this key, or on all keys if it is empty. */
export function showKey(page: Page, charts: Charts, key: string): void {
  const select = page.getElementById('timeline-key') as Part
  select.value = key
  // The drop-down list is limited in length, so the key may have to be added.
  if (select.value !== key)
    select.append(Object.assign(page.createElement('option'), { textContent: key, selected: true }))
  charts.refilter()
}

/** Zooms to the operations of the anomaly chosen in the drop-down list, filters by its key, and selects the final one. */
export function showWitness(page: Page, charts: Charts, parts: BrowserParts): void {
  const { value } = page.getElementById('timeline-witness') as Part
  const witness = charts.operations.witnesses[value === '' ? -1 : Number(value)]
  if (witness === undefined || witness.operations.length === 0) return
  const { operations, key = '' } = witness
  for (const name of ['process', 'node', 'outcome', 'text'])
    (page.getElementById(`timeline-${name}`) as Part).value = ''
  charts.witness = witness
  parts.setText(page.getElementById('timeline-sentence') as Part, witness.sentence)
  showKey(page, charts, operations.every(({ keys }) => keys.includes(key)) ? key : '')
  const endOf = ({ outcome, startNs, endNs }: PageOp) => (outcome === 'unknown' ? startNs : endNs)
  const last = operations.reduce((latest, each) => (endOf(each) >= endOf(latest) ? each : latest))
  const fromNs = (operations[0] as PageOp).startNs
  const margin = Math.max(1000, (endOf(last) - fromNs) / 4)
  charts.view = parts.held(fromNs - margin, endOf(last) + margin, charts.run.endNs)
  charts.choose(last)
}

/** Chooses the next operation in the checker's order or in time, or the previous one if `by` is -1. */
export function stepBy(charts: Charts, by: 1 | -1, parts: BrowserParts): void {
  const { shown, chosen, atNs } = charts
  const next =
    chosen === undefined
      ? parts.countBefore(shown.sequence, (operation) => operation.atNs < atNs) + Math.min(0, by)
      : shown.sequence.indexOf(chosen) + by
  charts.choose(shown.sequence[Math.max(0, Math.min(shown.sequence.length - 1, next))])
}
