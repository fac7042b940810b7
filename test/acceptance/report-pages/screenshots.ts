/**
 * `npm run screenshots [NAME...]` makes the pictures in docs/images from fresh runs, which stay in runs/screenshots. It needs Chromium,
 * and the pictures `analysis`, `guarantees` and `rollback` need a container engine. The first of these takes an hour.
 */
import assert from 'node:assert/strict'
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { BROWSER, launchBrowser } from '../../support/chromium.ts'
import { ordeal, ROOT } from '../support/ordeal.ts'
import { animatedPng } from './animated-png.ts'
import { DEAF } from './pages.ts'

const WIDTH = 1280
/** At this width, the picture fits the README without being scaled. */
const MOVING_WIDTH = 1000
const MOVING_BYTES_MAX = 500_000
const SUITE = `
name: nightly
system: raft-kv
time: 10s
rate: 200
seeds: [1]
include:
  - { name: failover, nemesis: 'kill:leader', maxOutage: 5s }
  - { name: partitions and pauses, nemesis: 'partition,pause' }
  - { name: power loss, nemesis: 'power:all', settings: { bug: log-before-fsync } }
`

/** Each command must exit with `status`, or the picture's caption would be false. A picture ends below the first element that matches `until`. */
const PICTURES = {
  'lost-write': {
    command: 'run --set bug=log-before-fsync --nemesis power:all --time 10s --rate 200 --seed 1',
    status: 1,
    until: '.served',
  },
  timeline: {
    command:
      'run --set bug=leader-local-read --set check-quorum=off --nemesis partition:leader --time 10s --rate 200 --seed 1',
    status: 1,
    click: 'Show on the timeline',
    until: '.key:below(#lanes)',
  },
  outage: { command: DEAF, until: '.served' },
  suite: { command: 'suite suite.yaml', status: 1, page: 'suite/index.html', until: '#failures' },
  analysis: {
    command: 'explore --system etcd --version 3.6.0 --power-loss --budget 1h',
    status: 1,
    page: 'explore-etcd/index.html',
    until: '#finding-1',
  },
  guarantees: {
    command:
      'guarantees leader-crash-after-commit:small confirmed-message-survives:packets acknowledged-record-survives:packets --system etcd,rabbitmq,kafka',
    page: 'guarantees.html',
    until: '.card:has(.stepper)',
  },
  rollback: { command: 'guarantees minority-write-rolled-back:server-answers --system etcd', isMoving: true },
}

/** Returns an animated PNG of the steps. A viewer that cannot play it shows the step on which the page opens. */
async function film(tab) {
  await tab.emulateMedia({ reducedMotion: 'reduce' })
  await tab.setViewportSize({ width: MOVING_WIDTH, height: 2000 })
  const clip = await tab.locator('.frames').boundingBox()
  const still = await tab.screenshot({ clip })
  const frames = []
  for (const step of await tab.locator('.step input').all()) {
    await step.check()
    const caption = await tab.locator('.frames figcaption:visible').textContent()
    frames.push({ png: await tab.screenshot({ clip }), ms: 2000 + 25 * caption.length })
  }
  const file = animatedPng(still, frames)
  assert(
    file.length <= MOVING_BYTES_MAX,
    `The moving picture has ${file.length} bytes, which is too much for the README.`,
  )
  return file
}

async function take(tab, name, { command, status = 0, page = 'latest/report.html', click, until, isMoving }) {
  const folder = join(ROOT, 'runs/screenshots', name)
  rmSync(folder, { recursive: true, force: true })
  mkdirSync(folder, { recursive: true })
  writeFileSync(join(folder, 'suite.yaml'), SUITE)
  const ran = ordeal(command, folder)
  assert.equal(ran.status, status, `ordeal ${command} exited with ${ran.status} in ${folder}.\n${ran.stderr}`)
  // A page that is opened as a file puts the paths of this machine into its commands. No request leaves the browser.
  await tab.route('**/*', (route) => route.fulfill({ path: join(folder, 'runs', page) }))
  await tab.goto('http://localhost/')
  if (click !== undefined) {
    await tab.getByText(click).first().click()
    await tab.locator('#timeline-time', { hasText: /^At / }).waitFor()
    await tab.mouse.move(0, 0)
  }
  assert(!(await tab.textContent('body')).includes(ROOT), `The page of '${name}' shows a path of this machine.`)
  const path = join(ROOT, 'docs/images', `${name}.png`)
  if (isMoving) writeFileSync(path, await film(tab))
  else {
    const { y, height } = await tab.locator(until).first().boundingBox()
    await tab.screenshot({ path, clip: { x: 0, y: 0, width: WIDTH, height: y + height + 8 } })
  }
  console.log(path)
}

const names = process.argv.length > 2 ? process.argv.slice(2) : Object.keys(PICTURES)
for (const name of names)
  assert(name in PICTURES, `There is no picture '${name}'. Valid values: ${Object.keys(PICTURES).join(', ')}`)
assert(BROWSER === undefined, BROWSER)
const browser = await launchBrowser()
try {
  for (const name of names)
    await take(await browser.newPage({ viewport: { width: WIDTH, height: 2000 } }), name, PICTURES[name])
} finally {
  await browser.close()
}
