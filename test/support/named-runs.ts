/** Makes short simulated runs with deliberate bugs, and reads the first name of each from everything that ordeal says about it. */
import { expectableIn, isExpected } from '../../harness/core/results/expectation.ts'
import { executeRun } from '../../harness/execute/execute-run.ts'
import { withHiddenInRun } from '../../harness/execute/hidden-anomalies.ts'
import { loadPreparerWithRisks } from '../../harness/scenario/prepare-risks.ts'
import { asTyped } from '../../harness/suite/cell-options.ts'
import { expandSuite } from '../../harness/suite/cells.ts'
import { failureOfRun, judgedRun } from '../../harness/suite/judged-run.ts'
import { figuresOfRun } from '../../harness/suite/run-figures.ts'
import { htmlReport } from '../../reports/html/page.ts'
import { junitReport } from '../../reports/junit.ts'
import { textReport } from '../../reports/text/run.ts'

/** A leader is cut off for most of a short run. */
export const CUT_OFF = {
  system: 'raft-kv',
  rate: 25,
  time: '3s',
  deadline: '200ms',
  nodes: 3,
  nemesis: [{ at: '300ms', isolate: 'leader', for: '2500ms' }],
}

/** Yields the invalid runs of a cell. Each is simulated once, and then judged as a suite judges it too. */
export async function* namedRuns(cell, seeds: number, out: string) {
  const [{ options }] = expandSuite(cell).cells
  const preparer = await loadPreparerWithRisks(asTyped(options))
  for (let seed = 1; seed <= seeds; seed++) {
    const prepared = await preparer.prepare(seed, {})
    const run = await executeRun(prepared, out, {})
    const { record, history } = run
    if (record.verdict !== 'invalid') continue
    const inSuite = withHiddenInRun(run, prepared)
    const found = { seed, verdict: inSuite.verdict, records: [inSuite], figures: figuresOfRun(inSuite) }
    const { failure, figures } = judgedRun(found, {}, () => failureOfRun(inSuite, history))
    const terminal = textReport(record, history, { colour: false })
    const meets = isExpected({ verdict: 'invalid', anomaly: failure.kind }, record.verdict, expectableIn(record))
    const names = {
      terminal: /\(anomaly:\s+([\w-]+)/.exec(terminal)?.[1],
      page: /class="finding-head"><h3>([\w-]+)/.exec(htmlReport(record, history))?.[1],
      junit: /<failure type="([\w-]+)"/.exec(junitReport(record))?.[1],
      suite: failure.kind,
      expect: meets ? failure.kind : 'unmet',
    }
    yield { seed, record, names, terminal, figures }
  }
}
