/** Shows two runs of the index page side by side, with only the rows in which they differ. */
import type { Page, Part } from './dom.ts'

/**
 * Each checkbox carries the facts of its run in `data-compared`. Ticking a third box unticks the one that was ticked
 * first.
 */
export function onCompared(page: Page): void {
  const area = page.getElementById('comparison')
  let chosen: Part[] = []
  for (const box of page.querySelectorAll('[data-compared]'))
    box.addEventListener('change', () => {
      chosen = chosen.filter((other) => other !== box)
      if (box.checked) chosen.push(box)
      const surplus = chosen.length > 2 ? chosen.shift() : undefined
      if (surplus !== undefined) surplus.checked = false
      if (area === null) return
      area.hidden = chosen.length < 2
      if (area.hidden) return
      const runs = chosen.map((each) => JSON.parse(each.dataset['compared'] ?? '[]') as string[])
      const cells = [...page.querySelectorAll('#comparison td')]
      for (const [i, row] of [...page.querySelectorAll('#comparison tr')].entries()) {
        row.hidden = runs[0]?.[i] === runs[1]?.[i]
        for (const [j, run] of runs.entries()) {
          const cell = cells[2 * i + j]
          if (cell !== undefined) cell.textContent = run[i] ?? ''
        }
      }
    })
}
