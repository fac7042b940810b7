import { expect, it } from 'vitest'
import { SlowConnections } from '../../../harness/app/slow-connections.ts'

it('delays the transaction of an input although another input begins between its lookup and that transaction', async () => {
  const slow = new SlowConnections({ feeds: [], scenario: { stallMs: 0 } }, () => true)
  const held = []
  /** Sends the requests with these numbers on a connection of their own, which then ends. */
  async function session(input, ...numbers) {
    const connection = { destroyed: false }
    for (const number of numbers) {
      const positions = [{ input, number: Math.abs(number), follows: number < 0 }]
      await slow.admit(connection, { place: 'db', positions, note: () => held.push(input) })
    }
    connection.destroyed = true
  }
  const [lookUp, commit] = [(input) => session(input, 1), (input) => session(input, 2, -2)]
  await lookUp(1)
  for (const input of [2, 3, 4, 5]) await lookUp(input).then(() => commit(input - 1))
  expect(held).toEqual([1, 3])
})
