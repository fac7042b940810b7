/** A failing cell must fail a GitLab matrix, and the rollback scenario must catch the defect that breaks rollback. */
import { writeFileSync } from 'node:fs'
import { loadavg } from 'node:os'
import { join } from 'node:path'
import { ordeal } from './support/ordeal.ts'

const SUITE = `time: 3s
seeds: [1]
include:
  - { system: txn-kv, workload: append, nemesis: none, settings: { bug: write-skew } }
  - { system: raft-kv, nemesis: none }
`
const ROLLBACK = 'guarantees minority-write-rolled-back --system raft-kv --json'

function gitLabMatrix(out) {
  writeFileSync(join(out, 'suite.yaml'), SUITE)
  const exitsOf = (name) =>
    [1, 2].map((i) => {
      const variables = { CI_NODE_INDEX: `${i}`, CI_NODE_TOTAL: '2', CI_JOB_NAME: name(i) }
      return ordeal('suite suite.yaml --out result', out, variables).status
    })
  const figures = {
    matrix: exitsOf((i) => `faults: [v${i}]`),
    unnamed: exitsOf(() => ''),
    // Under `parallel: 2`, only the first shard has the failing cell.
    parallel: exitsOf((i) => `faults ${i}/2`),
  }
  return { figures, met: `${Object.values(figures)}` === '1,1,1,1,1,0' }
}

function rollbackDefect(out) {
  const { status, record, seconds } = ordeal(`${ROLLBACK} --set bug=no-conflict-truncation --seed 1`, out)
  const violated = record.filter((form) => form.reached === 1 && form.violated === 1).length
  const correct = ordeal(`${ROLLBACK} --seed 1 --repeat 200`, out).status
  return {
    figures: { exit: status, violated, seconds, exitWithoutDefect: correct, load: Math.round(loadavg()[0]) },
    met: status === 1 && violated === 3 && seconds <= 5 && correct === 0,
  }
}

export const CASES = { 'gitlab-matrix': gitLabMatrix, 'rollback-defect': rollbackDefect }
