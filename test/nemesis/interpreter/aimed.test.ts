import { describe, expect, it } from 'vitest'
import { plan } from '../../../harness/contracts/plan.ts'
import { planOfChains } from '../../../harness/core/plan/aimed.ts'
import { staged } from './stage.ts'

const MS = 1e6
const VOTE = { name: 'vote', cause: 'election', trigger: { on: 'log', pattern: 'vote' } }
const strike = (family, victim, more) => ({
  afterNs: 0,
  withinNs: 5000 * MS,
  family,
  victim,
  parameters: {},
  forNs: 4000 * MS,
  ...more,
})
const aimed = (strikes, options) =>
  staged({ ...plan([{ wait: '1s' }]), ...planOfChains([{ atNs: 0, strikes }], () => VOTE) }, options)

describe('a strike at a moment', () => {
  it.each([
    [400, 0, 'valid', { vote: 1 }],
    [400, 2000, 'valid', { vote: 1 }],
    [600, 0, 'unknown', {}],
  ])('whose line is read %i ms late, with a drawn delay of %i ms, is %s', async (agoMs, afterMs, verdict, moments) => {
    const events = { 1000: { node: 'n2', text: 'vote', agoNs: agoMs * MS } }
    const run = await aimed([strike('kill', 'it', { moment: 'vote', afterNs: afterMs * MS })], { events })
    expect(run.done[0]).toMatch(/kill n2/)
    expect([run.verdict, run.stats.moments]).toEqual([verdict, moments])
  })

  it('is no hit if it must wait for seconds until another fault has been measured', async () => {
    const strikes = [strike('pause', 'all'), strike('kill', 'it', { moment: 'vote' })]
    const run = await aimed(strikes, { events: { 100: { node: 'n2', text: 'vote' } }, takesMs: { measure: 1000 } })
    expect(run.done.join()).toMatch(/kill n2/)
    expect([run.verdict, run.stats.moments]).toEqual(['unknown', {}])
  })
})
