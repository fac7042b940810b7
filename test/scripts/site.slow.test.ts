/** Builds the manual's site as `npm run docs:site` does, which downloads the generator. The browser gets its files without a server. */
import { existsSync, globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { BROWSER, launchBrowser } from '../support/chromium.ts'
import { links, pages } from '../support/markdown.ts'
import { needs } from '../support/prerequisites.ts'
import { ROOT } from '../support/source-files.ts'

const SITE = join(ROOT, 'scripts/site/dist/site')
const ORIGIN = 'http://localhost'

const fileOf = ({ pathname }) => join(SITE, decodeURIComponent(pathname).replace(/\/$/, '/index.html'))
const read = (file) => readFileSync(join(SITE, file), 'utf8')

function isDead(url) {
  if (url.origin !== ORIGIN) return false
  if (!existsSync(fileOf(url))) return true
  return url.hash !== '' && !readFileSync(fileOf(url), 'utf8').includes(`id="${decodeURIComponent(url.hash.slice(1))}"`)
}

describe("the manual's site", () => {
  beforeAll(async () => {
    await execa('npm', ['run', 'predocs:site'], { cwd: ROOT, env: { NODE_ENV: 'production' } })
  }, 600_000)

  it('has no dead link, anchor or picture', () => {
    const urls = globSync('**/*.html', { cwd: SITE }).flatMap((file) =>
      [...read(file).matchAll(/<\w[^<>]* (?:href|src)="([^"]*)"/g)].map(
        ([, to]) => new URL(to, `${ORIGIN}/${file}`).href,
      ),
    )
    expect(urls).toContain(`${ORIGIN}/harness/core/options.ts.txt`)
    expect([...new Set(urls)].filter((url) => isDead(new URL(url)))).toEqual([])
  })

  it('has each page of the index in its sidebar', () => {
    const index = pages().find(({ path }) => path === 'docs/README.md')
    const listed = links({ text: index.text.slice(index.text.indexOf('\n## ')) })
    const [sidebar] = /<aside class="VPSidebar.*?<\/aside>/s.exec(read('index.html'))
    expect(listed).toContain('guide/concepts.md')
    expect(listed.filter((to) => !sidebar.includes(`"${join('/docs', to).replace(/\.md.*/, '.html')}"`))).toEqual([])
  })

  it('can be searched on a phone, and loads nothing from outside', {
    ...needs(BROWSER),
    timeout: 180_000,
  }, async () => {
    const browser = await launchBrowser()
    onTestFinished(() => browser.close())
    const tab = await browser.newPage({ viewport: { width: 390, height: 800 } })
    tab.setDefaultTimeout(120_000)
    const origins = new Set()
    await tab.route('**', (route) => {
      const url = new URL(route.request().url())
      origins.add(url.origin)
      return existsSync(fileOf(url)) ? route.fulfill({ path: fileOf(url) }) : route.abort()
    })
    await tab.goto(ORIGIN)
    // The button works only once Vue has taken over the page.
    await tab.waitForFunction(() => '__vue_app__' in document.querySelector('#app'))
    await tab.getByRole('button', { name: 'Search' }).click()
    await tab.getByRole('searchbox').fill('why is my result unknown')
    await tab.locator('.result[href*="generated/unknown"]').first().click()
    await tab.getByRole('heading', { level: 1, name: 'Why is my result unknown?' }).waitFor()
    expect(await tab.evaluate(() => document.documentElement.scrollWidth)).toBe(390)
    expect([...origins]).toEqual([ORIGIN])
  })
})
