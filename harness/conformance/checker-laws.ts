/**
 * The conformance tests (laws) that every checker must pass, such as giving the same result for the same history. They
 * run on the example histories that the checker declares, and on the caller's histories.
 *
 *     checkerLaws(linearizability, [{ name: 'healthy', history, facts }])
 */
import { describe, expect, it } from 'vitest'
import { type Budget, type Checker, DEFAULT_BUDGET, type RunFacts } from '../contracts/checker.ts'
import type { History } from '../core/history/history.ts'
import { HistoryBuilder } from '../core/history/history-builder.ts'
import { encodeOp, HistoryParser } from '../core/history/history-file.ts'
import { isClientOp, type Op } from '../core/history/op.ts'
import type { CheckResult } from '../core/verdict.ts'
import { type DeclaredSample, declaredSamples } from './declared-samples.ts'

export type Sample = { readonly name: string; readonly history: History; readonly facts: RunFacts }
export type CheckerLaw = {
  readonly name: string
  readonly holds: (checker: Checker, sample: Sample) => void
}

/**
 * The limits on a checker's search steps that the test of small budgets tries, from zero to more than any example
 * history needs.
 */
const STEPS = [0, 1, 10, 100, 1_000, 10_000, 100_000]
const BYTES = [0, 1, 1_000, 100_000]
/** The number of prefixes of each history that are checked. */
const CUTS = 12

export const CHECKER_LAWS: readonly CheckerLaw[] = [
  {
    name: 'returns the same result for the same history, also after a round trip through a file',
    holds: (checker, sample) => {
      const first = resultOf(checker, sample)
      expect(resultOf(checker, sample)).toEqual(first)
      const lines = opsOf(sample.history).map(encodeOp).join('')
      const parser = new HistoryParser()
      parser.push(Buffer.from(lines))
      expect(resultOf(checker, { ...sample, history: parser.end().history })).toEqual(first)
    },
  },
  {
    name: 'returns a result that is plain JSON and carries its own name',
    holds: (checker, sample) => {
      for (const each of [sample, ...degenerate(sample)]) {
        const result = resultOf(checker, each)
        expect(JSON.parse(JSON.stringify(result))).toStrictEqual(result)
        expect(result.checker).toBe(checker.name)
      }
    },
  },
  {
    name: 'returns unknown, without throwing, if the history is emptied or keeps only faults or open invocations',
    holds: (checker, sample) => {
      for (const each of degenerate(sample)) expect(resultOf(checker, each).verdict, each.name).toBe('unknown')
    },
  },
  {
    name: 'gives a reason for an unknown verdict, and reports anomalies exactly if the verdict is invalid',
    holds: (checker, sample) => {
      for (const each of [sample, ...degenerate(sample)]) {
        const { verdict, reason, anomalies } = resultOf(checker, each)
        if (verdict === 'unknown') expect(reason).toMatch(/\S/)
        expect(anomalies.length > 0).toBe(verdict === 'invalid')
      }
    },
  },
  {
    name: 'reports anomalies with a name, a sentence, and distinct ops of the history in ascending order',
    holds: (checker, sample) => {
      for (const { name, sentence, ops } of resultOf(checker, sample).anomalies) {
        expect(name).toMatch(/^[a-z]+(-[a-z]+)*$/)
        expect(sentence).toMatch(/\S+ \S+/)
        expect(ops.length).toBeGreaterThan(0)
        expect([...new Set(ops)].sort((a, b) => a - b)).toEqual(ops)
        for (const index of ops) expect(index).toSatisfy((i: number) => i >= 0 && i < sample.history.length)
        expect(ops.every(Number.isInteger)).toBe(true)
      }
    },
  },
  {
    name: 'reports only the anomalies that it declares, if it declares any',
    holds: (checker, sample) => {
      if (checker.anomalies === undefined) return
      for (const { name } of resultOf(checker, sample).anomalies) expect(Object.keys(checker.anomalies)).toContain(name)
    },
  },
  {
    name: 'returns the same verdict or unknown with a smaller budget, and never the opposite verdict',
    holds: (checker, sample) => {
      const { verdict } = resultOf(checker, sample)
      const budgets = [
        ...STEPS.map((steps) => ({ ...DEFAULT_BUDGET, steps })),
        ...BYTES.map((bytes) => ({ ...DEFAULT_BUDGET, bytes })),
      ]
      for (const budget of budgets) expect([verdict, 'unknown']).toContain(resultOf(checker, sample, budget).verdict)
    },
  },
  {
    name: 'finds every longer prefix invalid once it has found an anomaly in a prefix',
    holds: (checker, sample) => {
      const ops = opsOf(sample.history)
      let before = 'valid'
      for (let cut = 1; cut <= CUTS; cut++) {
        const length = Math.floor((ops.length * cut) / CUTS)
        const { verdict } = resultOf(checker, { ...sample, history: historyOf(ops.slice(0, length)) })
        if (before === 'invalid') expect(verdict).toBe('invalid')
        before = verdict
      }
    },
  },
]

/**
 * Defines vitest tests that check every conformance rule on the checker's own example histories and on `samples`. The
 * checker must apply to all of them.
 */
export function checkerLaws(checker: Checker, samples: readonly Sample[] = []): void {
  const declared = declaredSamples(checker)
  it(`${checker.name} has samples`, () => expect(declared.length + samples.length).toBeGreaterThan(0))
  for (const sample of declared)
    it(`${checker.name} agrees with ${sample.name}`, () => expectAsDeclared(checker, sample))
  describe.each([...declared.filter(({ isWhiteBox }) => !isWhiteBox), ...samples])(
    `${checker.name} on a history that is $name`,
    (sample) => {
      it.each(CHECKER_LAWS)('$name', ({ holds }) => holds(checker, sample))
    },
  )
}

export function expectAsDeclared(checker: Checker, sample: DeclaredSample): void {
  const { verdict, reason, anomalies } = resultOf(checker, sample)
  expect(verdict, reason).toBe(sample.verdict)
  if (verdict === 'valid') return
  expect(anomalies.map(({ name }) => name)).toContain(sample.anomaly)
  const recheck = checker.twin?.(sample.history, sample.facts)
  if (recheck !== undefined)
    expect(
      recheck.map(({ name }) => name),
      'twin',
    ).toContain(sample.anomaly)
}

function resultOf(checker: Checker, { history, facts }: Sample, budget: Budget = DEFAULT_BUDGET): CheckResult {
  expect(checker.applies(facts)).toBe(true)
  return checker.check(history, facts, budget)
}

/**
 * Returns three histories without any completed operation: an empty one, one with only the sample's nemesis ops, and
 * one with only its invocations.
 */
function degenerate(sample: Sample): readonly Sample[] {
  const ops = opsOf(sample.history)
  const faults = ops.filter((op) => !isClientOp(op))
  const open = ops.filter((op) => isClientOp(op) && op.type === 'invoke')
  return [
    { ...sample, name: 'empty', history: historyOf([]) },
    { ...sample, name: 'of faults alone', history: historyOf(faults) },
    {
      ...sample,
      name: 'of open invocations alone',
      history: historyOf(open.map((op, i) => ({ ...op, process: i }) as Op)),
    },
  ]
}

function opsOf(history: History): Op[] {
  return [...history.ops()]
}

/** Builds a history from the ops, and renumbers them from 0. */
function historyOf(ops: readonly Op[]): History {
  const builder = new HistoryBuilder()
  for (const [index, op] of ops.entries()) builder.add({ ...op, index } as Op)
  return builder.finish()
}
