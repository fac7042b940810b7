/**
 * Keeps the view of the timeline in the address, as in '#timeline?outcome=lost&from=2.5&to=4&op=812', so that a link shows
 * somebody else the same operations. Times are in seconds, and `op` counts the page's operations from 0.
 */
import type { Browser, Page, Part } from './dom.ts'
import type { BrowserParts, Charts } from './start.ts'

export function addressOf(page: Page, charts: Charts, parts: BrowserParts): string {
  const { run, operations, view, chosen, pinnedNs } = charts
  const time = (timeNs: number) => String(Math.round(timeNs) / 1e9)
  const isZoomed = view.toNs - view.fromNs < run.endNs
  const fields = {
    witness: page.getElementById('timeline-witness')?.value ?? '',
    ...parts.filterOf(page),
    from: isZoomed ? time(view.fromNs) : '',
    to: isZoomed ? time(view.toNs) : '',
    op: chosen === undefined ? '' : String(operations.all.indexOf(chosen)),
    at: chosen !== undefined || pinnedNs === firstMoment(operations) ? '' : time(pinnedNs),
  }
  const query = String(new URLSearchParams(Object.entries(fields).filter(([, value]) => value !== '')))
  return query === '' ? '#timeline' : `#timeline?${query}`
}

/** The cursor begins at the end of the first witness. */
export function firstMoment({ witnesses }: Charts['operations']): number {
  return witnesses[0]?.operations.at(-1)?.atNs ?? 0
}

/** Shows the view that an address describes. A value that does not fit this page is ignored. */
export function showAddress(page: Page, charts: Charts, hash: string, parts: BrowserParts): void {
  const query = new URLSearchParams(hash.replace(/^[^?]*/, ''))
  const number = (name: string) => Number.parseFloat(query.get(name) ?? '')
  const { run, operations } = charts
  const witnesses = page.getElementById('timeline-witness')
  const witness = operations.witnesses[number('witness')]
  if (witnesses !== null) witnesses.value = witness === undefined ? '' : String(number('witness'))
  charts.witness = witness ?? operations.witnesses[0]
  parts.setText(page.getElementById('timeline-sentence') as Part, witness?.sentence ?? '')
  for (const name of ['process', 'node', 'outcome', 'text']) {
    const field = page.getElementById(`timeline-${name}`) as Part
    field.value = query.get(name) ?? ''
    // A list that lacks the value would show no entry at all.
    if (field.value === '') field.value = ''
  }
  const key = query.get('key') ?? ''
  parts.showKey(page, charts, operations.all.some(({ keys }) => keys.includes(key)) ? key : '')
  const isZoomed = Number.isFinite(number('to') - number('from')) && number('from') < number('to')
  const view = parts.held(isZoomed ? number('from') * 1e9 : 0, isZoomed ? number('to') * 1e9 : run.endNs, run.endNs)
  const operation = operations.all[number('op')]
  const chosen = operation?.lane === -1 ? undefined : operation
  const atNs = Number.isFinite(number('at')) ? Math.min(run.endNs, Math.max(0, number('at') * 1e9)) : undefined
  charts.pin(view, chosen?.atNs ?? atNs ?? firstMoment(operations), chosen)
}

/** Returns the function that updates the address. It waits for a pause, because browsers refuse many updates in a row. */
export function addressKeeper(page: Page, browser: Browser, charts: Charts, parts: BrowserParts): () => void {
  let timer: number | undefined
  const update = () => {
    const isShown = page.getElementById('lanes')?.closest('[hidden]') === null
    const address = addressOf(page, charts, parts)
    if (isShown && address !== browser.location.hash) browser.history.replaceState(null, '', address)
  }
  return () => {
    browser.clearTimeout(timer)
    timer = browser.setTimeout(update, 150)
  }
}
