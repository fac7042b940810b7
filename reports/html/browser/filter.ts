/** Makes each search field hide the rows of its table that do not contain all the typed words. */
import type { Page } from './dom.ts'

export function onFilters(page: Page): void {
  for (const field of page.querySelectorAll('[data-filter]')) {
    field.addEventListener('input', () => {
      const words = field.value.toLowerCase().split(/[\s,]+/)
      for (const row of page.querySelectorAll(`#${field.dataset['filter']} tbody tr`)) {
        const text = row.textContent.toLowerCase()
        row.hidden = !words.every((word) => text.includes(word))
      }
    })
  }
}
