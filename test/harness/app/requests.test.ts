/** Sends requests to a server on this machine, and joins results that are in several places. */
import { once } from 'node:events'
import { createServer } from 'node:http'
import { expect, it, onTestFinished } from 'vitest'
import { BrokerInputs } from '../../../harness/app/broker-inputs.ts'
import { halvesOf } from '../../../harness/app/halves.ts'
import { Requests } from '../../../harness/app/requests.ts'
import { ROWS } from '../../../harness/core/service.ts'

const { signal } = new AbortController()

it.each([
  ['a success', (response) => response.writeHead(201).end(), 'ok'],
  ['a redirection', (response) => response.writeHead(303).end(), 'info'],
  ['a refusal by the service', (response) => response.writeHead(409).end(), 'info'],
  ['an error', (response) => response.writeHead(500).end(), 'info'],
  ['a reset', (response) => response.socket.resetAndDestroy(), 'info'],
  ['a refused connection', undefined, 'fail'],
])('the outcome of a request that ends in %s', async (_, answer, type) => {
  const server = createServer((_, response) => answer(response))
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const instances = [{ name: 'app1', port: server.address().port }]
  const app = { instances, feeds: [], trails: { noteCall() {} }, signal }
  if (answer) onTestFinished(() => void server.close())
  else await once(server.close(), 'close')
  const requests = new Requests(app, { method: 'POST', path: '/orders' })
  expect(await requests.send(1, 0, { body: Buffer.from('{}'), headers: {} })).toMatchObject({ type })
})

it('an input has all its results or none, even if it was never acknowledged', async () => {
  const [whole, onlyRow, onlyEvents, oneEventShort, nothing] = [1, 2, 3, 4, 5].map((n) => 123_456_780 + n)
  const events = [
    [whole, whole, onlyEvents, oneEventShort],
    [whole, onlyEvents],
  ]
  const messagesOf = (ids) => ids.map((id) => ({ body: Buffer.from(String(id)), headers: {} }))
  const broker = { results: async (i) => ({ messages: messagesOf(events[i]), isAtEnd: i === 0 }) }
  const results = `printf '%s\\n' ${whole} ${onlyRow} ${oneEventShort}`
  const { feed } = new BrokerInputs(broker, { to: 'placed', alsoTo: ['audit'], results }, signal)
  const { ledger } = feed
  for (const id of [whole, onlyRow, onlyEvents, oneEventShort, nothing]) ledger.noteSent(id, 0)
  await feed.readResults()
  expect(ledger.shown).toEqual([whole, whole])
  expect(ledger.missingBetween(0).map(({ lacks }) => lacks)).toEqual([['placed', 'audit'], [ROWS], ['audit']])
  expect(halvesOf(ledger, 0, { unsettled: null, places: [] }, true)).toEqual([
    { name: 'row-without-event', inputs: [onlyRow, oneEventShort], of: 4 },
    { name: 'event-without-row', inputs: [onlyEvents], of: 4 },
  ])
  // One place has not been read to its end.
  expect(feed.completeMs).toBe(0)
})
