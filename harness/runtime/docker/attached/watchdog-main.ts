/**
 * The entry point of the watchdog process (see watchdog.ts). It waits for ordeal to exit, and restores the attached
 * containers if ordeal could not.
 */
import { sleep, until } from '../../../contracts/until.ts'
import { messageOf } from '../../../core/errors.ts'
import type { Attachment } from './restore.ts'
import { REQUESTS_END_MS } from './watchdog.ts'

export type WatchdogOrder = { readonly watch: Attachment } | { readonly end: true }

/** Restoring is retried, because a busy engine may refuse at first. */
const TRIES = 5
const TRY_AGAIN_MS = 1_000

let attachment: Attachment | undefined

process.on('message', (order: WatchdogOrder) => {
  if ('end' in order) process.exit(0)
  attachment = order.watch
  process.send?.('watching')
})
process.on('disconnect', () => void restoreAll())

async function restoreAll(): Promise<void> {
  // No containers are listed if ordeal started the compose project. Some may still be being created, so wait before cleaning up.
  if (attachment?.containers.length === 0) await sleep(REQUESTS_END_MS)
  const isRestored = async () => attachment === undefined || (await failuresOf(attachment)).length === 0
  await until({ tries: TRIES, everyMs: TRY_AGAIN_MS }, isRestored)
  process.exit(0)
}

async function failuresOf(whole: Attachment): Promise<readonly string[]> {
  try {
    // Every start waits for the watchdog, which seldom needs the engine's client, so that is loaded only now.
    const [{ connectEngine }, { restore }] = await Promise.all([import('../engine/engine.ts'), import('./restore.ts')])
    const { docker } = await connectEngine()
    return await restore(docker, whole)
  } catch (error) {
    return [messageOf(error)]
  }
}
