import { expect, it, onTestFinished, vi } from 'vitest'
import { OwnExits } from '../../../harness/app/own-exits.ts'

/** A story has faults as `PHASE:FAMILY:NODES`, seconds that pass, a `start` of app1, and a `result` of an input. It ends with app1's exit. */
function doubtsAfter(story, how = 'exit code 70') {
  let [nowMs, exposedMs, handled] = [0, 0, 1]
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => nowMs)
  onTestFinished(() => clock.mockRestore())
  const exits = new OwnExits({
    get handled() {
      return handled
    },
  })
  for (const word of story.split(' ').filter(Boolean)) {
    const [phase, f, nodes = ''] = word.split(':')
    nowMs += 1 + (Number(word) || 0) * 1_000
    if (word === 'start') exposedMs = nowMs
    if (word === 'result') handled += 1
    const value = { fault: f?.length, phase, nodes: nodes.split(',').filter(Boolean) }
    if (f !== undefined) exits.note({ process: 'nemesis', type: 'info', f, value })
  }
  const ending = { how, lines: ['bad index'] }
  exits.noteExit({ name: 'app1', exposedMs }, ['app1', 'app2'], ending)
  return exits.doubts
}

const whole = (fault, between = '') => `applied:${fault} ${between} healed:${fault}`

it.each([
  ['without a fault', '', false],
  ['while a fault begins', 'planned:kill 60', true],
  ['after a fault that was skipped', 'planned:kill skipped:kill', false],
  ['while a broker is dead', 'applied:kill:n1 result 60 start', true],
  ['just after a broker was dead', `${whole('kill:n1')} result start 5`, true],
  ['long after a broker was dead', `${whole('kill:n1')} result 60`, false],
  ['while a slow broker has not served again', `${whole('kill:n1')} 60 start`, true],
  ['after its own kill', `${whole('kill:app1,app2', 'start')} 1`, false],
  ['after its own graceful stop', `${whole('graceful-stop:app1', 'start')} 1`, false],
  ['after the kill of a replica', whole('kill:app2'), false],
  ['after the kill of another program', whole('kill:web1'), true],
  ['after its requests were held', `${whole('hold-outputs:app1')} result 5`, true],
  ['in a life that began after the hold', `${whole('hold-outputs:app1')} start 1`, false],
])("an instance's exit %s ('%s') is excused: %s", (_, story, isExcused) => {
  const finding = { code: 'unexpected-exit', log: { node: 'app1', lines: ['bad index'] } }
  expect(doubtsAfter(story)).toMatchObject(isExcused ? [] : [finding])
})

it('a dead broker does not excuse a death by a signal', () => {
  expect(doubtsAfter('applied:kill:n1', 'SIGSEGV')).toMatchObject([{ sentence: expect.stringContaining('SIGSEGV') }])
})
