/** In these runs a store acknowledges one write in the main phase, and shows it only much later or never. */
import { describe, expect, it } from 'vitest'
import { Data } from '../../../support/sick-store/data.ts'
import { MODELS } from '../../../support/sick-store/models.ts'
import { inSimulator } from '../../../support/sick-store/runs.ts'

function holdingBack(workload, untilMs) {
  let [held, isReleased] = [undefined, false]
  function dataFor(call) {
    if (held === undefined && call.isWrite && call.f !== 'remove') {
      held = call
      return new Data(call.data)
    }
    if (held === undefined || isReleased || call.nowMs < untilMs) return false
    isReleased = true
    MODELS[workload][held.f]({ ...held, data: call.data })
    return false
  }
  return { fromMs: 1_000, dataFor }
}

describe.each([
  ['a queue', 'at-least-once-queue', [], 'lost'],
  ['a store with weak reads', 'plain-set', ['check=durability'], 'lost-write'],
  ['a database at a weak level', 'long-fork', ['check=read-committed'], 'lost-write'],
])('%s', (_, workload, settings, loss) => {
  const run = (untilMs, ...set) => inSimulator(workload, holdingBack(workload, untilMs), { set: [...settings, ...set] })
  const secondsOf = ({ history }) => history.columns.time.at(-1) / 1e9

  it('is valid if the write shows after 30 s, and the run then ends', () => {
    const outcome = run(30_000)
    expect(outcome).toMatchObject({ verdict: 'valid', hasFired: true })
    expect(secondsOf(outcome)).toBeLessThan(50)
  })

  it('is unknown if it never shows, and the reason says how long ordeal waited', () => {
    const sentence = expect.stringMatching(/ordeal kept reading for 1(19|2\d) s, and nobody has stated/)
    expect(run(Infinity)).toMatchObject({ verdict: 'unknown', doubts: [{ code: 'delivery-pending', sentence }] })
  })

  it('is invalid if it has not shown within the stated bound', () => {
    const outcome = run(30_000, 'quiet=10s')
    expect(outcome).toMatchObject({ verdict: 'invalid', anomalies: [loss] })
    expect(JSON.stringify(outcome.record.results)).not.toContain('is empty')
  })

  it('is valid if it shows within the stated bound', () => {
    expect(run(30_000, 'quiet=40s').verdict).toBe('valid')
  })
})

it('a commit that shows only after the recovery time is not lost', () => {
  const options = { set: ['check=read-committed'], recoveryTime: '60s' }
  expect(inSimulator('long-fork', holdingBack('long-fork', 100_000), options).verdict).toBe('valid')
})
