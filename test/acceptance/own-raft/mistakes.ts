/** The forms from outside and the default faults each meet the eleven mistakes of the store on hashicorp/raft. */
import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { MISTAKES } from '../../stores/hashicorp-definition.ts'
import { unpackCommit } from '../support/earlier-commit.ts'
import { ROOT } from '../support/ordeal.ts'
import { anomalyNames } from '../support/records.ts'
import { RESULTS, readSuite } from '../support/results.ts'
import { guarantees, showsDamage, storeArgs, TWO_GUARANTEES } from './stores.ts'

/** At this commit, random runs neither read old keys after a fault nor restarted all nodes by default. */
const EARLIER = '2fd3d661'
/** A run that ignores its time is ended after this long, and counts as having found nothing. */
const RUN_LIMIT_MS = 240_000

/** The form that shows each mistake best. */
const BEST_FORMS = {
  'early-ack': 'uncommitted-write-rolled-back:leader-alone',
  'apply-first': 'uncommitted-write-rolled-back:leader-returns',
  'state-read': 'committed-write-survives:deposed-leader-reads',
  'no-barrier': 'committed-write-survives:holders-crash',
  'memory-log': 'committed-write-survives:holders-crash',
  'memory-vote': 'committed-write-survives:forgotten-term',
  'lost-is-failure': 'uncommitted-write-committed-later:leader-alone',
  'restore-nothing': 'committed-write-survives:after-snapshot',
  'live-snapshot': 'committed-write-survives:after-snapshot',
  'restore-merges': 'committed-write-survives:after-snapshot',
  'no-sync': 'committed-write-survives:power-loss',
}

/** The default faults have no power loss, so they cannot show a missing sync. */
const FOR_RANDOM_FAULTS = MISTAKES.filter((mistake) => mistake !== 'no-sync')
const WORKLOADS = { 'live-snapshot': 'list', 'restore-merges': 'plain-set --set unwritten=empty' }

/** Every planted mistake meets the same forms. The first form that catches the mistake must then catch it twice more. */
const catches = (mistake) => (out) => {
  const args = `${storeArgs('hashicorp')} --set mistake=${mistake} --power-loss`
  const { notHeld, tries, reached, seconds } = guarantees(`${TWO_GUARANTEES} ${args}`, out)
  const { form, fact, anomalies } = notHeld.find(showsDamage) ?? {}
  const repeats = form === undefined ? [] : guarantees(`${form} ${args} --repeat 2`, out).notHeld
  const again = repeats.filter(showsDamage).length
  return { figures: { form, fact, anomalies, again, tries, reached, seconds }, met: again === 2 }
}

/** This quick check runs only the best form for each mistake. */
function caughtByBestForms(out) {
  const args = `${storeArgs('hashicorp')} --repeat 3 --stop-on-violation`
  const missed = MISTAKES.filter(
    (mistake) => guarantees(`${BEST_FORMS[mistake]} ${args} --set mistake=${mistake}`, out).violated === 0,
  )
  return { figures: { caught: MISTAKES.length - missed.length, missed }, met: missed.length === 0 }
}

function randomRun(root, args, out) {
  const { stdout, stderr, error } = spawnSync(
    process.execPath,
    [join(root, 'harness/cli/ordeal.js'), ...args.split(' ')],
    {
      cwd: out,
      encoding: 'utf8',
      maxBuffer: 1 << 28,
      timeout: RUN_LIMIT_MS,
    },
  )
  if (error?.code === 'ETIMEDOUT') return { verdict: 'timed out' }
  if (!stdout.startsWith('{')) throw new Error(stderr)
  const record = JSON.parse(stdout)
  return { verdict: record.verdict, anomalies: anomalyNames(record) }
}

const isFound = ({ verdict }) => verdict === 'invalid'

function randomArgs(mistake) {
  const load = `--workload ${WORKLOADS[mistake] ?? 'plain-register'} --time 60s --seed 1`
  return `run ${storeArgs('hashicorp')} --set mistake=${mistake} ${load} --stop-on-violation --json`
}

/** The default faults need not find each mistake, but they must find one that the earlier commit finds. */
const meetsRandomFaults = (mistake) => (out) => {
  const args = randomArgs(mistake)
  const [now, earlier] = [ROOT, unpackCommit(EARLIER, out)].map((root) => randomRun(root, args, out))
  return { figures: { now, earlier }, met: isFound(now) || !isFound(earlier) }
}

function randomControl(out) {
  const figures = randomRun(ROOT, randomArgs('none'), out)
  return { figures, met: figures.verdict === 'valid' }
}

/** The totals are taken from the stored results, so that the mistakes can be measured one at a time. */
function storedResults(prefix, mistakes) {
  const stored = readSuite(RESULTS, 'own-raft')
  return mistakes.map((mistake) => {
    const result = stored.find((each) => each.case === `${prefix}-${mistake}`)
    if (result === undefined || 'error' in result) throw new Error(`run the case ${prefix}-${mistake} first`)
    return result
  })
}

function caughtInAll() {
  const results = storedResults('mistake', MISTAKES)
  const figures = {
    convicted: results.filter(({ form }) => form !== undefined).length,
    repeated: results.filter(({ met }) => met).length,
    of: results.length,
    maxSeconds: Math.max(...results.map(({ seconds }) => seconds)),
  }
  return { figures, met: figures.repeated >= 10 }
}

function foundAtRandomInAll() {
  const results = storedResults('at-random', FOR_RANDOM_FAULTS)
  const [now, earlier] = ['now', 'earlier'].map((when) => results.filter((result) => isFound(result[when])).length)
  return { figures: { now, earlier, of: results.length, earlierCommit: EARLIER }, met: now >= 4 && now > earlier }
}

export const MISTAKE_CASES = {
  ...Object.fromEntries(MISTAKES.map((mistake) => [`mistake-${mistake}`, catches(mistake)])),
  'mistakes-by-best-forms': caughtByBestForms,
  'mistake-total': caughtInAll,
  ...Object.fromEntries(FOR_RANDOM_FAULTS.map((mistake) => [`at-random-${mistake}`, meetsRandomFaults(mistake)])),
  'at-random-control': randomControl,
  'at-random-total': foundAtRandomInAll,
}
