/** An overloaded machine can keep a healthy system from coming back in time. It excuses no exit, crash or anomaly. */
import { because, doubtsOf, restsOnTimeout } from '../doubts/doubt.ts'
import type { History } from '../history/history.ts'
import { undecided } from '../verdict.ts'
import type { RunRecord } from './record.ts'

const MACHINE = 'machine'
/** Whatever its load, the machine was overloaded if ordeal's own process stood still for this long, and for this share of the run. */
const STARVED = { leastNs: 5e9, share: 0.1 }

/**
 * Notes an overload, and adds a doubt if a finding rests on a timeout. The run then has no conclusion, which `known` cannot accept.
 * `load` is a clause on the machine's load, if that was too high.
 */
export function withOverload<Run extends Pick<RunRecord, 'results' | 'conditions'>>(
  run: Run,
  load: string | undefined,
  { columns }: History,
): Run & Pick<RunRecord, 'overload'> {
  const pausedNs = run.conditions?.pauses.reduce((sum, { fromNs, toNs }) => sum + toNs - fromNs, 0) ?? 0
  const isStarved = pausedNs >= Math.max(STARVED.leastNs, STARVED.share * (columns.time.at(-1) ?? 0))
  const overload =
    load ?? (isStarved ? `ordeal's own process stood still for ${Math.floor(pausedNs / 1e9)} s` : undefined)
  if (overload === undefined) return run
  if (!doubtsOf(run).some(({ code }) => restsOnTimeout(code))) return { ...run, overload }
  return {
    ...run,
    overload,
    results: [...run.results, undecided(MACHINE, because('busy-machine', overloadSentence(overload)))],
  }
}

export function mayComeFromOverload(
  { overload }: Pick<RunRecord, 'overload'>,
  { name }: { readonly name: string },
): boolean {
  return overload !== undefined && restsOnTimeout(name)
}

export function overloadSentence(overload: string): string {
  return `the machine was overloaded (${overload}), which may have kept the system from coming back in time`
}
