import { once } from 'node:events'
import { appendFile, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { run } from '../../../harness/index.ts'
import { processIdsIn } from '../../support/process-ids.ts'
import { toyBroker, toyService } from '../../support/toy-broker/system.ts'

const out = mkdtempSync(join(tmpdir(), 'ordeal-test-'))
afterAll(() => rmSync(out, { recursive: true }))

async function tested(style, options = {}) {
  const usual = { system: toyBroker, nodes: 1, from: 'orders', to: 'invoices', rate: 40, stallTime: '200ms', out }
  const settings = { quiet: '1s', ...options.settings }
  return (await run({ ...usual, app: toyService(style), ...options, settings })).record
}

const anomaliesOf = ({ results }) => [...new Set(results.flatMap(({ anomalies }) => anomalies.map(({ name }) => name)))]
const isAlive = (pid) => existsSync(`/proc/${pid}`) && !/\) Z /.test(readFileSync(`/proc/${pid}/stat`, 'utf8'))

describe.concurrent('the test of a service', { timeout: 120_000 }, () => {
  it('passes a correct service that exits at every error, and counts its duplicates', async () => {
    const { verdict, reasons, app } = await tested('exits')
    expect({ verdict, reasons }).toEqual({ verdict: 'valid', reasons: [] })
    expect(app.steps.map(({ outcome }) => outcome)).toEqual([
      ...Array(4).fill('reached'),
      'not-checked',
      'reached',
      'not-checked',
      'not-checked',
    ])
    expect(app.steps[2].twice).not.toEqual([])
    expect(app.exits).toBe(4)
  })

  it('blames an early acknowledgement on the steps that hold outputs', async () => {
    const record = await tested('early-ack', {
      nemesis: 'service-steps:disconnect+kill-before-output+kill-before-commit',
    })
    expect(anomaliesOf(record)).toEqual(['lost-input'])
    expect(record.app.steps.map(({ mistake }) => mistake)).toEqual(['early-commit', 'early-commit', undefined])
  })

  it('fails on duplicates if they are forbidden', async () => {
    const record = await tested('right', {
      nemesis: 'service-steps:kill-before-commit',
      settings: { duplicates: 'forbidden' },
    })
    expect(anomaliesOf(record)).toEqual(['duplicate-effect'])
    expect(record.app.steps).toMatchObject([{ mistake: 'not-idempotent', lost: [] }])
  })

  it('calls a service stuck if fresh instances work, and tries the further steps', async () => {
    const nemesis = 'service-steps:disconnect+kill-before-commit'
    const record = await tested('no-resubscribe', { nemesis, recoveryTime: '8s' })
    expect(anomaliesOf(record)).toEqual(['stuck-service'])
    expect(record.app.steps).toMatchObject([{ mistake: 'stuck' }, { outcome: 'reached' }])
  })

  it('injects no fault if results are missing without one', async () => {
    const { doubts, faults, verdict } = await tested('filter')
    expect({ verdict, faults }).toEqual({ verdict: 'unknown', faults: [] })
    expect(doubts[0]).toMatchObject({
      code: 'no-results',
      sentence: expect.stringMatching(/[89] of 4\d inputs had no result/),
    })
  })

  it('warns of dead letters, and does not call them lost', async () => {
    const { verdict, warnings } = await tested('dead-letter', { nemesis: 'service-steps:disconnect' })
    expect({ verdict, warnings }).toEqual({
      verdict: 'valid',
      warnings: [expect.stringContaining('the queue orders.dead')],
    })
  })

  it('names the queue in which inputs wait', async () => {
    const { verdict, reasons } = await tested('park', { nemesis: 'service-steps:disconnect' })
    expect({ verdict, reasons }).toEqual({
      verdict: 'unknown',
      reasons: [expect.stringContaining('the queue orders.parked')],
    })
  })

  it("lets a user's plan hit one instance", async () => {
    const nemesis = '[{hold-outputs: app2}, {kill: app2}, {heal: all}, {await-ready: app}]'
    const record = await tested('early-ack', { nemesis, stallTime: undefined })
    expect(anomaliesOf(record)).toEqual(['lost-input'])
    expect(record.faults.map(({ type, nodes }) => `${type} ${nodes}`)).toEqual(['hold-outputs app2', 'kill app2'])
  })

  it('passes the bodies through the commands that encode and decode them', async () => {
    const codec = { encode: 'tr 0-9 1-90', decode: 'tr 1-90 0-9' }
    expect(await tested('right', { nemesis: 'service-steps:disconnect', ...codec })).toMatchObject({ verdict: 'valid' })
  })

  it.runIf(process.platform === 'linux')(
    'does not pass a service that bypasses the relay, but one that writes to a file',
    async () => {
      const database = createServer((socket) => socket.on('error', () => {}))
      await once(database.listen(0, '127.0.0.1').unref(), 'listening')
      const rows = `'${join(out, 'rows')}'`
      const options = { to: undefined, results: `cat ${rows}`, nemesis: 'service-steps:kill-before-output' }
      const { port } = database.address()
      const besideCache = `${port} {relay-port:127.0.0.1:${port}}`
      const records = await Promise.all(
        [port, '', besideCache].map((ports) => tested(`file ${rows} ${ports}`, { ...options, recoveryTime: '8s' })),
      )
      expect(records[2].app.steps[0].why).toContain('no relayed request had the id of an input')
      expect(records[1].app.steps[0].why).toBeUndefined()
      expect(records.map(({ verdict, app }) => `${verdict}, ${app.steps[0].outcome}`)).toEqual([
        'unknown, not-reached',
        'valid, nothing-to-hold',
        'unknown, not-reached',
      ])
    },
  )

  it('finds a service that acknowledges an input although the write to its database has failed', async () => {
    const rows = join(out, 'inserted')
    const database = createServer((socket) =>
      socket.on('error', () => {}).on('data', (row) => appendFile(rows, row, () => socket.end())),
    )
    await once(database.listen(0, '127.0.0.1').unref(), 'listening')
    const options = { to: undefined, results: `cat '${rows}'`, nemesis: 'service-steps:disconnect+kill-before-output' }
    const { app } = await tested(`ignores-errors - {relay-port:127.0.0.1:${database.address().port}}`, options)
    expect(app.steps.map(({ mistake }) => mistake)).toEqual(['ignored-error', undefined])
  })

  it('does not blame a correct service if --results prints only the newest rows', async () => {
    const rows = `'${join(out, 'newest')}'`
    const options = { to: undefined, results: `touch ${rows}; tail -50 ${rows}`, nemesis: 'service-steps:shutdown' }
    const { verdict, doubts } = await tested(`file ${rows}`, options)
    expect({ verdict, doubts }).toMatchObject({
      verdict: 'unknown',
      doubts: expect.arrayContaining([expect.objectContaining({ sentence: expect.stringContaining('then vanished') })]),
    })
  })

  it("keeps a secret of the service's command out of all files", async () => {
    const folder = join(out, 'secret')
    const app = `export STRIPE_KEY=sk_quince7; echo "using $STRIPE_KEY"; ${toyService('right')}`
    await tested('', { app, nemesis: 'service-steps:disconnect', out: folder })
    const files = readdirSync(folder, { recursive: true, withFileTypes: true }).filter((each) => each.isFile())
    const texts = files.map(({ parentPath, name }) => readFileSync(join(parentPath, name), 'latin1')).join()
    expect(texts).toContain('using {secret:STRIPE_KEY}')
    expect(texts.includes('sk_quince7')).toBe(false)
  })

  it('refuses a service that never connects', async () => {
    const refused = tested('', { app: 'echo calling elsewhere; sleep 100 # {brokers}', recoveryTime: '2s' })
    await expect(refused).rejects.toThrow(/did not connect through ordeal's addresses\n {2}calling elsewhere/)
  })

  it.runIf(process.platform === 'linux')(
    'refuses a command that keeps exiting, and ends the daemons that it left',
    async ({ expect }) => {
      const pids = join(out, 'daemons')
      const app = `setsid sleep 100 & echo $! >> '${pids}'; sleep 0.2; echo no license; exit 3 # {brokers}`
      await expect(tested('', { app })).rejects.toThrow(/exited 3 times before the first fault\n {2}no license/)
      expect(processIdsIn(pids).length).toBeGreaterThan(2)
      await expect.poll(() => processIdsIn(pids).filter(isAlive)).toEqual([])
    },
  )
})
