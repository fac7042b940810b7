/** Tests the toy service through the two entries that drive an application. Each returns the record. */
import { once } from 'node:events'
import { appendFile, appendFileSync, readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { cluster, run } from '../../../harness/index.ts'
import { toyBroker, toyCluster, toyService } from './system.ts'

/**
 * Starts a database that appends its rows to a file. A bare id is stored at once, and `put ID` at the next `commit`.
 * `has ID` asks for a row, and `mark ID` notes an id and says whether it was known. `queue ID` adds an id to the outbox at the next `commit`,
 * `list` shows the outbox, `sent ID` takes an id out of it, and `drop` empties the database.
 * `log ID` gives an id the next number at once, and `unread` shows the committed ones above the number that `read N` has stored.
 * An id that begins with # is in base 36, so that no relay can read it.
 */
export async function toyDatabase(out) {
  const rows = join(out, 'rows')
  writeFileSync(rows, '')
  const marked = new Set()
  const outbox = new Set()
  const log = []
  const marks = [0]
  const server = createServer({ noDelay: true }, (socket) => {
    const [pending, queued, logged] = [[], [], []]
    const verbs = {
      put: (id) => pending.push(`${id}\n`) && 'ok',
      queue: (id) => queued.push(id) && 'ok',
      commit() {
        appendFileSync(rows, pending.splice(0).join(''))
        for (const id of queued.splice(0)) outbox.add(id)
        for (const entry of logged.splice(0)) entry.isCommitted = true
        return 'ok'
      },
      log: (id) => logged.push(log[log.push({ id }) - 1]) && 'ok',
      unread: () =>
        `ok ${log.flatMap(({ id, isCommitted }, i) => (isCommitted && i >= marks.at(-1) ? `${i + 1}:${id}` : []))}`,
      read: (number) => String(marks.push(Number(number))),
      list: () => `ok ${[...outbox].join(' ')}`,
      sent: (id) => String(outbox.delete(id)),
      drop: () => outbox.clear() ?? writeFileSync(rows, '') ?? 'ok',
      has: (id) => (readFileSync(rows, 'utf8').includes(id) ? 'yes' : 'no'),
      mark: (id) => (marked.has(id) ? 'known' : marked.add(id) && 'new'),
    }
    socket.on('error', () => {})
    socket.on('data', (line) => {
      const [verb, given] = String(line).trim().split(' ')
      const id = given?.startsWith('#') ? String(Number.parseInt(given.slice(1), 36)) : given
      if (verb in verbs) socket.write(verbs[verb](id))
      else appendFile(rows, line, () => socket.end())
    })
  })
  await once(server.listen(0, '127.0.0.1').unref(), 'listening')
  return { rows, relay: `{relay-port:127.0.0.1:${server.address().port}}` }
}

export async function underApp(style, { steps, out, duplicates = 'allowed', database = undefined, ...options }) {
  const { record } = await run({
    system: toyBroker,
    nodes: 1,
    app: toyService(database ? `${style} - ${database.relay}` : style),
    from: 'orders',
    ...(database ? { results: `cat '${database.rows}'` } : { to: 'invoices' }),
    nemesis: `service-steps:${steps}`,
    rate: 40,
    settings: { quiet: '1s', outage: '2s', duplicates },
    out,
    ...options,
  })
  return record
}

/** `before` runs between the start of the feed and the steps. The record gets the message of a failed check as `error`. */
export async function underCluster(
  style,
  {
    steps,
    out,
    duplicates = 'allowed',
    database = undefined,
    before = undefined,
    during = {},
    within = '2s',
    rate = 40,
    ...options
  },
) {
  const { system, ...functions } = await toyCluster()
  await using toy = await cluster(system, { nodes: 1, out, onMessage() {}, ...options })
  await toy.app(toyService(database ? `${style} - ${database.relay}` : style), { instances: 2 })
  const rows = database && { finalRead: () => readFileSync(database.rows, 'utf8').match(/\d+/g) ?? [] }
  toy.messages('orders', { ...functions, ...rows, rate, duplicates })
  if (before) await before(toy)
  await toy.during(`service-steps:${steps}`, undefined, during)
  const error = await toy.check({ within }).then(
    () => undefined,
    ({ message }) => message,
  )
  return { ...JSON.parse(readFileSync(join(out, 'latest', 'record.json'), 'utf8')), error }
}
