import { setTimeout as sleep } from 'node:timers/promises'

const LOOK_AGAIN_MS = 25

/** Waits until `holds` returns true, for at most `timeMs`, and returns whether it did. It rejects once `signal` has aborted. */
export async function until(signal: AbortSignal, timeMs: number, holds: () => boolean = () => false): Promise<boolean> {
  const endMs = performance.now() + timeMs
  for (;;) {
    signal.throwIfAborted()
    if (holds()) return true
    if (performance.now() >= endMs) return false
    await sleep(Math.min(LOOK_AGAIN_MS, timeMs))
  }
}
