import { expect, it } from 'vitest'
import { isCrashOfObservation } from '../../../systems/rabbitmq/known-bugs.ts'

it.each([
  ['rabbit_mgmt_wm_quorum_queue_status', true],
  ['rabbit_mgmt_wm_queue', false],
])('a crash while %s looks for its resource comes only from observation: %s', (module, expected) => {
  const frames = ['rabbit_quorum_queue:status', `${module}:resource_exists`, 'cowboy_rest:call']
  expect(isCrashOfObservation('cowboy_stream_h', frames)).toBe(expected)
})
