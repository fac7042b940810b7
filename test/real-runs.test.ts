/**
 * Runs etcd, RabbitMQ and Kafka once each, as part of `npm test`. The images are pulled or built as for a user's command.
 * A run is skipped if this machine has no engine, or cannot get its images.
 */
import { expect, it } from 'vitest'
import { NO_TIMEOUT } from '../harness/vitest/test-run.ts'
import { ordeal, temporaryFolder } from './support/ordeal-command.ts'
import { imagesOrSkip } from './support/real-images.ts'

it.for([
  ['etcd', 'register', 'leader'],
  // After a fall-back to 4.0.5, a kill of the leader sometimes meets the real bug rabbitmq/ra#508.
  ['rabbitmq', 'queue', 'follower'],
  ['kafka', 'log', 'leader'],
])(
  'a real cluster of %s is valid under the workload %s when a %s is killed',
  // A build takes minutes. The build and the run have time limits of their own.
  { timeout: NO_TIMEOUT },
  async ([system, workload, role], context) => {
    await imagesOrSkip(system, context)
    const options = { system, workload, nemesis: `[{ at: 2s, kill: ${role}, for: 2s }]`, time: '8s', rate: '100' }
    const args = Object.entries(options).flatMap(([name, value]) => [`--${name}`, value])
    const { exitCode, stdout, stderr } = await ordeal([
      'run',
      ...args,
      '--seed',
      '1',
      '--out',
      temporaryFolder(),
      '--json',
    ])
    expect(exitCode, `${stderr}\n${stdout}`).toBe(0)
    const { verdict, faults } = JSON.parse(stdout)
    expect(verdict).toBe('valid')
    expect(faults).toMatchObject([{ type: 'kill', phases: { verified: expect.anything() } }])
  },
)
