import { expect, it } from 'vitest'
import { isCrashOfObservation, knownBugs } from '../../../systems/rabbitmq/known-bugs.ts'

it.each([
  ['rabbit_mgmt_wm_quorum_queue_status', true],
  ['rabbit_mgmt_wm_queue', false],
])('a crash while %s looks for its resource comes only from observation: %s', (module, expected) => {
  const frames = ['rabbit_quorum_queue:status', `${module}:resource_exists`, 'cowboy_rest:call']
  expect(isCrashOfObservation('cowboy_stream_h', frames)).toBe(expected)
})

it('does not let ordeal init accept the crash that is the only sign of a replaced message', () => {
  const accepted = knownBugs.flatMap(({ crashes = [] }) => crashes)
  expect(accepted).not.toContain('crash-function-clause-in-rabbit-fifo-get-msg-from-cmd-aaf49c')
})
