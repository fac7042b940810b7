/** The entry point of the watchdog (see watchdog.ts). It reads an order from each line, and its input closes when ordeal ends in any way. */
import { rm } from 'node:fs/promises'
import { createInterface } from 'node:readline'
import { sleep } from '../../contracts/until.ts'
import { unlessThrown } from '../../core/unless-thrown.ts'
import { endTree, haveEnded, killByEnvironment } from './process-tree.ts'
import type { Kept, Order } from './watchdog.ts'

/** A process that ordeal was starting when it died shows its mark only once it runs its program. */
const STARTING_MS = 100

const kept = new Map<number, Kept>()
for await (const line of createInterface({ input: process.stdin })) {
  // Ordeal's death may cut its last line short.
  const order = unlessThrown((): Order => JSON.parse(line), undefined)
  if (order === undefined) continue
  if ('keep' in order) kept.set(order.id, order.keep)
  else if ('release' in order) kept.delete(order.release)
  else await end([order.end])
}
await end([...kept.values()])
const marked = [...kept.values()].flatMap(({ mark }) => (mark === undefined ? [] : { mark }))
if (marked.length > 0) await sleep(STARTING_MS).then(() => end(marked))

async function end(all: readonly Kept[]): Promise<void> {
  await Promise.allSettled(all.map(endLeader))
  for (const { mark } of all) if (mark !== undefined) killByEnvironment(mark)
  await Promise.allSettled(all.map(({ folder }) => folder && rm(folder, { recursive: true, force: true })))
}

async function endLeader({ leader, graceMs = 0, sparesLeftovers }: Kept): Promise<void> {
  if (leader === undefined || (sparesLeftovers && haveEnded([leader]))) return
  await endTree(leader, graceMs)
}
