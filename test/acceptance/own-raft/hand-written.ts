/** The whole command `ordeal guarantees` meets each mistake of the store in test/stores/hand-written, from its compose file. */
import { execFileSync } from 'node:child_process'
import { cpSync } from 'node:fs'
import { join } from 'node:path'
import { guarantees, STORES } from './stores.ts'

/** The cause that the diagnosis should name for each mistake. */
const CAUSES = {
  'ack-by-index': 'answer-by-index',
  'read-before-no-op': 'no-read-barrier',
  'restore-merges': 'merging-restore',
  'count-old-votes': 'late-vote-counted',
  'resend-forward': 'sent-twice',
  'match-from-log-end': 'wrong-match-index',
  'read-unconfirmed': 'local-read',
  'commit-past-match': 'uncommitted-applied',
  'refuse-when-ousted': 'unknown-as-failure',
  'vote-by-length': 'vote-by-length',
}

function runWith(mistake, out) {
  cpSync(join(STORES, 'hand-written'), out, { recursive: true })
  execFileSync('go', ['build', '-o', 'server', '.'], { cwd: out, env: { ...process.env, CGO_ENABLED: '0' } })
  return guarantees(`--compose ./compose.yaml --port 8080 --client ./client --env MISTAKE=${mistake}`, out)
}

const catches = (mistake) => (out) => {
  const figures = runWith(mistake, out)
  return {
    figures,
    met: figures.notHeld.some(({ verdict, cause }) => verdict === 'invalid' && cause === CAUSES[mistake]),
  }
}

function control(out) {
  const figures = runWith('none', out)
  return { figures, met: figures.attempts > 0 && figures.held === figures.attempts }
}

export const HAND_WRITTEN_CASES = {
  ...Object.fromEntries(Object.keys(CAUSES).map((mistake) => [`hand-written-${mistake}`, catches(mistake)])),
  'correct-hand-written-1': control,
  'correct-hand-written-2': control,
}
