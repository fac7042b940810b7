/** Sends single inputs to the idle service, so that their requests can be counted and held although they show no id (ranks.ts). */
import { sleep, until } from '../contracts/until.ts'
import type { ServicePoint } from '../core/results/service.ts'
import type { App } from './app.ts'
import { pointsOf, rankedPoints } from './points.ts'
import type { Rank } from './ranks.ts'

const SAMPLES = 3
/** An input that is still under way at the end of its sample does not count, since its last requests would be missing. */
const TRIES = 2 * SAMPLES
/** Most pollers show themselves within this time plus the usual delay of a result. A slower one is not in every sample. */
const BACKGROUND_MS = 1_100
/** After its result, the requests of an input are over once none has come for `pauseMs`. */
const BURST = { pauseMs: 300, mostMs: 5_000 }
const IDLE_MS = 10_000
const LOOK_AGAIN_MS = 20
/** With fewer new requests than this for each input, they belong to batches or to a timer. */
const EACH_INPUT = 0.9

/** Returns the points that only their ranks can tell. It takes no time if the ids show all that an input does at each database. */
export async function learnRanks(app: App): Promise<readonly ServicePoint[]> {
  const points = pointsOf(app.trails, app.handled)
  const isNamed = (place: string) => points.some((point) => point.place === place && point.request)
  const hides = ([place, count]: readonly [string, number]) => !isNamed(place) || count >= EACH_INPUT * app.handled
  const { ranks } = app.trails
  if (app.feeds.length === 0 || !ranks.unnamed.entries().some(hides)) return []
  return whileIdle(app, async () => {
    if (app.usualDelayMs === 0) await finishesDuring(app, async () => app.feeds[0]?.sendOne())
    ranks.watching = 'idle'
    await sleep(Math.min(IDLE_MS, BACKGROUND_MS + app.usualDelayMs), app.signal)
    const samples: (readonly Rank[])[] = []
    for (let tries = 0; tries < TRIES && samples.length < SAMPLES && samples.at(-1)?.length !== 0; tries++) {
      const sample: Rank[] = []
      if (await finishesDuring(app, () => sendSingle(app, () => false, sample))) samples.push(sample)
    }
    // Only a comparison of several inputs can tell their database requests from those that a timer sends meanwhile.
    return samples.length > 1 ? rankedPoints(samples) : []
  })
}

/** Sends one input after the other until `isDone` holds. The usual inputs then flow again. */
export function sendSingles(app: App, isDone: () => boolean): Promise<void> {
  return whileIdle(app, async () => {
    while (!isDone()) await sendSingle(app, isDone)
  })
}

async function whileIdle<Result>(app: App, work: () => Promise<Result>): Promise<Result> {
  for (const feed of app.feeds) feed.isResting = true
  try {
    await Promise.all(app.feeds.map((feed) => feed.awaitIdle(IDLE_MS)))
    return await work()
  } finally {
    app.trails.ranks.watching = undefined
    for (const feed of app.feeds) feed.isResting = false
  }
}

/** Returns true if the input has had its result by the end of `send`. Otherwise it waits for the result, and notes the delay. */
async function finishesDuring(app: App, send: () => Promise<void>): Promise<boolean> {
  const [feed] = app.feeds
  const sentMs = performance.now()
  await send()
  app.trails.ranks.watching = undefined
  await feed?.awaitIdle(0)
  if (feed?.isIdle) return true
  await feed?.awaitIdle(IDLE_MS)
  app.usualDelayMs = Math.max(app.usualDelayMs, performance.now() - sentMs)
  return false
}

/** The requests of the input are added to `requests`. */
async function sendSingle(app: App, isDone: () => boolean, requests: Rank[] = []): Promise<void> {
  const [feed] = app.feeds
  const wait = { everyMs: LOOK_AGAIN_MS, signal: app.signal }
  app.trails.ranks.watching = requests
  await feed?.sendOne()
  // A service may pause between two requests, so silence before the result does not show that it has finished.
  // Under `cluster()`, reading the results might cause database requests too, so ordeal waits for the usual delay instead.
  const resultMs = feed?.followsResults ? IDLE_MS : Math.min(IDLE_MS, app.usualDelayMs)
  await until({ ...wait, withinMs: resultMs }, () => feed?.isIdle || isDone())
  await until({ ...wait, withinMs: BACKGROUND_MS }, () => requests.length > 0 || isDone())
  const endMs = performance.now() + BURST.mostMs
  for (let seen = 0; seen < requests.length && performance.now() < endMs; ) {
    seen = requests.length
    await until({ ...wait, withinMs: BURST.pauseMs }, () => requests.length > seen)
  }
}
