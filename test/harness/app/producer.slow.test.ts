import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, it } from 'vitest'
import { cluster, run, textReport } from '../../../harness/index.ts'
import { toyDatabase } from '../../support/toy-broker/entries.ts'
import { toyBroker, toyCluster, toyService, toyWebService } from '../../support/toy-broker/system.ts'

const folder = mkdtempSync(join(tmpdir(), 'ordeal-test-'))
afterAll(() => rmSync(folder, { recursive: true }))

async function tested(style, steps, { isConsumer = false, ...options } = {}) {
  const out = mkdtempSync(join(folder, 'out-'))
  const { rows, relay } = await toyDatabase(out)
  const { record, history } = await run({
    system: toyBroker,
    nodes: 1,
    app: isConsumer ? toyService(`${style} - ${relay}`) : toyWebService(style, style === 'two-events' ? '' : relay),
    from: isConsumer ? 'orders' : 'POST /orders/{id}',
    message: '---\nx-shop: toy\n---\n{"id": {id}}',
    to: 'placed',
    results: `cat '${rows}'`,
    nemesis: `service-steps:${steps}`,
    rate: 30,
    stallTime: '300ms',
    settings: { quiet: '2s', outage: '1s' },
    out,
    ...options,
  })
  const text = textReport(record, history, {})
  return {
    ...record,
    names: record.results.flatMap(({ anomalies }) => [...new Set(anomalies.map(({ name }) => name))]).sort(),
    mistakes: [...new Set(record.app.steps.flatMap(({ causes = [] }) => causes.map(({ mistake }) => mistake)))],
    text: text.replace(/\s+/g, ' '),
    page: readFileSync(join(out, 'latest', 'report.html'), 'utf8'),
  }
}

async function underCluster(style, steps) {
  const out = mkdtempSync(join(folder, 'out-'))
  const { rows, relay } = await toyDatabase(out)
  const { system, finalRead, idOf } = await toyCluster()
  await using toy = await cluster(system, { nodes: 1, out, onMessage() {} })
  const [app] = await toy.app(toyWebService(style, relay))
  const send = (id) =>
    fetch(`http://${toy.endpoint(app)}/orders/${id}`, {
      method: 'POST',
      headers: { 'x-shop': 'toy' },
      body: `{"id": ${id}}`,
    })
  const placed = toy.messages('placed', { consumer: false, send, finalRead, finalReadOf: 'broker', idOf })
  await toy.during(`service-steps:${steps}`)
  for (const id of readFileSync(rows, 'utf8').match(/\d+/g)) placed.acknowledged(id)
  return await toy.check({ within: '1s' }).then(
    ({ record }) => ({ text: 'valid', record }),
    (error) => ({ text: String(error).replace(/\s+/g, ' ') }),
  )
}

describe.concurrent('a service that takes requests', { timeout: 300_000 }, () => {
  it.for([
    ['outbox', 'disconnect+kill-before-output+shutdown+refuse-outputs+kill-brokers+slow-database+refuse-database'],
    ['slow-poller', 'kill-before-commit'],
    ['errors', 'kill-before-commit'],
    ['crash-only', 'refuse-database'],
  ])('is valid as %s under %s', async ([style, steps], { expect }) => {
    // On a busy machine, the toy's poller would never catch up with more requests.
    const { verdict, reasons, text } = await tested(style, steps, { rate: 10 })
    expect({ verdict, reasons }).toMatchObject({ verdict: 'valid' })
    expect(text).toMatch(/tried none of these: the order of results, .* repeated requests\./)
  })

  it.for([
    ['row-first', ['row-without-event'], undefined, 'a row and its event are a dual write'],
    ['second-transaction', ['row-without-event'], 'dual-write', 'a row but no event'],
    ['event-first', ['event-without-row'], 'publishes-first', 'an event but no row'],
    ['clears-early', ['lost-input', 'row-without-event'], undefined, "in the service's outbox, if it has one"],
  ])('as %s has %j because of %s', async ([style, names, mistake, words], { expect }) => {
    const result = await tested(style, 'kill-before-output')
    expect(result).toMatchObject({ names, text: expect.stringContaining(words) })
    // A kill may also catch other inputs, at requests that prove no cause.
    expect(result.mistakes.filter(Boolean)).toEqual(mistake ? [mistake] : [])
    expect(result.text).toContain(
      'Every instance had restarted, later inputs had had their results, and nothing had moved for 2.0 s',
    )
    expect(result.text).toContain('2s after a restart (to wait longer: --set quiet=10s)')
    expect(result.text).not.toMatch(/[1-9]\d* lost|(was|were) lost/)
    expect(result.page).toContain('title="client to app')
  })

  it('loses inputs if it answers before its event is stored', async ({ expect }) => {
    const { names, mistakes, text } = await tested('answers-first', 'refuse-outputs', { results: undefined })
    expect({ names, mistakes }).toEqual({ names: ['lost-input'], mistakes: [undefined] })
    expect(text).not.toMatch(/acknowledge an input|consum/i)
  })

  it('skips an event that commits late, although its slow request outlasts the deadline', async ({ expect }) => {
    const options = { rate: 10, stallTime: '1s', deadline: '300ms', results: undefined }
    const { names, text } = await tested('highest-id', 'slow-database', options)
    expect(names).toEqual(['lost-input'])
    expect(text).toMatch(/trail Input \d+: on app\d, requested; a request to .* was held; .*answered 201/)
  })

  it('is stuck if an error of the database ends its poller', async ({ expect }) => {
    const { names } = await tested('dead-poller', 'refuse-database', { rate: 10, recoveryTime: '8s' })
    expect(names).toContain('stuck-service')
  })

  it('skips such an event under cluster() too', async ({ expect }) => {
    const { text } = await underCluster('highest-id', 'slow-database')
    expect(text).toMatch(/still missing.*to a database was slow.*Look for input \d+ in the service's outbox/)
    expect(text).not.toMatch(/(was|were) lost/)
  })

  it('must have an event in each place of --to, or in none', async ({ expect }) => {
    const { names } = await tested('two-events', 'kill-before-output', { results: undefined, to: ['placed', 'audit'] })
    expect(names).toEqual(['partial-events'])
  })

  it('gets no fault if its events are missing without one', async ({ expect }) => {
    const { verdict, faults, text } = await tested('no-event', 'shutdown', { recoveryTime: '3s' })
    expect({ verdict, faults }).toEqual({ verdict: 'unknown', faults: [] })
    expect(text).toMatch(/without any fault, \d+ inputs had a result, but none in placed/i)
  })

  it('is unknown if it empties its database at each start', async ({ expect }) => {
    const { verdict, text } = await tested('drops-tables', 'refuse-outputs')
    expect(verdict).toBe('unknown')
    expect(text).toContain('does not empty its database when it starts')
  })

  it('is refused with its answer if the first requests fail', async ({ expect }) => {
    await expect(tested('outbox', 'shutdown', { from: 'POST /order', recoveryTime: '4s' })).rejects.toThrow(
      'the service answered POST /order with status 404: no such page',
    )
  })

  it('gets its trail under cluster(), where the test acknowledges each row', async ({ expect }) => {
    const { text } = await underCluster('row-first', 'kill-before-output')
    expect(text).toMatch(/Look for input.*Input \d+: on app\d, a request to .* an output was held/)
    expect(text).toContain('restarted its instances, sent further messages, and waited up to 1s more')
  })

  it('does not pass under cluster() if its outbox sends an event again only after a restart', async ({ expect }) => {
    const { text } = await underCluster('republishes', 'kill-before-commit')
    expect(text).toMatch(/came only after ordeal had restarted your application/)
  })
})

it.concurrent.for([
  ['skips-known', ['lost-input', 'row-without-event'], ['skips-unfinished']],
  ['publishes-again', [], []],
])(
  'a consumer with a row and an event that %s has %j',
  { timeout: 300_000 },
  async ([style, names, mistakes], { expect }) => {
    const verdict = names.length === 0 ? 'valid' : 'invalid'
    expect(await tested(style, 'kill-before-output', { isConsumer: true })).toMatchObject({ verdict, names, mistakes })
  },
)
