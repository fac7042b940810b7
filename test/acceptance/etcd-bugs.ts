/**
 * Measures the table of docs/findings/etcd-bugs.md. Each scenario runs ten times on a release with the bug and ten
 * times on a release with the fix.
 */
import { median, rounded } from '../bench/numbers.ts'
import { ordeal } from './support/ordeal.ts'
import { buildImages } from './support/records.ts'

const RUNS = 10
const FOUND_MIN = 8
const SECONDS_MAX = 60
const FIXED = '3.5.36'

/**
 * The keys are etcd's issue numbers. `signs` lists the anomalies or refuted facts that identify the bug, and a run must
 * show all of them.
 */
const BUGS = {
  13766: { scenario: 'crash-during-apply', bad: '3.5.2', signs: ['acknowledged-writes-survive'] },
  14685: { scenario: 'crash-after-defragmentation', bad: '3.5.5', signs: ['revision-continues'] },
  15220: { scenario: 'watch-progress-request', bad: '3.5.7', signs: ['false-progress'] },
  15271: { scenario: 'watch-across-snapshot', bad: '3.5.7', signs: ['duplicate-event'] },
  17529: { scenario: 'watch-on-blocked-stream', bad: '3.5.12', signs: ['missing-event'] },
  17780: { scenario: 'crash-during-compaction', bad: '3.5.12', signs: ['revision-continues'] },
  18089: { scenario: 'watch-compacted-delete', bad: '3.5.12', signs: ['missing-event'] },
  18667: { scenario: 'txn-compacted-range-diverges', bad: '3.5.36', fixed: '3.7.3', signs: ['reads-agree'] },
  19179: { scenario: 'watch-after-compaction-crash', bad: '3.5.16', signs: ['missing-event'] },
  20221: {
    scenario: 'watch-from-future-revision',
    bad: '3.5.16',
    signs: ['no-event-before-its-revision', 'no-progress-before-its-revision'],
  },
}

/** The measured times cover the whole command, but not the build of the image. */
function measure({ scenario, signs }, version, out) {
  buildImages([`etcd:${version}`], out)
  const runs = Array.from({ length: RUNS }, () => ordeal(`guarantees ${scenario} --version ${version} --json`, out))
  const found = runs.filter((run) => run.status === 1 && signs.every((sign) => signsIn(run.record).includes(sign)))
  const seconds = runs.map((run) => run.seconds)
  return {
    version,
    found: found.length,
    foundInTime: found.filter((run) => run.seconds <= SECONDS_MAX).length,
    held: runs.filter(({ status }) => status === 0).length,
    medianSeconds: rounded(median(seconds), 1),
    maxSeconds: Math.max(...seconds),
  }
}

function signsIn(record) {
  const { facts, results } = record[0].at(-1)
  return [...facts.filter(({ status }) => status === 'refuted'), ...results.flatMap(({ anomalies }) => anomalies)].map(
    ({ name }) => name,
  )
}

function caseOf(bug, version, isMet) {
  return (out) => {
    const figures = measure(bug, version, out)
    return { figures, met: isMet(figures) }
  }
}

export const CASES = Object.fromEntries(
  Object.entries(BUGS).flatMap(([number, bug]) => [
    [`etcd-${number}`, caseOf(bug, bug.bad, ({ foundInTime }) => foundInTime >= FOUND_MIN)],
    [`etcd-${number}-fixed`, caseOf(bug, bug.fixed ?? FIXED, ({ held }) => held === RUNS)],
  ]),
)
