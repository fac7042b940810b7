/** Keeps two processors busy, so that a case can show that its result does not need a quiet machine. */
import { spawn } from 'node:child_process'

export async function besideBusyLoops(work) {
  const loops = [1, 2].map(() => spawn('sh', ['-c', 'while :; do :; done'], { stdio: 'ignore' }))
  try {
    return { ...(await work()), busyLoops: loops.length }
  } finally {
    for (const loop of loops) loop.kill()
  }
}
