/**
 * Cases for the directed scenarios of Raft. Each form (variant) of a scenario runs ten times on an unmodified etcd and
 * a thousand times on the simulator, where the scenarios must also expose deliberate bugs. Further cases measure the
 * reader of etcd's write-ahead log and the peer proxy.
 */

import { globSync } from 'node:fs'
import { join } from 'node:path'
import { median, rounded, sum } from '../../bench/numbers.ts'
import { CAUGHT_BY_FORM } from '../../support/caught-by-form.ts'
import { buildImages, recorded } from '../support/records.ts'
import { runScript, scriptCase } from '../support/script-case.ts'

const REPEAT = 10

/**
 * Runs one variant of a directed scenario ten times on etcd, and summarises the outcomes, the number of attempts and
 * the durations.
 */
function repeated(args, out) {
  const run = recorded(`guarantees ${args} --system etcd --repeat ${REPEAT}`, out)
  const repeats = run.record
  const last = repeats.map((attempts) => attempts.at(-1))
  const seconds = last.map(({ timings }) => (timings.startMs + timings.scriptMs + timings.evidenceMs) / 1000)
  return {
    exit: run.status,
    repeats: repeats.length,
    reached: last.filter(({ outcome }) => outcome !== 'not reached').length,
    firstTry: repeats.filter((attempts) => attempts[0].outcome !== 'not reached').length,
    retriesMax: Math.max(...repeats.map((attempts) => attempts.length - 1)),
    held: last.filter(({ outcome }) => outcome === 'held').length,
    violated: last.filter(({ outcome }) => outcome === 'violated').length,
    valid: last.filter(({ verdict }) => verdict === 'valid').length,
    medianSeconds: rounded(median(seconds), 1),
    maxSeconds: rounded(Math.max(...seconds), 1),
    seconds: run.seconds,
  }
}

/**
 * Returns a case in which the scenario variant `form` must force its situation on etcd, and the guarantee must hold, in
 * every repeat. Each repeat may need at most one retry.
 */
function byMessages(form, secondsAtMost) {
  return (out) => {
    const figures = repeated(form, out)
    const met =
      figures.reached === REPEAT &&
      figures.held === REPEAT &&
      figures.retriesMax <= 1 &&
      (secondsAtMost === undefined || figures.medianSeconds <= secondsAtMost)
    return { figures, met }
  }
}

function byPackets(form) {
  return (out) => {
    const figures = repeated(form, out)
    return { figures, met: figures.reached >= 8 && figures.held >= 8 }
  }
}

/**
 * Every variant of every directed scenario runs a thousand times on raft-kv. Each time it must force its situation and
 * the guarantee must hold, all within one minute.
 */
function simulated(out) {
  const repeat = 1000
  const run = recorded(`guarantees --system raft-kv --seed 1 --repeat ${repeat}`, out)
  const least = (what) => Math.min(...run.record.map((form) => form[what]))
  const figures = {
    exit: run.status,
    forms: run.record.length,
    repeats: repeat,
    reachedLeast: least('reached'),
    firstTryLeast: least('firstTry'),
    heldLeast: least('held'),
    seconds: run.seconds,
  }
  return { figures, met: figures.heldLeast === repeat && figures.reachedLeast === repeat && run.seconds < 60 }
}

/**
 * Runs all forms on raft-kv with a hundred seeds, first without a bug and then with each bug of the table CAUGHT_BY_FORM.
 * The correct store must always hold, and each pair of the table must always be reached and violated.
 */
function catchesOfForms(out) {
  const seeds = 100
  const run = (bug, forms) =>
    recorded(`guarantees ${forms.join(' ')} --system raft-kv --set bug=${bug} --seed 1 --repeat ${seeds}`, out).record
  const nameOf = ({ plan }) => `${plan.scenario}:${plan.form}`
  const forms = Object.keys(CAUGHT_BY_FORM)
  const bugs = [...new Set(Object.values(CAUGHT_BY_FORM).flat())]
  const correct = run('none', forms)
  const pairs = bugs.flatMap((bug) =>
    run(
      bug,
      forms.filter((form) => CAUGHT_BY_FORM[form].includes(bug)),
    ),
  )
  const missed = [
    ...correct.filter(({ held }) => held < seeds),
    ...pairs.filter(({ reached, violated }) => reached < seeds || violated < seeds),
  ].map((form) => `${nameOf(form)} with ${form.plan.settings.bug}: reached ${form.reached}, violated ${form.violated}`)
  const figures = {
    seeds,
    forms: correct.length,
    bugs: bugs.length,
    pairs: pairs.length,
    heldLeast: Math.min(...correct.map(({ held }) => held)),
    violatedLeast: Math.min(...pairs.map(({ violated }) => violated)),
    missed,
  }
  return { figures, met: missed.length === 0 }
}

/** The read that shows this bug may come just too late, so it must be exposed in only 95 of 100 repeats. */
function earlyReadIndex(out) {
  const [form, repeats] = ['minority-write-committed-later:packets', 100]
  const bug = 'readindex-before-own-term-commit'
  const run = recorded(`guarantees ${form} --system raft-kv --set bug=${bug} --seed 1 --repeat ${repeats}`, out)
  const { violated } = run.record[0]
  return { figures: { exit: run.status, form, repeats, violated, seconds: run.seconds }, met: violated >= 95 }
}

/**
 * ordeal's reader and etcd's own tool must read the same entries from the logs of two etcd versions, which include
 * overwritten entries.
 */
function sameAsEtcd(out) {
  const args = [
    'old-term-entry-overwritten --version 3.7.3',
    'minority-write-rolled-back:client-deadline --version 3.5.16',
  ]
  buildImages(['etcd:3.7.3', 'etcd:3.5.16'], out)
  for (const each of args) recorded(`guarantees ${each} --system etcd`, out)
  const folders = globSync('runs/*/*try*/evidence/n*', { cwd: out }).map((folder) => join(out, folder))
  const compared = runScript('raft-guarantees/compare-wal.ts', folders).map((line) => JSON.parse(line))
  const same = compared.filter((each) => each.same).length
  const entries = sum(compared.map((each) => each.entries))
  return { figures: { logs: compared.length, same, entries }, met: compared.length >= 5 && same === compared.length }
}

export const CASES = {
  'leader-crash-after-commit-small': byMessages('leader-crash-after-commit:small', 8),
  'leader-crash-after-commit-full': byMessages('leader-crash-after-commit:full'),
  'minority-write-rolled-back-server-answers': byMessages('minority-write-rolled-back:server-answers'),
  'minority-write-rolled-back-client-deadline': byMessages('minority-write-rolled-back:client-deadline'),
  'minority-write-committed-later-follower-wins': byMessages('minority-write-committed-later:follower-wins'),
  'minority-write-committed-later-leader-returns': byMessages('minority-write-committed-later:leader-returns'),
  'figure-8d': byMessages('old-term-entry-overwritten:figure-8d', 30),
  'figure-8e': byMessages('old-term-entry-committed-indirectly:figure-8e', 30),
  'leader-crash-after-commit-packets': byPackets('leader-crash-after-commit:packets'),
  'minority-write-rolled-back-packets': byPackets('minority-write-rolled-back:packets'),
  'minority-write-committed-later-packets': byPackets('minority-write-committed-later:packets'),
  'raft-kv-1000-repeats': simulated,
  'raft-kv-catches': catchesOfForms,
  'raft-kv-readindex-before-own-term-commit': earlyReadIndex,
  'wal-1gb': scriptCase('raft-guarantees/measure-wal.ts', [], ({ bytes, peakMb }) => bytes >= 1e9 && peakMb < 200),
  'wal-as-etcd-reads-it': sameAsEtcd,
  'peer-proxy': scriptCase(
    'raft-guarantees/measure-proxy.ts',
    [],
    ({ ratio, directMedianMs, proxyMedianMs }) => ratio <= 1.05 && proxyMedianMs - directMedianMs <= 1.5,
  ),
}
