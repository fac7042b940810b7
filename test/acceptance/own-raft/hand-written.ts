/** The whole command `ordeal guarantees` meets each mistake of the store in test/stores/hand-written, from its compose file. */
import { execFileSync } from 'node:child_process'
import { cpSync } from 'node:fs'
import { join } from 'node:path'
import { guarantees, STORES, showsDamage } from './stores.ts'

const MISTAKES = [
  'ack-by-index',
  'read-before-no-op',
  'restore-merges',
  'count-old-votes',
  'resend-forward',
  'match-from-log-end',
  'read-unconfirmed',
  'commit-past-match',
  'refuse-when-ousted',
  'vote-by-length',
]

function runWith(mistake, out) {
  cpSync(join(STORES, 'hand-written'), out, { recursive: true })
  execFileSync('go', ['build', '-o', 'server', '.'], { cwd: out, env: { ...process.env, CGO_ENABLED: '0' } })
  return guarantees(`--compose ./compose.yaml --port 8080 --client ./client --env MISTAKE=${mistake}`, out)
}

const catches = (mistake) => (out) => {
  const figures = runWith(mistake, out)
  return { figures, met: figures.notHeld.some(showsDamage) }
}

function control(out) {
  const figures = runWith('none', out)
  return { figures, met: figures.attempts > 0 && figures.held === figures.attempts }
}

export const HAND_WRITTEN_CASES = {
  ...Object.fromEntries(MISTAKES.map((mistake) => [`hand-written-${mistake}`, catches(mistake)])),
  'correct-hand-written-1': control,
  'correct-hand-written-2': control,
}
