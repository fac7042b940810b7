/** An overloaded machine can keep a healthy system from coming back in time. It excuses no exit, crash or anomaly. */
import { because, doubtsOf, restsOnTimeout } from '../doubts/doubt.ts'
import type { History } from '../history/history.ts'
import { undecided } from '../verdict.ts'
import type { RunRecord } from './record.ts'

const MACHINE = 'machine'
/** The machine also counts as overloaded if ordeal's own process was stalled for at least this long and for this share of the run. */
const STARVED = { leastNs: 5e9, share: 0.1 }

/**
 * Records that the machine was overloaded, if it was. If one of the run's findings rests on a timeout, it also adds the doubt `busy-machine`, which
 * `known` cannot accept. `load` describes the machine's load, and is given only if that was too high.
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
