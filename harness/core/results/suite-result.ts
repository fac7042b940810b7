/** The result of a suite, written as result.json. All of its reports are made from this value. */
import type { Verdict } from '../verdict.ts'

export const SUITE_FORMAT = 1

/** `index` counts from 1. */
export type Shard = { readonly index: number; readonly total: number }

/** Worst first. A run passes if it is valid, or has the verdict that `expect` asks for. */
export const STATUSES = ['failed', 'unknown', 'incomplete', 'passed'] as const
export type Status = (typeof STATUSES)[number]

export type Failure = {
  /** The name of the anomaly or fact, else the verdict. Baselines compare it. */
  readonly kind: string
  readonly cause: string
  readonly witness: string
  /** The command that repeats the run. */
  readonly repeat: string
}

/** A run that reached a verdict. */
export type JudgedRun = {
  readonly seed: number
  readonly verdict: Verdict
  readonly status: Exclude<Status, 'incomplete'>
  /** Of every run that did not pass. */
  readonly failure?: Failure
  /** Of a simulated run: equal runs have equal ones. */
  readonly fingerprint?: string
  /** Absent if the files were not kept. In a stored result it is relative to the folder of that result. */
  readonly folder?: string
}

export type TimedRun = JudgedRun & { readonly seconds: number }

/** Runs of one cell that reached no verdict for one reason. Without seeds: the cell draws them, and has no run at all. */
export type NotRun = { readonly why: string; readonly seeds: readonly number[] }

export type CellResult = {
  readonly name: string
  /** In the suite's file. */
  readonly line: number
  readonly drawsSeeds: boolean
  readonly status: Status
  /** By seed. Of several attempts at one seed, the worst. */
  readonly runs: readonly TimedRun[]
  readonly notRun: readonly NotRun[]
}

export type Change = {
  readonly cell: string
  readonly change:
    | 'new failure'
    | 'still fails'
    | 'no longer fails'
    | 'no longer complete'
    | 'new cell'
    | 'removed cell'
  readonly kind?: string
}

export type SuiteResult = {
  readonly format: typeof SUITE_FORMAT
  readonly name: string
  /** Relative to the root of the repository. */
  readonly file: string
  /** Of a result that covers one shard only. */
  readonly shard?: Shard
  readonly status: Status
  readonly cells: readonly CellResult[]
  /** Sentences that keep the suite from passing: shards that are missing, attempts that disagree. */
  readonly problems: readonly string[]
  /** Sentences that do not: errors that a retry overcame, drawn seeds that the budget cut off. */
  readonly notes: readonly string[]
  /** Since the baseline, if there is one. */
  readonly changes?: readonly Change[]
}

/** Nothing at all is incomplete. */
export function worstStatus(statuses: readonly Status[]): Status {
  return STATUSES.find((status) => statuses.includes(status)) ?? 'incomplete'
}

export function shardText({ index, total }: Shard): string {
  return `${index}/${total}`
}

/** '1..4,9' for sorted seeds, as `--seeds` takes them. */
export function seedsText(seeds: readonly number[]): string {
  const ranges: { first: number; last: number }[] = []
  for (const seed of seeds) {
    const range = ranges.at(-1)
    if (range?.last === seed - 1) range.last = seed
    else ranges.push({ first: seed, last: seed })
  }
  return ranges
    .map(({ first, last }) => (first === last ? first : `${first}${last > first + 1 ? '..' : ','}${last}`))
    .join()
}
