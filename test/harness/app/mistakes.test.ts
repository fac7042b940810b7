import { expect, it } from 'vitest'
import { mistakeOf } from '../../../harness/app/mistakes.ts'
import { STEP_TITLES } from '../../../harness/core/service.ts'

const FIRST_OF_SPARE = 7

it.each([
  [{ 'kill-before-output': [1], shutdown: [2] }, [], ['early-commit', 'early-commit']],
  [{ 'kill-before-output': [1], shutdown: [FIRST_OF_SPARE] }, ['timed-commits'], ['timed-commits', 'starts-at-latest']],
  [{ 'kill-before-output': [1] }, ['no-confirms', 'auto-ack'], ['auto-ack']],
  [{ 'kill-before-output': [1], 'kill-before-commit': [2, 3] }, ['no-confirms', 'rejects'], ['no-confirms', 'rejects']],
  [{ disconnect: [1], 'kill-before-output': [2] }, ['rejects'], ['rejects', 'rejects']],
  [{ 'kill-before-output': [1] }, ['rejects'], ['early-commit']],
  [{ disconnect: [1], 'kill-brokers': [2] }, ['transient', 'timed-commits'], ['ignored-error', 'transient']],
  [{ 'kill-before-commit': [1], 'kill-brokers': [2] }, ['leader-acks'], [undefined, 'leader-acks']],
])('the losses %j with the habits %j point to %j', (losses, habits, expected) => {
  const steps = Object.keys(STEP_TITLES).map((name) => ({
    name,
    outcome: 'reached',
    lost: losses[name] ?? [],
    twice: [],
    commitsPassed: name === 'kill-before-output' ? 1 : 0,
  }))
  const evidence = { steps, habits, forbidsDuplicates: false, firstOfSpare: FIRST_OF_SPARE }
  expect(steps.filter(({ name }) => name in losses).map((step) => mistakeOf(step, evidence))).toEqual(expected)
})
