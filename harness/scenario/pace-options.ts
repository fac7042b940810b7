/** Turns `--pace`, `--fault-time` and `--quiet-time` into fields of a scenario. */
import type { System } from '../contracts/system.ts'
import { parseDurationMs } from '../core/duration.ts'
import { UsageError } from '../core/errors.ts'
import { unknownName } from '../core/nearest.ts'
import { malformed } from '../core/option-values.ts'
import type { Scenario, TimeRange } from '../core/scenario.ts'

export type PaceOptions = {
  readonly pace?: string
  readonly faultTime?: string
  readonly quietTime?: string
}

const PACES = ['adaptive', 'fixed']

/**
 * Returns how long faults, and the gaps between them, last. The system's definition gives the defaults, but a test of
 * leader election may derive the fault duration from the length of the leader's lease. Throws UsageError BAD_OPTION.
 */
export function paceOf(
  { pace = 'adaptive', faultTime, quietTime }: PaceOptions,
  system: Pick<System, 'faultMs' | 'quietMs'>,
  { nemeses, election }: Pick<Scenario, 'nemeses' | 'election'>,
): Pick<Scenario, 'pace' | 'faultTime' | 'quietTime'> {
  if (!PACES.includes(pace)) throw unknownName('BAD_OPTION', 'pace', pace, PACES)
  const adaptive = pace === 'adaptive' ? ({ pace } as const) : {}
  if (nemeses.length === 0) {
    if (faultTime === undefined && quietTime === undefined) return adaptive
    const option = faultTime === undefined ? '--quiet-time' : '--fault-time'
    throw new UsageError('BAD_OPTION', `${option} is about random faults, and --nemesis names none`, {
      hint: 'Leave it out, or name a family: --nemesis partition. A step of a plan has its own times, such as `for: 15s`.',
    })
  }
  const fault = rangeOf('fault-time', faultTime, election?.faultMs === undefined ? system.faultMs : undefined)
  const quiet = rangeOf('quiet-time', quietTime, system.quietMs)
  return { ...adaptive, ...(fault && { faultTime: fault }), ...(quiet && { quietTime: quiet }) }
}

/** The minimum length of a fault. A shorter one would end before it can be verified, and a long run would have millions. */
const SHORTEST_MS = 100

function rangeOf(option: string, text: string | undefined, usualMs: number | undefined): TimeRange | undefined {
  if (text === undefined) return usualMs === undefined ? undefined : { minMs: usualMs, maxMs: usualMs }
  const ends = text.split('..').map((end) => parseDurationMs(end.trim()))
  const [minMs = 0, maxMs = 0] = [ends[0], ends.at(-1)]
  if (ends.length <= 2 && minMs >= SHORTEST_MS && minMs <= maxMs) return { minMs, maxMs }
  throw malformed(option, text, `a length of time such as 15s or a range such as 10s..20s, at least ${SHORTEST_MS}ms`)
}
