/**
 * Cases for two bugs of etcd that make linearizable reads stale, and for membership changes and rolling upgrades under
 * faults.
 */

import { ordeal } from './support/ordeal.ts'
import { buildImages, faultsIn, recorded } from './support/records.ts'

/**
 * Returns a case that runs a stale-read scenario on one etcd version `runs` times, and expects `outcome` each time.
 * Each run is a separate command, so its time includes the start of the cluster and any retries.
 */
function staleRead(scenario, version, outcome, runs = 10) {
  return (out) => {
    buildImages([`etcd:${version}`], out)
    const all = Array.from({ length: runs }, () => ordeal(`guarantees ${scenario} --version ${version} --json`, out))
    const tries = all.map(({ record }) => record?.[0] ?? [])
    const ended = (as, verdict) =>
      tries.filter((each) => each.at(-1)?.outcome === as && each.at(-1).verdict === verdict).length
    const seconds = all.map((run) => run.seconds)
    const firstTry = tries.filter(({ length }) => length === 1).length
    const figures = {
      scenario,
      version,
      runs,
      violated: ended('violated', 'invalid'),
      held: ended('held', 'valid'),
      firstTry,
      seconds,
    }
    return { figures, met: figures[outcome] === runs && (outcome === 'held' || Math.max(...seconds) <= 60) }
  }
}

/**
 * Runs etcd under the faults of `family` (`members` or `upgrade`) together with kills and partitions. The returned
 * `details` are the measurements that confirmed the faults of `family`.
 */
function underFaults(family, args, out) {
  const { record, seconds } = recorded(`run --system etcd --nemesis ${family},kill,partition --rate 200 ${args}`, out)
  const { verdict, results, counts, faults } = record
  const verified = Object.groupBy(faultsIn(record, 'verified'), ({ type }) => type)
  const inForce = Object.fromEntries(Object.entries(verified).map(([type, { length }]) => [type, length]))
  const checkers = Object.fromEntries(results.map((result) => [result.checker, result.verdict]))
  const details = (verified[family] ?? []).flatMap(({ detail }) => detail)
  return { figures: { verdict, checkers, ...counts.all, faults: faults.length, inForce, seconds }, details }
}

function members(seed) {
  return (out) => {
    const { figures, details } = underFaults('members', `--nodes 5 --time 180s --seed ${seed}`, out)
    const changes = details.flatMap((detail) => detail.changes)
    const [removed, added, promoted] = ['removed', 'added', 'promoted'].map(
      (kind) => changes.filter((change) => change.startsWith(kind)).length,
    )
    // Require at least ten changes of the voters, that is, removals and promotions. Adding a learner does not count.
    return {
      figures: { ...figures, removed, added, promoted },
      met: figures.verdict === 'valid' && removed + promoted >= 10,
    }
  }
}

/** Returns a case in which all three nodes must be upgraded and then downgraded again. */
function upgrade(from, to) {
  return (out) => {
    buildImages([`etcd:${from}`, `etcd:${to}`], out)
    const { figures, details } = underFaults(
      'upgrade',
      `--version ${from} --upgrade-to ${to} --time 180s --seed 1`,
      out,
    )
    const [upgraded, downgraded] = [to, from].map((version) => details.filter((step) => step.to === version).length)
    return {
      figures: { from, to, ...figures, upgraded, downgraded },
      met: figures.verdict === 'valid' && upgraded >= 3 && downgraded >= 3,
    }
  }
}

export const CASES = {
  'etcd-20418-3.5.16': staleRead('stale-read-after-retry', '3.5.16', 'violated'),
  'etcd-20418-3.5.36': staleRead('stale-read-after-retry', '3.5.36', 'held'),
  'etcd-22652-3.7.4': staleRead('stale-read-at-removed-leader', '3.7.4', 'violated'),
  'etcd-22652-3.7.5': staleRead('stale-read-at-removed-leader', '3.7.5', 'violated', 3),
  'etcd-22652-3.6.17': staleRead('stale-read-at-removed-leader', '3.6.17', 'violated', 1),
  'etcd-22652-3.5.35': staleRead('stale-read-at-removed-leader', '3.5.35', 'violated', 1),
  'etcd-22652-3.5.36': staleRead('stale-read-at-removed-leader', '3.5.36', 'held'),
  'etcd-members-1': members(1),
  'etcd-members-2': members(2),
  'etcd-members-3': members(3),
  'etcd-upgrade-3.6-3.7': upgrade('3.6.17', '3.7.4'),
}
