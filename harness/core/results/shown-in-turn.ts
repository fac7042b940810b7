/** Says that a finding showed only in the epilogue, in which each node leads in turn. */
import type { Anomaly } from '../verdict.ts'

/** A report may say that no fault acted, which holds only with this remark. */
const NO_FAULTS = 'The cuts that elected it count as no faults.'

export function shownInTurn(anomaly: Anomaly, leader: string): Anomaly {
  return { ...anomaly, cause: `This showed ${turnText(leader)}. ${NO_FAULTS} ${anomaly.cause ?? ''}`.trim() }
}

export function turnText(leader: string): string {
  return `after ordeal had made ${leader} the leader at the end of the run, to read its own replica`
}
