/** Infers the service's mistake from the step in which the damage happened, from the steps without any, and from its own requests. */
import type { Habit, ServiceMistake, TriedStep } from '../core/results/service.ts'

export type Evidence = {
  readonly steps: readonly TriedStep[]
  readonly habits: readonly Habit[]
  readonly forbidsDuplicates: boolean
  /** The first input of the partition that was empty until all instances were down. */
  readonly firstOfSpare: number | undefined
}

export function mistakeOf(step: TriedStep, evidence: Evidence): ServiceMistake | undefined {
  if (step.stuckNs !== undefined) return 'stuck'
  if (step.lost.length > 0) return causeOfLoss(step, evidence)
  return evidence.forbidsDuplicates && step.twice.length > 0 ? 'not-idempotent' : undefined
}

function causeOfLoss({ name, lost, commitsPassed }: TriedStep, evidence: Evidence): ServiceMistake | undefined {
  const { steps, habits, firstOfSpare } = evidence
  const habit = (...suspects: readonly Habit[]) => suspects.find((each) => habits.includes(each))
  if (firstOfSpare !== undefined && lost.includes(firstOfSpare)) return 'starts-at-latest'
  if (name === 'kill-brokers' && habit('transient')) return 'transient'
  if (habit('auto-ack')) return 'auto-ack'
  if (habit('no-confirms') && commitsPassed > 0) return 'no-confirms'
  // Rejections are the suspect once any step has lost more inputs than the service acknowledged during its hold.
  if (habit('rejects') && steps.some((each) => each.lost.length > each.commitsPassed)) return 'rejects'
  if (habit('no-confirms')) return 'no-confirms'
  // A kill leaves no time to mishandle an error, so the inputs were given up before it.
  if (name === 'kill-before-output') return habit('timed-commits') ?? 'early-commit'
  const atKill = steps.find((each) => each.name === 'kill-before-output' && each.outcome === 'reached')
  if (atKill !== undefined && atKill.lost.length > 0) return causeOfLoss(atKill, evidence)
  if (name === 'kill-brokers' && habit('leader-acks')) return 'leader-acks'
  return atKill !== undefined && (name === 'disconnect' || name === 'kill-brokers') ? 'ignored-error' : undefined
}
