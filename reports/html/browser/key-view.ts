/**
 * Shows the operations on the chosen key, one page of rows at a time. Text from the run is only ever set as text
 * content, never as HTML.
 */
import type { KeyRows } from '../keys/key-rows.ts'
import type { Page, Part } from './dom.ts'

export type KeyOperation = {
  readonly startUs: number
  readonly endUs: number | undefined
  readonly process: string
  readonly node: string
  readonly outcome: string
  readonly asked: string
  readonly result: string
  readonly before: KeyOperation | undefined
  /** The index of the first anomaly whose witness contains this operation, or -1 if no witness does. */
  readonly witness: number
  readonly sentence: string | undefined
}

export async function startKeyView(page: Page): Promise<void> {
  const options = [...page.querySelectorAll('[data-packed]')]
  if (options.length === 0) return
  const part = (name: string) => page.getElementById(`key-${name}`) as Part
  const filters = ['process', 'node', 'outcome'] as const
  const pageRows = 15
  let all: readonly KeyOperation[] = []
  let first = 0
  const show = (from: number) => {
    const matching = all.filter((operation) => passesFilters(operation, part))
    first = Math.max(0, Math.min(from, matching.length - pageRows))
    const shown = matching.slice(first, first + pageRows)
    part('rows').replaceChildren(...shown.map((operation) => keyRow(page, operation, all)))
    part('count').textContent =
      shown.length === 0 ? 'No operation matches.' : `${first + 1} to ${first + shown.length} of ${matching.length}`
    part('detail').textContent = 'Point at a row, or focus it, to see the state before it.'
  }
  const load = async () => {
    const { value } = part('name')
    part('text').value = ''
    const operations = await unpackKey(options[Number(value)]?.dataset['packed'] ?? '')
    if (value !== part('name').value) return // the reader chose another key meanwhile
    all = operations
    part('witness').hidden = all.every(({ witness }) => witness === -1)
    for (const name of filters)
      fillFilter(
        page,
        part(name),
        all.map((operation) => operation[name]),
      )
    show(all.findLastIndex(({ witness }) => witness === 0) - pageRows + 3)
  }
  part('name').addEventListener('change', () => void load())
  for (const name of filters) part(name).addEventListener('change', () => show(0))
  part('text').addEventListener('input', () => show(0))
  part('earlier').addEventListener('click', () => show(first - pageRows))
  part('later').addEventListener('click', () => show(first + pageRows))
  part('witness').addEventListener('click', () => {
    const rows = all.flatMap(({ witness }, row) => (witness === -1 ? [] : [row]))
    for (const name of [...filters, 'text']) part(name).value = ''
    show((rows.find((row) => row >= first + pageRows) ?? rows[0] ?? 0) - 2)
  })
  for (const link of page.querySelectorAll('[data-show-key]')) {
    const option = options.find(({ dataset }) => dataset['key'] === link.dataset['showKey'])
    link.hidden = option === undefined
    link.addEventListener('click', () => {
      part('name').value = option?.value ?? '0'
      void load()
    })
  }
  await load()
}

export function passesFilters(operation: KeyOperation, field: (name: string) => Part): boolean {
  const text = `${operation.asked} ${operation.result}`.toLowerCase()
  const isChosen = (name: 'process' | 'node' | 'outcome') => ['', operation[name]].includes(field(name).value)
  return (
    isChosen('process') && isChosen('node') && isChosen('outcome') && text.includes(field('text').value.toLowerCase())
  )
}

export async function unpackKey(packed: string): Promise<readonly KeyOperation[]> {
  const bytes = Uint8Array.from(atob(packed), (character) => character.charCodeAt(0))
  const stream = new Blob([bytes]).stream().pipeThrough(new DecompressionStream('gzip'))
  const rows = (await new Response(stream).json()) as KeyRows
  const all: KeyOperation[] = []
  for (const [i, gapUs] of rows.gapUs.entries()) {
    const startUs = (all.at(-1)?.startUs ?? 0) + gapUs
    const tookUs = rows.tookUs[i] ?? undefined
    const witness = rows.witnesses.findIndex((each) => each.rows.includes(i))
    all.push({
      startUs,
      endUs: tookUs === undefined ? undefined : startUs + tookUs,
      process: String(rows.process[i]),
      node: rows.node[i] as string,
      outcome: rows.outcome[i] as string,
      asked: rows.asked[i] as string,
      result: rows.result[i] as string,
      before: all[i - (rows.before[i] as number)],
      witness,
      sentence: rows.witnesses[witness]?.sentence,
    })
  }
  return all
}

export function fillFilter(page: Page, select: Part, values: readonly string[]): void {
  const sorted = [...new Set(['', ...values])].sort((a, b) => a.localeCompare(b, 'en', { numeric: true }))
  select.replaceChildren(
    ...sorted.map((value) => Object.assign(page.createElement('option'), { textContent: value || 'all', value })),
  )
}

export function keyRow(page: Page, operation: KeyOperation, all: readonly KeyOperation[]): Part {
  const { startUs, endUs, asked, result, process, node, witness } = operation
  const row = Object.assign(page.createElement('tr'), { tabIndex: 0 })
  const cells = [exactTime(startUs), exactTime(endUs), `${witness === -1 ? '' : '✗ '}${asked}`, result, process, node]
  row.replaceChildren(...cells.map((textContent) => Object.assign(page.createElement('td'), { textContent })))
  if (witness !== -1) row.classList.add('of-witness')
  const detail = page.getElementById('key-detail') as Part
  for (const event of ['pointermove', 'focus'])
    row.addEventListener(event, () => {
      detail.textContent = keyDetail(operation, all)
    })
  return row
}

export function keyDetail(
  { startUs, before, asked, result, sentence }: KeyOperation,
  all: readonly KeyOperation[],
): string {
  const done = new Map<string, number>()
  for (const each of all) {
    const [f = ''] = each.asked.split(' ', 1)
    if (each.outcome === 'ok' && (each.endUs ?? startUs) < startUs) done.set(f, (done.get(f) ?? 0) + 1)
  }
  const counts = [...done].map(([f, times]) => `${times} ${f}`).join(', ')
  return [
    before === undefined
      ? 'State before: no operation above had succeeded yet.'
      : `State before: ${before.asked} → ${before.result}, answered at ${exactTime(before.endUs)}. Succeeded so far: ${counts}.`,
    `This operation: ${asked} → ${result}.`,
    ...(sentence === undefined ? [] : [`Why it is in a witness: ${sentence}`]),
  ].join('\n')
}

export function exactTime(timeUs: number | undefined): string {
  return timeUs === undefined ? '–' : `${(timeUs / 1e6).toFixed(6)} s`
}
