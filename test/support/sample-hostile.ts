/**
 * A sample run in which every string from outside is an injection attempt. The strings contain markup, quotes, template
 * and XML syntax, terminal escapes, bidirectional overrides, lone surrogates and names from Object.prototype. One value
 * has a megabyte.
 */
import type { FaultSummary } from '../../harness/core/results/record.ts'
import type { CheckResult } from '../../harness/core/verdict.ts'
import type { Planted } from './sample-history.ts'
import { SECOND, sampleHistory } from './sample-history.ts'
import { hostileInside } from './sample-hostile-inside.ts'
import type { SampleRun } from './sample-run.ts'
import { recordOf } from './sample-run.ts'

export const HOSTILE =
  '<script src="https://evil.example/x.js">alert(1)</script>' +
  '\'"><img src=//evil.example onerror=alert(2)> ${1} ]]> &amp; \u001b[2J\u0007\u0000\u202e\ud800 --> </style></title>'

/** Builds a run that has the text `hostile` in place of every string from outside. */
export function hostileRun(hostile: string = HOSTILE): SampleRun {
  const common = { node: hostile, key: hostile, f: hostile, value: { [hostile]: [hostile], __proto__x: hostile } }
  const planted: readonly Planted[] = [
    { ...common, process: 1, startMs: 100, endMs: 200, result: hostile.repeat(8000), witness: 'w' },
    {
      ...common,
      process: 2,
      startMs: 150,
      endMs: 300,
      type: 'info',
      error: { code: hostile, message: hostile },
      witness: 'w',
    },
    {
      ...common,
      process: 3,
      startMs: 210,
      endMs: 220,
      type: 'fail',
      error: { code: hostile, message: hostile },
      witness: 'w',
    },
    { ...common, process: 4, f: 'constructor', value: null, startMs: 230, endMs: 240, witness: 'w' },
    { ...common, process: 5, node: '..', startMs: 260, endMs: 262 },
  ]
  const faults: readonly FaultSummary[] = [
    {
      fault: 0,
      type: hostile,
      target: hostile,
      nodes: [hostile, '..'],
      detail: { [hostile]: hostile },
      phases: { planned: 0, applied: 0.05 * SECOND, verified: 0.06 * SECOND },
    },
  ]
  const sample = sampleHistory({
    seed: 1,
    workers: 1,
    nodes: [hostile],
    operations: 0,
    mainNs: SECOND,
    faults,
    planted,
  })
  const anomaly = {
    name: hostile,
    sentence: hostile,
    key: hostile,
    ops: [...(sample.witnesses.get('w') ?? []), 99_999, -1, 0.5],
  }
  const results: readonly CheckResult[] = [
    { checker: hostile, verdict: 'invalid', reason: hostile, anomalies: [anomaly], stats: { [hostile]: hostile } },
    { checker: 'other', verdict: 'unknown', reason: hostile, anomalies: [], stats: {} },
    { checker: 'third', verdict: 'not-applicable', reason: hostile, anomalies: [], stats: {} },
  ]
  const record = recordOf(sample, {
    verdict: 'invalid',
    results,
    faults,
    reasons: [hostile],
    leftOut: [hostile],
    replay: hostile,
    versions: { [hostile]: hostile },
    inside: hostileInside(hostile),
  })
  const scenario = {
    ...record.scenario,
    name: hostile,
    system: hostile,
    workload: hostile,
    settings: { [hostile]: hostile },
    nemeses: [{ family: hostile }],
  }
  const errors = [{ code: hostile, type: 'info', count: 3, example: { op: 1, f: hostile, message: hostile } } as const]
  const leaders = [{ timeNs: 0, leader: hostile }]
  return { record: { ...record, scenario, errors, leaders }, history: sample.history }
}
