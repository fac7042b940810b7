import { expect, it, onTestFinished, vi } from 'vitest'
import { OwnExits } from '../../../harness/app/own-exits.ts'

it.each([
  ['without a fault', '', false],
  ['during a fault', 'planned LATER', true],
  ['just after a fault', 'planned applied healed', true],
  ['long after a fault', 'planned applied healed LATER', false],
  ['after a fault that was skipped', 'planned skipped', false],
])("an instance's exit %s ('%s') is excused: %s", (_, story, isExcused) => {
  let nowMs = 0
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => nowMs)
  onTestFinished(() => clock.mockRestore())
  const exits = new OwnExits()
  for (const phase of story.split(' ').filter(Boolean))
    if (phase === 'LATER') nowMs += 60_000
    else exits.note({ process: 'nemesis', type: 'info', f: 'kill', value: { fault: 0, phase } })
  exits.noteExit('app1', { how: 'exit code 70', lines: ['bad index'] })
  const finding = { code: 'unexpected-exit', log: { node: 'app1', lines: ['bad index'] } }
  expect(exits.doubts).toMatchObject(isExcused ? [] : [finding])
})
