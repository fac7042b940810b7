// A service for the toy broker: `node service.mjs HOST:PORT STYLE`. A frame is a letter and a nine-digit id.
import { once } from 'node:events'
import { appendFile } from 'node:fs'
import { connect } from 'node:net'
import { createInterface } from 'node:readline'
import { setTimeout as sleep } from 'node:timers/promises'

const COMMIT_EVERY_MS = 4_000
const PAUSE_MS = 450
const [address, style, file, databasePort, cachePort] = process.argv.slice(2)
if (style === 'file' && databasePort) connect(Number(databasePort), '127.0.0.1')
if (cachePort) connect(Number(cachePort), '127.0.0.1').write('ping')

const insert = (id) =>
  connect(Number(databasePort), '127.0.0.1', function () {
    this.write(`${id}\n`)
  })
    .on('error', () => {})
    .resume()

/** Sends the lines one by one on a new connection, and returns the last answer. A last function is called at each answer. See `toyDatabase`. */
async function ask(...lines) {
  const onAnswer = typeof lines.at(-1) === 'function' ? lines.pop() : undefined
  const socket = connect({ host: '127.0.0.1', port: Number(databasePort), noDelay: true })
  let answer
  for (const line of lines) {
    socket.write(`${line}\n`)
    answer = await once(socket, 'data')
    onAnswer?.()
  }
  socket.on('error', () => {}).end()
  return String(answer).trim()
}

const store = (id) => ask(`put ${id}`, 'commit')
const hidden = (id) => `#${Number(id).toString(36)}`
const retried = (work, tries) => work().catch(() => tries > 1 && sleep(50).then(() => retried(work, tries - 1)))

/** The input is acknowledged once one of these resolves, and the instance exits if it rejects. */
const WITH_DATABASE = {
  transaction: async (id) => (await ask(`has ${id}`)) === 'yes' || store(id),
  'looks-up-first': async (id) => void ((await ask(`has ${id}`)) === 'yes' || store(id)),
  'commits-late': (id) => new Promise((done) => ask(`put ${id}`, 'commit', done)),
  'marks-first': async (id) => (await ask(`mark ${id}`)) === 'known' || store(id),
  // It pauses between its writes, as a service does that calls another one.
  'marks-first-unseen': async (id) =>
    (await ask(`mark ${hidden(id)}`)) === 'known' || sleep(PAUSE_MS).then(() => store(hidden(id))),
  'transaction-unseen': (id) => WITH_DATABASE.transaction(hidden(id)),
  'never-settles': (id) => store(id).catch(() => new Promise(() => {})),
  'gives-up': (id) => retried(() => store(id), 3),
  requeues: store,
}

/** As in Celery, a retry is a new message on another connection, and the input is rejected if that cannot be sent. */
async function publishRetry(socket, id) {
  socket.write(`T${id}\n`)
  await once(socket, 'data')
  socket.on('error', () => {}).end()
}

function serve(isFirst) {
  const open = () => connect({ host: '127.0.0.1', port: Number(address.split(':')[1]), noDelay: true })
  const socket = open()
  // As with Kafka, the timer's commits do not queue behind the outputs.
  const outputs = style === 'timed-commits' ? open().on('error', () => {}) : socket
  const send = (letter, id) => (letter === 'P' ? outputs : socket).write(`${letter}${id}\n`)
  if (isFirst || style !== 'no-resubscribe') send(style === 'starts-at-latest' ? 'L' : 'S', '000000000')
  const received = []
  const commit = () => {
    for (const id of received.splice(0)) send('A', id)
  }
  const lines = createInterface({ input: socket }).on('error', () => {})
  lines.on('line', (line) => {
    const id = line.slice(1)
    if (line.startsWith('C')) return style !== 'early-ack' && send('A', id)
    if (style === 'filter' && id % 5 === 0) return send('A', id)
    if (line.startsWith('R') && (style === 'dead-letter' || style === 'park'))
      return send(style === 'park' ? 'W' : 'D', id)
    if (style === 'publishes-retries')
      return store(id)
        .catch(() => publishRetry(open(), id))
        .then(
          () => send('A', id),
          () => send('J', id),
        )
    if (style in WITH_DATABASE)
      return WITH_DATABASE[style](id).then(
        () => send('A', id),
        () => (style === 'requeues' ? send('N', id) : process.exit(1)),
      )
    if (style === 'skips-known' || style === 'publishes-again')
      return ask(`has ${id}`)
        .then((has) => (has === 'yes' ? style === 'publishes-again' : store(id)))
        .then((publishes) => send(publishes ? 'P' : 'A', id))
    if (style === 'file') return appendFile(file, `${id}\n`, () => send('A', id))
    if (style === 'ignores-errors') return insert(id).on('close', () => send('A', id))
    if (style === 'early-ack') send('A', id)
    if (style === 'timed-commits' && received.push(id) === 1) setTimeout(commit, COMMIT_EVERY_MS)
    send('P', id)
  })
  socket.on('close', () => (style === 'exits' ? process.exit(1) : setTimeout(serve, 50, false)))
}

serve(true)
