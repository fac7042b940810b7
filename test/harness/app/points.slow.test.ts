import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, it } from 'vitest'
import { toyDatabase, underApp, underCluster } from '../../support/toy-broker/entries.ts'

const folder = mkdtempSync(join(tmpdir(), 'ordeal-test-'))
afterAll(() => rmSync(folder, { recursive: true }))

async function tested(entry, style, steps, options = {}) {
  const out = mkdtempSync(join(folder, 'out-'))
  return entry(style, { steps, out, database: await toyDatabase(out), ...options })
}

describe.concurrent('a service with a database', { timeout: 120_000 }, () => {
  it.for([
    ['looks-up-first', 'early-commit', 2],
    ['commits-late', 'early-commit', 2],
    ['marks-first', 'skips-unfinished', 2],
  ])('that %s has the mistake %s, which point %i shows', async ([style, mistake, point], { expect }) => {
    const { verdict, app } = await tested(underApp, style, 'kill-before-output')
    const [{ causes, points }] = app.steps
    expect({ verdict, mistake: causes?.[0].mistake }).toEqual({ verdict: 'invalid', mistake })
    expect(points[point - 1].lost).not.toEqual([])
  })

  it.for([
    ['marks-first-unseen', 'invalid'],
    ['transaction-unseen', 'valid'],
  ])(
    'whose requests show no id is killed at each by its rank, and as %s is %s',
    async ([style, verdict], { expect }) => {
      const record = await tested(underApp, style, 'kill-before-output', { stallTime: '300ms' })
      const points = record.app.steps[0].points.map(
        ({ rank, outcome }) => `${rank.number}${rank.follows ? '+' : ''} ${outcome}`,
      )
      expect({ verdict: record.verdict, points }).toEqual({ verdict, points: ['1 reached', '2 reached', '2+ reached'] })
    },
  )

  it('that pauses between two requests without an id has all its points under cluster() too', async ({ expect }) => {
    const { appLosses } = await tested(underCluster, 'marks-first-unseen', 'kill-before-output')
    const { points } = appLosses.steps.find(({ name }) => name === 'kill-before-output')
    expect(points.map(({ outcome }) => outcome)).toEqual(['reached', 'reached', 'reached'])
  })

  it.for([
    ['--app', underApp],
    ['cluster()', underCluster],
  ])('does not pass under %s if only a later fault frees its stranded inputs', async ([, entry], { expect }) => {
    const options = { recoveryTime: '8s' }
    const { verdict, doubts } = await tested(entry, 'never-settles', 'refuse-outputs+kill-brokers', options)
    const { sentence } = doubts.find(({ code }) => code === 'stranded-work')
    expect(verdict).toBe('unknown')
    expect(sentence).toMatch(/^after the step refuse-outputs, \d+ inputs had no result .* only after ordeal/)
  })

  it.for([
    ['gives-up', 'ignored-error'],
    ['requeues', 'rejects'],
  ])('that %s while its outputs keep failing has the mistake %s', async ([style, mistake], { expect }) => {
    // On a busy machine, an input reaches the delivery limit only if few others take turns with it.
    const options = { rate: 10, settings: { quiet: '1s', outage: '6s', duplicates: 'allowed' } }
    const { app } = await tested(underApp, style, 'refuse-outputs', options)
    expect(app.steps[0].causes).toMatchObject([{ mistake }])
  })

  it('is valid if it uses a transaction, and exits only once for each instance while its outputs fail', async ({
    expect,
  }) => {
    const { verdict, app } = await tested(underApp, 'transaction', 'kill-before-output+refuse-outputs')
    expect({ verdict, exits: app.exits }).toEqual({ verdict: 'valid', exits: 2 })
    expect(app.steps[0].points.map(({ text, outcome }) => `${text} ${outcome}`)).toEqual([
      'has {id} reached',
      'put {id} reached',
      'commit reached',
    ])
  })

  it('is valid if it publishes a retry for each write that fails', async ({ expect }) => {
    const { verdict, app } = await tested(underApp, 'publishes-retries', 'refuse-outputs')
    expect({ verdict, steps: app.steps }).toMatchObject({ verdict: 'valid', steps: [{ outcome: 'reached' }] })
  })

  it.for([
    ['marks-first', 'kill-before-output', 'skips-unfinished', 'takes an input for done', 40],
    // The step must wait for the next output, even if that takes longer than a hold.
    ['gives-up', 'refuse-outputs', 'ignored-error', 'although storing its result has failed', 2],
  ])(
    "that %s gets its cause under during('service-steps:%s') too",
    async ([style, steps, mistake, words, rate], { expect }) => {
      const out = mkdtempSync(join(folder, 'out-'))
      const during = { faultTime: '2s' }
      const database = await toyDatabase(out)
      const { appLosses, error } = await underCluster(style, { steps, out, during, rate, database })
      const step = appLosses.steps.find(({ name }) => name === steps)
      expect(step.causes[0].mistake, JSON.stringify(step)).toBe(mistake)
      expect(error.replace(/\s+/g, ' ')).toContain(words)
      expect(readFileSync(join(out, 'latest', 'report.html'), 'utf8')).toContain(
        `input ${step.causes[0].inputs[0]}, which`,
      )
      if (steps === 'refuse-outputs') expect(step.recoveredNs - step.beganNs).toBeLessThan(15e9)
    },
  )
})
