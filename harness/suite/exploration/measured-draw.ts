/** Takes the figures that the folder of any draw gives, be it of a run or of an attempt. */
import { globSync, lstatSync } from 'node:fs'
import { join } from 'node:path'
import { clipped, LONGEST_SENTENCE } from '../../../reports/visible.ts'
import type { Doubt } from '../../core/doubts/doubt.ts'
import type { DrawRecord } from '../../core/results/exploration.ts'
import type { FaultSummary } from '../../core/results/record.ts'

/** `doubt` is the first thing that the draw left undecided. */
export function measuredIn(
  folder: string,
  faults: readonly FaultSummary[],
  doubt: Doubt | undefined,
): Pick<DrawRecord, 'inForce' | 'confirmed' | 'bytes' | 'doubt'> {
  const confirmed = faults.filter(({ phases }) => phases.verified !== undefined).map(({ type }) => type)
  return {
    inForce: [...new Set(confirmed)],
    confirmed: confirmed.length,
    bytes: globSync('**', { cwd: folder }).reduce((sum, file) => sum + lstatSync(join(folder, file)).size, 0),
    ...(doubt && { doubt: { code: doubt.code, sentence: clipped(doubt.sentence, LONGEST_SENTENCE) } }),
  }
}
