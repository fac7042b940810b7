/**
 * Checks that a RabbitMQ publish whose deadline has already passed fails, and that the client sets no negative timer
 * for it.
 */
import { expect, it } from 'vitest'
import { resolveSettings } from '../../../harness/contracts/options.ts'
import { openClient } from '../../../systems/rabbitmq/client.ts'
import { options } from '../../../systems/rabbitmq/options.ts'

it('a RabbitMQ publish whose deadline has already passed fails without a warning about a negative timer', async () => {
  const warnings: string[] = []
  const onWarning = ({ name }: Error) => warnings.push(name)
  process.on('warning', onWarning)
  const client = openClient('127.0.0.1:1', resolveSettings(options, {}))
  try {
    const completion = await client.invoke({ f: 'publish', key: 'k', value: 1 }, 1)
    expect(completion).toMatchObject({ type: 'fail', error: { code: 'NOT_CONNECTED' } })
    await new Promise((resolve) => setImmediate(resolve))
    expect(warnings).toEqual([])
  } finally {
    process.off('warning', onWarning)
    await client.close()
  }
})
