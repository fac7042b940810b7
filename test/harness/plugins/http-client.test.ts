import { once } from 'node:events'
import { createServer } from 'node:http'
import { text } from 'node:stream/consumers'
import { describe, expect, it, onTestFinished } from 'vitest'
import { defineSystem } from '../../../harness/plugins/define-system.ts'
import { httpClient } from '../../../harness/plugins/http-client.ts'

const TEMPLATES = { read: 'GET /kv/{key}', write: 'PUT /kv/{key} {value}' }
const READ = { f: 'read', key: 'k.1', value: null }
const WRITE = { f: 'write', key: 'k.1', value: 7 }
const STATUS = { f: 'status', value: null }
const FLAGGED = { fields: { value: 'value' }, acknowledged: ['"success":true'] }
const answering = (status, body) => (response) => response.writeHead(status, { location: '/leader' }).end(body)

async function storeThat(answer, options = {}) {
  const received = []
  const server = createServer(async (request, response) => {
    received.push([`${request.method} ${request.url} ${await text(request)}`, request.headers['content-type']])
    answer(response, received.length)
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const client = httpClient({ ...TEMPLATES, ...options })({ host: '127.0.0.1', port: server.address().port })
  onTestFinished(() => client.close().then(() => void server.close()))
  return { server, client, received, invoke: (request, deadlineMs = 60_000) => client.invoke(request, deadlineMs) }
}

describe('httpClient', () => {
  it.each([
    [['7'], { type: 'ok', value: 7 }],
    [['', ''], { type: 'ok', value: null }],
    [['', '7'], { type: 'ok', value: 7 }],
    [['', undefined], { type: 'fail' }],
  ])('takes the bodies %j, which have no length, for the read %j', async (bodies, completion) => {
    const { invoke, received } = await storeThat(({ socket }, count) => {
      const body = bodies[count - 1]
      socket.end(body === undefined ? '' : `HTTP/1.1 200 OK\r\nConnection: close\r\n\r\n${body}`)
    })
    expect(await invoke(READ)).toMatchObject(completion)
    expect(received).toHaveLength(bodies.length)
  })

  it.each([
    [{}, 'PUT /kv/%22%24%26 7', 'text/plain'],
    [{ write: 'GET /set?k={key}&v={value}' }, 'GET /set?k=%22%24%26&v=7 ', undefined],
    [{ write: 'POST / {"{key}": "{value}"}' }, 'POST / {"\\"$&": "7"}', 'application/json'],
    [{ write: 'DELETE / k={key}&v={value}' }, 'DELETE / k=%22%24%26&v=7', 'application/x-www-form-urlencoded'],
    [{ headers: { 'Content-Type': 'my/type' } }, 'PUT /kv/%22%24%26 7', 'my/type'],
  ])('escapes the key and names the type of the body, with %j', async (options, ...expected) => {
    const { invoke, received } = await storeThat(answering(204), options)
    await invoke({ ...WRITE, key: '"$&' })
    expect(received).toEqual([expected])
  })

  it.each([
    [204, '', {}, 'ok'],
    [404, '', {}, 'info'],
    [307, '', {}, 'info'],
    [307, '', { refused: [307] }, 'fail'],
    [503, 'lost the lead', { refused: [421, 'not leader'] }, 'info'],
    [200, 'I am not leader', { refused: [421, 'not leader'] }, 'fail'],
    [200, 'timeout', { acknowledged: ['done'] }, 'info'],
    [200, 'done', { acknowledged: ['done'] }, 'ok'],
    [500, 'not done', { acknowledged: ['done'] }, 'info'],
  ])('sends a write once, and takes %i %j with %j for %s', async (status, body, options, type) => {
    const { invoke, received } = await storeThat(answering(status, body), options)
    expect(await invoke(WRITE)).toMatchObject({ type, value: 7 })
    expect(received).toHaveLength(1)
  })

  it.each([
    [200, '0\n', {}, 'ok', 0],
    [200, '"7"', {}, 'ok', 7],
    [200, '[1,"2"]', {}, 'ok', [1, 2]],
    [200, '\n', {}, 'ok', null],
    [404, 'none', {}, 'ok', null],
    [404, 'no route', { missing: ['no key'] }, 'fail', null],
    [500, 'no key', { missing: ['no key'] }, 'ok', null],
    [404, 'not leader', { refused: ['not leader'] }, 'fail', null],
    [500, '7', {}, 'fail', null],
    [200, '{"value":7}', {}, 'fail', null],
    [200, '{"data":{"k.1":"7"}}', { fields: { value: 'data.{key}' } }, 'ok', 7],
    [200, '{"error":"busy"}', { fields: { value: 'data.value' } }, 'fail', null],
    [200, '{"success":false,"value":""}', FLAGGED, 'fail', null],
    [200, '{"success":false,"value":0}', FLAGGED, 'fail', null],
    [200, '{"success":false,"value":[]}', FLAGGED, 'fail', null],
    [200, '{"success":true,"value":""}', FLAGGED, 'ok', null],
    [200, '{"value":"7"}', FLAGGED, 'ok', 7],
    [200, '{"value":""}', { ...FLAGGED, acknowledged: [201] }, 'ok', null],
    [200, '', { acknowledged: ['done'] }, 'ok', null],
  ])('reads %i %j with %j as %s %j', async (status, body, options, type, value) => {
    const { invoke } = await storeThat(answering(status, body), options)
    expect(await invoke(READ)).toMatchObject({ type, value })
  })

  it.each([
    ['{"term":3,"role":"Follower"}', {}, 'ok', { term: 3, role: 'Follower' }],
    ['{"term":3,"state":"Follower"}', {}, 'ok', { term: 3, role: 'Follower' }],
    ['{"raft":{"t":"3"},"state":"Leader"}', { term: 'raft.t', role: 'state' }, 'ok', { term: 3, role: 'Leader' }],
    ['{"term":3,"mode":"Leader"}', {}, 'fail', null],
  ])('reads the status %s with the fields %j as %s', async (body, fields, type, value) => {
    const { invoke } = await storeThat(answering(200, body), { status: 'GET /status', fields, refused: ['Follower'] })
    expect(await invoke(STATUS)).toMatchObject({ type, value })
  })

  it('quotes only the status of an answer without a body', async () => {
    const { invoke } = await storeThat(answering(307))
    expect((await invoke(WRITE)).error.message).toBe('status 307')
  })

  it('does not send a write again when a reused connection breaks', async () => {
    const { invoke, received } = await storeThat((response, nth) => (nth === 2 ? response.destroy() : response.end()))
    expect([(await invoke(WRITE)).type, (await invoke(WRITE)).type, received.length]).toEqual(['ok', 'info', 2])
  })

  it('takes no value from an answer that is cut short', async () => {
    const { invoke } = await storeThat((response) => response.write('12', () => response.destroy()))
    expect(await invoke(READ)).toMatchObject({ type: 'fail' })
  })

  it('leaves a write unknown if its answer does not end by the deadline', async () => {
    const { invoke } = await storeThat((response) => response.write('wait'))
    expect(await invoke(WRITE, 20.5)).toMatchObject({ type: 'info', error: { code: 'NO_ANSWER' } })
  })

  it('leaves a write unknown if the client is closed meanwhile', async () => {
    const { invoke, client } = await storeThat(() => client.close())
    expect(await invoke(WRITE)).toMatchObject({ type: 'info' })
  })

  it('fails a change that has no template, or whose connection is refused', async () => {
    const { invoke, server } = await storeThat(answering(200))
    expect(await invoke({ ...WRITE, f: 'append' })).toMatchObject({ type: 'fail', error: { code: 'NO_TEMPLATE' } })
    await once(server.close(), 'close')
    expect(await invoke(WRITE)).toMatchObject({ type: 'fail', error: { code: 'ECONNREFUSED' } })
  })

  it('sends nothing in the clear with the option tls', async () => {
    const { invoke, received } = await storeThat(answering(200), { tls: {} })
    expect([(await invoke(READ)).type, received]).toEqual(['fail', []])
  })

  it('declares the functions and the status for which it has templates', () => {
    const client = httpClient({ ...TEMPLATES, append: 'POST /{key} {value}', status: 'GET /status' })
    expect(defineSystem({ name: 'mine', image: 'mine', port: 1, client }).functions).toEqual([
      'read',
      'write',
      'append',
    ])
    expect([client.reportsStatus, httpClient(TEMPLATES).reportsStatus]).toEqual([true, undefined])
  })

  it.each([
    [{ read: '/kv/{key}' }, 'read: write a method, a path'],
    [{ write: 'PUT /kv/{key} {val}' }, 'write: its placeholders must be: {key} and {value}'],
    [{ refuse: [421] }, "did you mean 'refused'?"],
    [{ refused: [''] }, 'refused.0'],
  ])('rejects %j before anything starts', (options, why) => {
    expect(() => httpClient({ ...TEMPLATES, ...options })).toThrow(why)
  })
})
