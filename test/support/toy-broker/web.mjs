// A producer for the toy broker: `node web.mjs HOST:PORT STYLE PORT DATABASE_PORT`. It takes POST /orders/ID, and exits at any lost connection.
import { once } from 'node:events'
import { createServer } from 'node:http'
import { connect } from 'node:net'
import { createInterface } from 'node:readline'
import { json } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'

const [address, style, port, databasePort] = process.argv.slice(2)
const open = (to) => connect({ host: '127.0.0.1', port: Number(to), noDelay: true })
const broker = open(address.split(':')[1]).on('close', () => process.exit(1))
const confirms = []
createInterface({ input: broker }).on('line', () => confirms.shift()())
const publish = (id, letter = 'P') => new Promise((done) => confirms.push(done) && broker.write(`${letter}${id}\n`))

/** Sends the texts on one new connection to `toyDatabase`, calls the functions between them, and returns the last answer. */
async function session(...steps) {
  const socket = open(databasePort)
  let answer
  for (const step of steps)
    answer = typeof step === 'function' ? await step() : socket.write(`${step}\n`) && (await once(socket, 'data'))
  socket.on('error', () => {}).end()
  return String(answer)
}

const HANDLERS = {
  'row-first': (id) => session(`put ${id}`, 'commit', () => publish(id)),
  'event-first': (id) => session(`put ${id}`, () => publish(id), 'commit'),
  'answers-first': (id) => session(`put ${id}`, 'commit', () => void publish(id)),
  'two-events': (id) => publish(id).then(() => publish(id, 'Q')),
  // It looks the id up on another connection than that of its transaction.
  'highest-id': (id) => session(`has ${id}`).then(() => session(`put ${id}`, `log #${id.toString(36)}`, 'commit')),
  'second-transaction': (id) => own.add(String(id)) && session(`put ${id}`, 'commit', `queue ${id}`, 'commit'),
  'no-event': (id) => session(`put ${id}`, 'commit'),
}
const own = new Set()
const withOutbox = (id) => own.add(String(id)) && session(`put ${id}`, `queue ${id}`, 'commit')

/** An instance sends its own events, and those that the outbox had at its start. */
async function poll() {
  const inherited = await session('list')
  // The slow poller finds those rows locked by the dead process, and leaves them alone for a while.
  const unlockedMs = performance.now() + (style === 'slow-poller' ? 1_000 : 0)
  for (; ; await sleep(style === 'slow-poller' ? 700 : 20))
    for (const id of (await session('list')).match(/\d{9}/g) ?? []) {
      if (!own.has(id) && !(inherited.includes(id) && performance.now() > unlockedMs)) continue
      // As after a send that has failed, some events wait for the next start.
      if (style === 'republishes' && id % 5 === 0 && own.has(id)) continue
      const confirmed = publish(id)
      if (style !== 'clears-early') await confirmed
      await session(`sent ${id}`)
    }
}

/**
 * Remembers the highest number that it has sent, and so skips an event that commits late. It sends each batch at once. Otherwise it would
 * fall behind on a busy machine, and might not poll at all while a commit is held.
 */
async function pollByNumber() {
  for (; ; await sleep(50)) {
    const events = [...(await session('unread')).matchAll(/(\d+):(\d+)/g)]
    await Promise.all(events.map(([, , id]) => publish(id)))
    if (events.length > 0) await session(`read ${events.at(-1)[1]}`)
  }
}

if (style === 'drops-tables') await session('drop')
if (style === 'highest-id') pollByNumber()
// The first error of the database ends the poller, and not the process.
if (style === 'dead-poller') process.on('unhandledRejection', () => {})
if (style === 'crash-only')
  open(databasePort)
    .on('close', () => process.exit(1))
    .resume()
if (!(style in HANDLERS) || style === 'second-transaction') poll()
createServer(async (request, response) => {
  const { id } = await json(request)
  if (request.url !== `/orders/${id}` || request.headers['x-shop'] !== 'toy')
    return response.writeHead(404).end('no such page')
  // A third of the requests fail before their commit, and another third after it.
  const fails = style === 'errors' ? id % 3 : 0
  if (fails !== 1) await (HANDLERS[style] ?? withOutbox)(id)
  response.writeHead(fails ? 500 : 201).end()
}).listen(Number(port), '127.0.0.1')
