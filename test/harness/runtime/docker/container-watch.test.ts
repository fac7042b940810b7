/** Watches containers of a fake engine, which serves logs and events over a real socket and has a clock of its own. */
import { once } from 'node:events'
import { createServer } from 'node:http'
import Docker from 'dockerode'
import { describe, expect, it, onTestFinished } from 'vitest'
import { collectRestarts } from '../../../../harness/runtime/docker/compose/early-exits.ts'
import { containerWatch } from '../../../../harness/runtime/docker/container-watch.ts'
import { LINE_BYTES_MAX } from '../../../../harness/runtime/host/log-lines.ts'

const WAIT = { timeout: 20_000, interval: 5 }
const HOUR_MS = 3_600_000

class Engine {
  aheadMs = 0
  hasTerminal = false
  hasWholeSeconds = false
  keepsLogs = true
  running = new Set(['first'])
  /** Each log entry or event belongs to a topic, which is a container's id or 'events'. */
  stored = []
  streams = new Map()

  print(id, text, { channel = 1, agoMs = 0 } = {}) {
    const atMs = Date.now() + this.aheadMs - agoMs
    const stamp = new Date(atMs).toISOString().replace(/(\.\d+)Z/, this.hasWholeSeconds ? '+00:00' : '$1000000Z')
    const payload = Buffer.from(`${stamp} ${text}`)
    const header = Buffer.from([channel, 0, 0, 0, 0, 0, 0, 0])
    header.writeUInt32BE(payload.length, 4)
    this.publish(id, atMs, this.hasTerminal ? payload : Buffer.concat([header, payload]))
  }

  change(Action, ID, name = 'server', exitCode = undefined) {
    if (Action === 'start') this.running.add(ID)
    else this.running.delete(ID)
    const atMs = Date.now() + this.aheadMs
    const timeNano = atMs * 1e6 + this.stored.length * 1_000
    this.publish(
      'events',
      atMs,
      `${JSON.stringify({ Action, Actor: { ID, Attributes: { name, exitCode } }, timeNano })}\n`,
    )
    if (Action === 'die') for (const [stream, topic] of this.streams) if (topic === ID) this.end(stream)
  }

  end(stream) {
    this.streams.delete(stream)
    stream.end()
  }

  publish(topic, atMs, bytes) {
    this.stored.push({ topic, atMs, bytes })
    for (const [stream, followed] of this.streams) if (followed === topic) stream.write(bytes)
  }

  answer({ url }, response) {
    const { pathname, searchParams } = new URL(url, 'http://engine')
    const [, first, topic = first, what] = pathname.split('/')
    if (what === 'json') return response.end(JSON.stringify({ State: { Running: this.running.has(topic) } }))
    if (what === 'logs' && !this.keepsLogs) return response.writeHead(501).end('{"message":"no reading"}')
    response.flushHeaders()
    const sinceMs = Math.round(Number(searchParams.get('since')) * 1_000)
    for (const each of this.stored) if (each.topic === topic && each.atMs >= sinceMs) response.write(each.bytes)
    if (what === 'logs' && !this.running.has(topic)) return response.end()
    this.streams.set(response, topic)
    response.on('close', () => this.streams.delete(response))
  }
}

async function start(traits = {}) {
  const engine = Object.assign(new Engine(), traits)
  const server = createServer((request, response) => engine.answer(request, response))
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const docker = new Docker({ protocol: 'http', host: '127.0.0.1', port: server.address().port, socketPath: undefined })
  const stopping = new AbortController()
  onTestFinished(() => {
    stopping.abort()
    server.close().closeAllConnections()
  })
  const notes = []
  const watchCluster = containerWatch({
    docker,
    traits: { clockAheadMs: engine.aheadMs },
    nodes: [{ name: 'n1', server: docker.getContainer('first') }],
    containerOf: () => 'server',
    stopped: stopping.signal,
    onProgress: (note) => notes.push(note),
  })
  const watch = (watched = { on: 'log', pattern: /./ }) => {
    const events = []
    watchCluster(watched, (event) => events.push(event))
    return events
  }
  const opened = (count) => expect.poll(() => engine.streams.size, WAIT).toBe(count)
  return { docker, engine, watch, watchCluster, opened, notes, stopping }
}

const expectTexts = (events, texts) => expect.poll(() => events.map(({ text }) => text), WAIT).toEqual(texts)

describe('a watch of containers', () => {
  it('sees no messages without a proxy', async () => {
    const { watchCluster } = await start()
    expect(watchCluster({ on: 'message', pattern: { type: 'vote' } }, () => {})).toBe(false)
  })

  it('reports the matching lines since its start, also those from before the log was open', async () => {
    const { engine, watch } = await start()
    engine.print('first', 'old snapshot\n', { agoMs: 5 })
    const events = watch({ on: 'log', pattern: /snapshot/g })
    for (const text of ['snapshot 1\n', 'other\n', '\x1b[31msnap', 'shot 2\x1b[0m\n']) engine.print('first', text)
    await expectTexts(events, ['snapshot 1', 'snapshot 2'])
    expect(events[0].node).toBe('n1')
  })

  it.each([HOUR_MS, -HOUR_MS])('allows for an engine whose clock is %i ms ahead', async (aheadMs) => {
    const { engine, watch } = await start({ aheadMs })
    engine.print('first', 'old\n', { agoMs: 60_000 })
    const events = watch()
    engine.print('first', 'new\n')
    await expectTexts(events, ['new'])
    expect(events[0].agoNs).toBeLessThan(60e9)
  })

  it('says how long ago a line was written', async () => {
    const { engine, watch } = await start()
    const events = watch()
    engine.print('first', 'line\n')
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 30)
    await expectTexts(events, ['line'])
    expect(events[0].agoNs).toBeGreaterThan(25e6)
  })

  it.each([{}, { hasWholeSeconds: true }, { hasTerminal: true }])(
    'reports each line once across a restart, broken streams and a new container, with %j',
    async (traits) => {
      const { engine, watch, opened } = await start(traits)
      const [lines, starts, exits] = [watch(), watch({ on: 'start' }), watch({ on: 'exit' })]
      await opened(2)
      for (const channel of [1, 2, 1]) engine.print('first', 'same\n', { channel })
      engine.change('die', 'first')
      engine.change('start', 'first')
      engine.change('start', 'helper', 'server-net')
      engine.print('first', 'same\n')
      await expectTexts(lines, ['same', 'same', 'same', 'same'])
      await opened(2)
      for (const stream of engine.streams.keys()) engine.end(stream)
      engine.print('first', 'while broken\n')
      engine.change('die', 'first')
      await expect.poll(() => lines.at(-1).text, WAIT).toBe('while broken')
      engine.change('start', 'second')
      engine.print('second', 'replaced\n')
      await expectTexts(lines, ['same', 'same', 'same', 'same', 'while broken', 'replaced'])
      expect([starts, exits].map((events) => events.map(({ node }) => node))).toEqual([
        ['n1', 'n1'],
        ['n1', 'n1'],
      ])
      expect('agoNs' in lines[0]).toBe(!engine.hasWholeSeconds)
    },
  )

  it('reports an exit once if the engine sends its event twice', async () => {
    const { engine, watch, opened } = await start()
    const [starts, exits] = [watch({ on: 'start' }), watch({ on: 'exit' })]
    await opened(1)
    for (const action of ['die', 'die', 'start', 'die', 'start']) engine.change(action, 'first')
    await expect.poll(() => starts.length, WAIT).toBe(2)
    expect(exits).toHaveLength(2)
  })

  it('reports a line that the server left unfinished, and does not join it to the next', async () => {
    const { engine, watch, opened } = await start()
    const events = watch()
    await opened(2)
    engine.print('first', 'panic')
    engine.change('die', 'first')
    await expectTexts(events, ['panic'])
    engine.change('start', 'first')
    engine.print('first', 'starting\n')
    await expectTexts(events, ['panic', 'starting'])
    // Here the server is back before its log has ended.
    engine.print('first', 'panic again')
    engine.end = () => {}
    engine.change('die', 'first')
    const starts = watch({ on: 'start' })
    engine.change('start', 'first')
    await expect.poll(() => starts, WAIT).toHaveLength(1)
    engine.print('first', 'starting\n', { agoMs: -5 })
    await expectTexts(events, ['panic', 'starting', 'panic again', 'starting'])
  })

  it('keeps only the beginning of an endless line', async () => {
    const { engine, watch } = await start()
    const events = watch()
    for (let piece = 0; piece < 20; piece++) engine.print('first', 'x'.repeat(16_384))
    engine.print('first', '\n')
    engine.print('first', 'next\n')
    await expect.poll(() => events.map(({ text }) => text.length), WAIT).toEqual([LINE_BYTES_MAX, 4])
  })

  it('says so if the engine keeps no log', async () => {
    const { watch, notes } = await start({ keepsLogs: false })
    watch()
    await expect
      .poll(() => notes, WAIT)
      .toEqual([expect.stringMatching(/^no trigger can see the log of n1: .*no reading/)])
  })

  it('closes its streams when the cluster stops', async () => {
    const { watch, opened, stopping } = await start()
    watch()
    await opened(2)
    stopping.abort()
    await opened(0)
  })
})

it('the start of a compose project collects the failures that a restart policy hides', async () => {
  const { docker, engine, stopping } = await start()
  const members = Object.entries({ api: 'always', db: 'no' }).map(([name, Name]) => ({
    name,
    server: { id: name, inspect: async () => ({ HostConfig: { RestartPolicy: { Name } } }) },
  }))
  const exits = await collectRestarts(members, { docker, traits: { clockAheadMs: 0 }, stopped: stopping.signal })
  engine.change('die', 'db', 'db', '1')
  for (const code of ['0', '139']) for (const action of ['start', 'die']) engine.change(action, 'api', 'api', code)
  const crashed = { node: 'api', isAtStart: true, mayAwaitJob: false, ending: { how: 'exit code 139' } }
  await expect.poll(() => exits, WAIT).toMatchObject([crashed])
})
