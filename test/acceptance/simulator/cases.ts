/**
 * Cases for the simulator: its determinism, its speed, the absence of false alarms, finding the deliberate defects, and
 * shrinking. They need no container engine. A second version of Node is installed from npm.
 */

import { execFileSync, spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { isKilled, isKilledByClients, isKilledByScript } from '../../../harness/core/results/kill-table.ts'
import { CAMPAIGN_LOADS } from '../../../harness/simulator/campaign/campaign-loads.ts'
import { audit } from '../../reports/truth/audit.ts'
import { DEFECTS, failingRuns } from '../../reports/truth/failing-runs.ts'
import { compareWithTruth } from '../../support/excused-runs.ts'
import { installNode } from '../support/install-node.ts'
import { ordeal, SHIM } from '../support/ordeal.ts'
import { recorded } from '../support/records.ts'
import { campaignSpeed } from './campaign-speed.ts'
import { plainRunSpeed } from './plain-run-speed.ts'
import { unseenRound } from './unseen-round.ts'

const OTHER_NODE = 22
/** Hits are counted by case, because several nodes pass the same mark for one event. */
const CASES_PER_MARK = 20
/** These six defects cover different parts of Raft, such as elections, disks, replication, reads and retries. */
const SHRUNK = [
  'forget-vote-on-restart',
  'log-before-fsync',
  'vote-without-log-check',
  'leader-local-read',
  'apply-uncommitted',
  'retry-applied-twice',
]

/**
 * The hash of all events of 200 seeds must be the same in three processes, one of which runs another version of Node.
 */
function determinism(out) {
  const args = 'explore --system raft-kv --seeds 200 --json'
  const [first, second] = [ordeal(args, out), ordeal(`${args} --workers 1`, out)]
  const node = join(installNode(OTHER_NODE, out), 'node')
  const other = spawnSync(node, [SHIM, ...args.split(' ')], { cwd: out, encoding: 'utf8', maxBuffer: 1 << 28 })
  const hashes = [first.record.hash, second.record.hash, JSON.parse(other.stdout).hash]
  const version = execFileSync(node, ['--version'], { encoding: 'utf8' }).trim()
  return { figures: { seeds: 200, hashes, otherNode: version }, met: new Set(hashes).size === 1 }
}

/** The most seeds for finding a defect, and the smaller number for finding it from the clients' history alone. */
const BUG_BUDGETS = { budget: 20_000, clientBudget: 200 }

/**
 * A fresh search of random seeds must expose each of at least 45 deliberate defects of raft-kv, and so must its script if
 * it has one. The failing seed must give a valid run without the defect.
 */
function bugsSearched(out) {
  const { budget, clientBudget } = BUG_BUDGETS
  const { record, seconds, status } = recorded(`bugs --search --budget ${budget} --client-budget ${clientBudget}`, out)
  const rows = record.map(({ bug, script, seed, searched, clients }) => ({
    bug,
    byScript: script && isKilledByScript(script),
    seed: seed?.seed,
    by: seed?.caughtBy?.checker,
    healthy: seed?.healthy,
    searched,
    clientSeed: clients?.seed,
  }))
  const [caught, byClientsAlone] = [isKilled, isKilledByClients].map((is) => record.filter(is).length)
  const figures = { caught, byClientsAlone, of: rows.length, ...BUG_BUDGETS, seconds, rows }
  return { figures, met: status === 0 && caught === rows.length && caught >= 45 }
}

/** Healthy seeds must all be valid, include every workload, and reach every coverage mark often enough. */
function clean(out) {
  const { record, seconds } = recorded('explore --system raft-kv --seeds 10000', out)
  const txnKv = recorded('explore --system txn-kv --seeds 1000', out).record
  const rare = Object.keys(record.markedCases).filter((mark) => record.markedCases[mark] < CASES_PER_MARK)
  const never = Object.entries(record.marks)
    .filter(([, count]) => count === 0)
    .map(([mark]) => mark)
  const { verdicts, failing, workloads, events, simulatedNs, marks, markedCases } = record
  const figures = {
    verdicts,
    failing: [...failing, ...txnKv.failing],
    workloads,
    never,
    rare,
    marks,
    markedCases,
    events,
    simulatedSeconds: Math.round(simulatedNs / 1e9),
    seconds,
    txnKv: { verdicts: txnKv.verdicts, workloads: txnKv.workloads },
  }
  const hasAll = CAMPAIGN_LOADS.every(({ name }) => workloads[name] > 0)
  return { figures, met: verdicts.valid === 10_000 && txnKv.verdicts.valid === 1_000 && hasAll && rare.length === 0 }
}

/**
 * Returns a case that searches for the first failing seed of a defect and shrinks it. The result must be small and
 * still invalid.
 */
function shrunk(bug) {
  return (out) => {
    recorded(`explore --standard --bug ${bug} --seeds 5000 --until-failure`, out)
    const { record, seconds } = recorded(`shrink runs/raft-kv-${bug}/latest`, out)
    const planned = JSON.parse(readFileSync(join(out, 'runs', `raft-kv-${bug}-shrunk`, 'latest', 'case.json'), 'utf8'))
    const figures = {
      faults: planned.faults.length,
      operations: planned.operations.length,
      nodes: planned.nodes,
      verdict: record.verdict,
      seconds,
    }
    const isSmall = figures.faults <= 6 && figures.operations <= 12
    return { figures, met: isSmall && record.verdict === 'invalid' && seconds < 60 }
  }
}

/** Every sentence of What and Why must be true in 200 failing runs, among which every defect of `DEFECTS` occurs. */
function trueSentences() {
  const [defects, forms, problems] = [new Set(), new Set(), []]
  const figures = { runs: 0, sentences: 0, findings: 0 }
  for (const run of failingRuns()) {
    const found = audit(run)
    defects.add(run.record.scenario.settings.bug)
    for (const { pattern } of [...found.sentences, ...found.findings]) forms.add(pattern)
    problems.push(...found.problems)
    figures.sentences += found.sentences.length
    figures.findings += found.findings.length
    if (++figures.runs === 200) break
  }
  return {
    figures: {
      ...figures,
      forms: forms.size,
      defects: defects.size,
      problems: problems.length,
      first: problems.slice(0, 5),
    },
    met: problems.length === 0 && defects.size === DEFECTS.length,
  }
}

function knownStaleReads() {
  const { counts, wrong } = compareWithTruth(Array.from({ length: 2000 }, (_, i) => i + 1))
  return { figures: { ...counts, wrong: wrong.length, first: wrong.slice(0, 20) }, met: wrong.length === 0 }
}

export const CASES = {
  'known-stale-reads': knownStaleReads,
  'true-sentences': trueSentences,
  'simulator-determinism': determinism,
  'bugs-searched': bugsSearched,
  'bugs-unseen': unseenRound,
  'explore-10000-seeds': clean,
  'campaign-speed': campaignSpeed,
  'plain-run-speed': plainRunSpeed,
  ...Object.fromEntries(SHRUNK.map((bug) => [`shrink-${bug}`, shrunk(bug)])),
}
