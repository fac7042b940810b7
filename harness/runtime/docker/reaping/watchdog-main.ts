/** The process that watchdog.ts starts. Its standard input closes when the owner of the cluster ends. */
import { text } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'

/** The engine may still be creating a container that the owner has asked for, so a second pass follows. */
const PAUSES_MS = [0, 3_000]

const prefix = process.argv[2] as string
await text(process.stdin)
// Most watchdogs are dismissed, so the engine's client is loaded only now.
const { connectEngine } = await import('../engine/engine.ts')
const { findClusters } = await import('./found-clusters.ts')
const { removeClusters } = await import('./reaper.ts')
const { docker } = await connectEngine()
for (const pauseMs of PAUSES_MS) {
  await sleep(pauseMs)
  const left = (await findClusters(docker)).filter(({ run }) => run.startsWith(prefix))
  await removeClusters(left, 'always')
}
process.exit()
