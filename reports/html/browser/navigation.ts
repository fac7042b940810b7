/** Shows one view of the page at a time: the one that contains the element that the address points to. */
import type { Browser, Page, Part } from './dom.ts'

/** Calls `onShown` whenever another view may have become visible. A page without views counts as one view. */
export function startNavigation(page: Page, browser: Browser, onShown: () => void): void {
  const views = [...page.querySelectorAll('.view')]
  const show = (chosen: Part | undefined) => {
    for (const view of views) {
      // The browser's search still finds text that is hidden in this way, and then sends 'beforematch'.
      if (view === chosen) view.removeAttribute('hidden')
      else view.setAttribute('hidden', 'until-found')
    }
    for (const link of page.querySelectorAll('.views a'))
      link.setAttribute('aria-current', link.getAttribute('href') === `#${chosen?.id}` ? 'page' : 'false')
    onShown()
  }
  const follow = () => {
    const target = page.getElementById(browser.location.hash.slice(1).replace(/\?.*/, ''))
    const view = target?.closest('.view') ?? views[0]
    show(view)
    if (target === view) browser.scrollTo(0, 0)
    else target?.scrollIntoView()
  }
  for (const view of views) view.addEventListener('beforematch', () => show(view))
  browser.addEventListener('hashchange', follow)
  // A link to the current hash fires no 'hashchange', although the browser's search may have switched the view since.
  for (const link of page.querySelectorAll('a[href^="#"]'))
    link.addEventListener('click', () => link.getAttribute('href') === browser.location.hash && follow())
  follow()
}
