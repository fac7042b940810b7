/** Opens the site that `npm run predocs:site` has built. The browser gets its files without a server. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from './source-files.ts'

export const SITE = join(ROOT, 'scripts/site/dist/site')
export const ORIGIN = 'http://localhost'

export const fileOf = ({ pathname }) => join(SITE, decodeURIComponent(pathname).replace(/\/$/, '/index.html'))

/** Opens the search in this tab. */
export async function openSearch(tab) {
  tab.setDefaultTimeout(120_000)
  await tab.route('**', (route) => {
    const file = fileOf(new URL(route.request().url()))
    return existsSync(file) ? route.fulfill({ path: file }) : route.abort()
  })
  await tab.goto(ORIGIN)
  // The button works only once Vue has taken over the page.
  await tab.waitForFunction(() => '__vue_app__' in document.querySelector('#app'))
  await tab.getByRole('button', { name: 'Search' }).click()
}

/** Types the words into the open search, and returns the addresses of the hits in their order. */
export async function search(tab, words) {
  const hits = tab.locator('.result')
  // The hits of the earlier words must be gone first, or they would be taken for the new ones.
  await tab.getByRole('searchbox').fill('')
  await hits.first().waitFor({ state: 'detached' })
  await tab.getByRole('searchbox').fill(words)
  await tab.locator('.result, .no-results').first().waitFor()
  return hits.evaluateAll((all) => all.map((hit) => hit.getAttribute('href')))
}
