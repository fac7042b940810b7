/** Makes the commands of a page ready to paste. The suite's page gets the source text of this function, so it may use nothing else. */
import type { Browser, Page } from './dom.ts'

/**
 * A command has the path that a run's folder had when the page was written, but CI moves that folder. So a page that is
 * opened as a file takes the path from its own address. `data-folder` has the way from the page to the folder.
 */
export function startCommands(page: Page, browser: Browser): void {
  const { href } = browser.location
  // Ordeal runs inside WSL, where a path of Windows means nothing.
  const isLocal = /^file:\/\/\/(?![a-z]:)/i.test(href)
  for (const command of isLocal ? page.querySelectorAll('[data-folder]') : []) {
    const { pathname } = new URL(command.dataset['folder'] ?? '', href)
    const path = decodeURIComponent(pathname.replace(/%(?![\da-f]{2})/gi, '%25')).replace(/\/$/, '')
    const name = path.slice(path.lastIndexOf('/'))
    const quoted = /^[\w@%+=:,./-]+$/.test(path) ? path : `'${path.replaceAll("'", "'\\''")}'`
    // A page that was sent without its folder lies in a folder with another name.
    command.textContent = command.textContent.replace(/(?:'[^']*'|\\'|[^\s'])+/g, (written) =>
      written.replace(/'$/, '').endsWith(name) ? quoted : written,
    )
  }
  for (const button of page.querySelectorAll('[data-copy]')) {
    button.addEventListener('click', () => {
      const text = page.getElementById(button.dataset['copy'] ?? '')?.textContent ?? ''
      void browser.navigator.clipboard?.writeText(text).then(() => {
        button.textContent = 'Copied'
      })
    })
  }
}
