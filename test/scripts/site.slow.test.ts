/** Builds the manual's site as `npm run docs:site` does, which downloads the generator. */
import { existsSync, globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { BROWSER, launchBrowser } from '../support/chromium.ts'
import { links, pages } from '../support/markdown.ts'
import { needs } from '../support/prerequisites.ts'
import { fileOf, ORIGIN, openSearch, SITE, search } from '../support/site.ts'
import { ROOT } from '../support/source-files.ts'

/** Each search has a page that must be among its first three hits. */
const SEARCHES = {
  'clock skew': 'reference/clocks|guide/first-run',
  'assert in a plan': 'guide/write-a-nemesis-scenario',
  'split brain': 'reference/elections',
  'github actions': 'guide/suites',
  'leader crashes before followers commit': 'guide/directed-scenarios',
  'uncommitted rollback': 'guide/directed-scenarios',
  'reproduce a CI failure locally': 'guide/suites',
  'custom fault': 'extend/adding-a-nemesis',
  'flaky test retry': 'guide/suites',
  'coming from Jepsen': 'guide/from-jepsen',
  'exit codes': 'troubleshooting.html#exit-codes',
  'docker permission denied': 'troubleshooting.html#docker',
  'why is history not linearizable': 'guide/reading-a-report',
  UNKNOWN_SYSTEM: 'reference/troubleshooting',
}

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
    const origins = new Set()
    tab.on('request', (request) => origins.add(new URL(request.url()).origin))
    await openSearch(tab)
    for (const [words, page] of Object.entries(SEARCHES))
      expect.soft((await search(tab, words)).slice(0, 3).join(' '), words).toMatch(new RegExp(page))
    await search(tab, 'why is my result unknown')
    await tab.locator('.result[href*="generated/unknown"]').first().click()
    await tab.getByRole('heading', { level: 1, name: 'Why is my result unknown?' }).waitFor()
    expect(await tab.evaluate(() => document.documentElement.scrollWidth)).toBe(390)
    expect([...origins]).toEqual([ORIGIN])
  })
})
