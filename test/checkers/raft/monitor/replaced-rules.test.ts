/** Runs the five monitors of details on real cases of raft-kv, with and without a replaced rule. */
import { describe, expect, it } from 'vitest'
import { watchCluster } from '../../../../checkers/raft/monitor/watch.ts'
import { together } from '../../../../harness/simulator/campaign/observers.ts'
import { RAFT_KV_INSIDE } from '../../../../systems/raft-kv/inspect.ts'
import { MONITOR_CLAIMS } from '../../../reports/truth/monitor-claims.ts'
import { Trace } from '../../../reports/truth/trace.ts'
import { firstBrokenQuorums } from './support/brute-force-quorums.ts'
import { recorder } from './support/detailed.ts'
import { caseWith, MISTAKES, runWith } from './support/replaced-rules.ts'

/** Runs a case, and expects that brute force sees each property violated at the same moment as its monitor, or never. */
function rechecked(rules, planned) {
  const [events, trace, details] = [[], new Trace(), RAFT_KV_INSIDE.details(planned.settings)]
  const { monitor, cluster } = runWith(
    rules,
    planned,
    together([watchCluster(RAFT_KV_INSIDE, recorder(events, details)), trace]),
  )
  for (const [name, timeUs] of Object.entries(firstBrokenQuorums(events, details))) {
    const first = monitor.findings.find(({ checker }) => checker === name)
    expect([name, first && first.timeUs + cluster.startUs]).toEqual([name, timeUs])
  }
  const run = { trace: trace.startAt(cluster.startUs), settings: planned.settings }
  return { monitor, isTrue: (text) => MONITOR_CLAIMS.some((claim) => claim.read(text, run)?.isTrue) }
}

describe('the monitors of quorums, reads, leases and pre-votes', () => {
  it.each(Object.entries(MISTAKES))('report in true sentences that %s', (_, { checker, rules, settings, seed }) => {
    const planned = caseWith(seed, settings)
    const { monitor, isTrue } = rechecked(rules, planned)
    const sentences = monitor.findings.filter((each) => each.checker === checker).map(({ sentence }) => sentence)
    expect(sentences).not.toEqual([])
    expect(sentences.filter((sentence) => !isTrue(sentence))).toEqual([])
    const elsewhere = sentences[0].replace(/n(\d)/, (_node, number) => `n${Number(number) + 7}`)
    const later = sentences[0].replace(/\d+(?=\.\d+ s)/, (seconds) => Number(seconds) + 100)
    expect([elsewhere, later].filter(isTrue)).toEqual([])
    expect(rechecked({}, planned).monitor.findings).toEqual([])
  })

  it('do not blame the nodes for the syncs that lying disks only pretend', () => {
    const planned = caseWith(6, { reads: 'linearizable' })
    const lie = { type: 'lying-disk', target: 'all', parameters: {} }
    const { result, monitor } = runWith(
      {},
      { ...planned, faults: [{ id: 0, atNs: 0, durationNs: planned.timeNs, fault: lie }] },
    )
    expect(result.faults).toEqual({ ...result.faults, 'lying-disk': 1 })
    expect(monitor.findings).toEqual([])
    expect(monitor.rows().find(({ checker }) => checker === 'commit-quorum').stats.commits).toBeGreaterThan(20)
  })
})
