import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { linearizability } from '../../../checkers/linearizability/linearizability.ts'
import { because } from '../../../harness/core/doubts/doubt.ts'
import { undecided } from '../../../harness/core/verdict.ts'
import { run } from '../../../harness/run-from-code.ts'
import { expandSuite } from '../../../harness/suite/cells.ts'
import { judgedRun } from '../../../harness/suite/judged-run.ts'
import { comparedWith, formOf } from '../../../reports/form-attempts.ts'
import { ordeal, ordealHere, temporaryFolder } from '../../support/ordeal-command.ts'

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

  it('also decides the exit code of `ordeal check`, which searches for what a known anomaly hides', async () => {
    const known = { 'stale-read': 'a link', nonlinearizable: 'a link' }
    const { directory } = await run({ ...BROKEN, seed: 1, known, out: temporaryFolder() })
    expect((await ordealHere(['check', directory])).exitCode).toBe(0)
    const anomalies = [{ name: 'garbage-read', sentence: 'a read returned 7, which nobody wrote', ops: [] }]
    const search = vi.spyOn(linearizability, 'findHidden').mockReturnValue({ anomalies })
    onTestFinished(() => search.mockRestore())
    expect((await ordealHere(['check', directory])).exitCode).toBe(1)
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
    [['run', '--known=lost-write=why', '--expect=invalid:stale-read'], 'only findings beside expect'],
    [['guarantees', '--system=raft-kv', '--known=stale-read=why'], "finding 'stale-read'"],
  ])('refuses %j', async (args, why) => {
    const { exitCode, stderr } = await ordeal(args, { cwd: temporaryFolder() })
    expect([exitCode, stderr]).toEqual([2, expect.stringContaining(why)])
  })
})

describe('beside an expected anomaly', () => {
  const expected = { verdict: 'invalid', anomaly: 'stale-read' }
  const CRASH = { ...because('crash', 'n1 logged a crash'), name: 'crash-a-123abc' }
  const EXIT = because('unexpected-exit', 'n1 exited')
  const STALE = { checker: 'linearizability', verdict: 'invalid', anomalies: [{ name: 'stale-read' }] }
  const recordOf = (verdict, ...doubts) => ({
    verdict,
    results: [...(verdict === 'invalid' ? [STALE] : []), ...doubts.map((each) => undecided('servers', each))],
    facts: [],
    timings: {},
  })
  const judged = (record, known) =>
    judgedRun({ verdict: record.verdict, records: [record], figures: {} }, { expected, known }, () => ({ witness: '' }))
  const compared = (known, ...records) =>
    comparedWith(expected, [
      formOf(
        { known },
        records.map((record) => [{ record }]),
      ),
    ])

  it.each([
    [CRASH, 'crash-a-123abc'],
    [EXIT, 'unexpected-exit'],
  ])('%j fails a cell and an attempt, unless it is known', (doubt, name) => {
    const [record, known] = [recordOf('invalid', doubt), { [name]: 'a link' }]
    expect(judged(record)).toMatchObject({ status: 'failed', failure: { cause: expect.stringContaining(name) } })
    expect(judged(record, known).status).toBe('passed')
    for (const later of [record, recordOf('unknown', doubt)]) {
      const records = [recordOf('invalid'), later]
      expect(compared(undefined, ...records)).toEqual({ isMet: false, sentence: expect.stringContaining(name) })
      expect(compared(known, ...records).isMet).toBe(true)
    }
  })

  it('an attempt that proved nothing is no second defect', () => {
    const missed = recordOf('unknown', because('fault-missing', 'no fault came'))
    expect(compared(undefined, recordOf('invalid'), missed).isMet).toBe(true)
  })

  it('a known crash does not stand in for the anomaly', () => {
    expect(judged(recordOf('unknown', CRASH), { crash: 'a link' }).status).toBe('unknown')
  })

  it('a run takes known findings, and still needs the anomaly', async () => {
    const options = { system: 'raft-kv', nemesis: 'none', time: '1s', seed: 1, out: temporaryFolder() }
    const { record } = await run({ ...options, expect: 'invalid:stale-read', known: { crash: 'a link' } })
    expect([record.verdict, record.expectationMet]).toEqual(['valid', false])
  })

  it('`guarantees` searches for what the anomaly hides', async () => {
    const form = 'committed-write-survives:first-read --system raft-kv --seed 1 --set reads=serializable'
    const attempt = () =>
      ordealHere([...`guarantees ${form} --expect invalid:stale-read --out`.split(' '), temporaryFolder()])
    expect((await attempt()).exitCode).toBe(0)
    const anomalies = [{ name: 'garbage-read', sentence: 'a read returned 7, which nobody wrote', ops: [] }]
    const search = vi.spyOn(linearizability, 'findHidden').mockReturnValue({ anomalies })
    onTestFinished(() => search.mockRestore())
    expect(await attempt()).toMatchObject({ exitCode: 1, stderr: expect.stringContaining('garbage-read') })
  })

  it("a cell inherits only the findings among its suite's known", () => {
    const include = [{ expect: 'invalid:stale-read' }, { expect: 'invalid' }, {}]
    const known = { crash: 'a link', 'lost-write': 'a link' }
    const { cells } = expandSuite({ known, include })
    expect(cells.map(({ options }) => options.known)).toEqual([{ crash: 'a link' }, undefined, known])
  })
})
