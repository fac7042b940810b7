import { describe, expect, it } from 'vitest'
import { because } from '../../../harness/core/doubts/doubt.ts'
import { undecided } from '../../../harness/core/verdict.ts'
import { run } from '../../../harness/run-from-code.ts'
import { comparedWith, formOf } from '../../../reports/form-attempts.ts'
import { ordeal, temporaryFolder } from '../../support/ordeal-command.ts'

describe('`known` outside a suite', () => {
  const BROKEN = {
    system: 'raft-kv',
    settings: { reads: 'serializable' },
    nemesis: 'partition',
    time: '5s',
    rate: 200,
  }

  it('passes a run only if it lists every anomaly', async () => {
    const recordWith = async (names) => {
      const known = Object.fromEntries(names.map((name) => [name, 'a link']))
      return (await run({ ...BROKEN, seed: 1, known, out: temporaryFolder() })).record
    }
    const first = await recordWith(['degraded'])
    expect([first.verdict, first.expectationMet]).toEqual(['invalid', undefined])
    const names = first.results.flatMap(({ anomalies }) => anomalies.map(({ name }) => name))
    expect(await recordWith(names)).toMatchObject({ verdict: 'invalid', expectationMet: true })
  })

  it('passes attempts only if it lists the findings of each', () => {
    const crashed = (name) => {
      const results = [undecided('servers', { ...because('crash', 'n1 logged a crash'), name })]
      return [{ record: { verdict: 'unknown', results, facts: [], timings: {} } }]
    }
    const passes = (...names) =>
      comparedWith({ verdict: 'valid' }, [formOf({ known: { 'crash-a-123abc': 'a link' } }, names.map(crashed))]).isMet
    expect([passes('crash-a-123abc'), passes('crash-a-123abc', 'crash-b-123abc')]).toEqual([true, false])
  })

  it.each([
    [['run', '--known=degraded'], 'a name and a reason'],
    [['run', '--known=degraded=why', '--expect=invalid'], 'cannot be combined with expect'],
    [['guarantees', '--system=raft-kv', '--known=stale-read=why'], "finding 'stale-read'"],
  ])('refuses %j', async (args, why) => {
    const { exitCode, stderr } = await ordeal(args, { cwd: temporaryFolder() })
    expect([exitCode, stderr]).toEqual([2, expect.stringContaining(why)])
  })
})
