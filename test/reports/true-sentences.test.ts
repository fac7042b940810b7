/** Each test here is a sentence that a report once got wrong. test/reports/truth/ checks whole reports against their runs. */
import { describe, expect, it } from 'vitest'
import { headlineOf } from '../../harness/core/results/anomaly-kinds.ts'
import { diagnosisOf } from '../../reports/diagnosis/diagnosis.ts'
import { leaderLanes } from '../../reports/html/charts/leader-spans.ts'
import { htmlReport } from '../../reports/html/page.ts'
import { scriptReport } from '../../reports/html/script/page.ts'
import { indexRow } from '../../reports/index-row.ts'
import { textReport } from '../../reports/text/run.ts'
import { clipped } from '../../reports/visible.ts'
import { ordealHere, temporaryFolder } from '../support/ordeal-command.ts'
import { invalidRun, validRun } from '../support/sample-run.ts'
import { heldScript } from '../support/sample-script.ts'
import { cycleRun, transactionRun } from '../support/sample-transactions.ts'
import { watchScenario } from '../support/sample-watches.ts'
import { play } from '../support/simulate.ts'

const firstScreen = ({ record, history }) => htmlReport(record, history).split('</section>')[0].split('<main')[1]
const passed = (checker) => ({ checker, verdict: 'valid', anomalies: [], stats: {} })

describe('a write that the logs have lost, and that the answers alone would call a stale read', () => {
  const RUN = 'run --set bug=ack-on-leader-write --nemesis partition:leader --pace fixed --time 6s --rate 50 --seed 7'

  it('is a lost write in the headline, the name, the figures and the exit code, also when it is checked again', async () => {
    const out = temporaryFolder()
    const run = await ordealHere([...RUN.split(' '), '--out', out, '--expect', 'invalid:lost-write', '--json'])
    const again = await ordealHere(['check', `${out}/latest`, '--json'])
    for (const { stdout, exitCode } of [run, again]) {
      const { results } = JSON.parse(stdout)
      expect(exitCode).toBe(0)
      for (const { anomalies } of results.slice(0, 2))
        expect(anomalies[0]).toMatchObject({ key: 'k8', name: 'lost-write', formerName: 'stale-read' })
      expect(results[1].stats.lost).toBe(1)
    }
  })

  it.each([
    ['lost-write', 0],
    ['stale-read', 1],
  ])('lets a campaign with --expect invalid:%s exit with %i', async (name, wanted) => {
    const campaign = `explore --standard --bug log-before-fsync --first-seed 2 --seeds 1 --workers 1 --expect invalid:${name}`
    const { exitCode, stdout } = await ordealHere([...campaign.split(' '), '--out', temporaryFolder()])
    expect(stdout).toMatch(/^ {2}anomaly +lost-write$/m)
    expect(exitCode).toBe(wanted)
  })
})

it.each(['acknowledged-entry-lost', 'committed-entry-lost', 'leader-lacks-committed-entry', 'commit-went-back'])(
  'the headline of %s claims neither a lost write nor an overwritten entry',
  (name) => {
    expect(headlineOf(name)).not.toMatch(/write was lost|overwritten/)
  },
)

describe('the count of guarantees', () => {
  it('leaves out stats, which only says that the test was not empty', () => {
    const { record, history } = invalidRun()
    const broken = record.results.filter(({ verdict }) => verdict === 'invalid')
    const run = { record: { ...record, results: [...broken, passed('stats')] }, history }
    expect(firstScreen(run)).not.toMatch(/\d guarantees? held/)
    expect(textReport(run.record, history, { colour: false })).not.toContain('held')
  })

  it('says of no guarantee that it held if the verdict is unknown', () => {
    const { record, history } = validRun()
    const results = [passed('linearizability'), { ...passed('stats'), verdict: 'unknown', reason: 'no fault' }]
    const [, page] = htmlReport({ ...record, verdict: 'unknown', results }, history).split('<div class="view"')
    expect(page).toContain('1 check found no violation')
    expect(page).not.toMatch(/held/i)
  })
})

it('the list of runs does not call an invalid attempt held', () => {
  const results = [{ anomalies: [{ name: 'stale-read' }] }]
  const { found } = indexRow(['a', 'b'], { ...heldScript().record, verdict: 'invalid', results })
  expect(found).toBe('invalid: A client read an old value')
})

it('the headline of an isolation anomaly names the level that was checked', () => {
  const { record, history } = transactionRun('bank', { bug: 'fractured-read', isolation: 'serializable' })
  expect(diagnosisOf(record, history)?.headline).toMatch(/^Serializability.* is broken: fractured read/)
})

it('a long fork is put down to the nodes only if each reader saw the write of its own node', () => {
  const { record, history } = transactionRun('long-fork', { bug: 'long-fork' })
  const { why, lead } = diagnosisOf(record, history)
  const isLocal = ({ from, to }) => history.op(from).node === history.op(to).node
  expect(lead.anomaly.isolation.cycle.map((edge) => `${edge.kind} ${isLocal(edge)}`).sort()).toEqual([
    'rw false',
    'rw false',
    'wr true',
    'wr true',
  ])
  expect(why).toContain('Each reader saw a write from its own node')
  const alone = cycleRun(4)
  expect(diagnosisOf(alone.record, alone.history).why).not.toContain('own node')
})

it('a level that the settings give up is not offered as the cause of breaking the level that they promise', () => {
  const { record, history } = transactionRun('append', { bug: 'lost-update', isolation: 'snapshot-isolation' })
  expect(diagnosisOf(record, history).why).not.toContain('does not promise')
})

it('the table of a watch says how many more events it missed', () => {
  const page = firstScreen(play(watchScenario('watch-ignores-compaction', { timeMs: 12_000 })))
  const [, more] = /, nor at least (\d+) more events? before that/.exec(page) ?? []
  expect(page).toMatch(new RegExp(`at least ${more} more events?</td>`))
})

it('the chart of leaders covers the whole run, even if the recording of the violation stopped earlier', () => {
  const led = (toNs) => [{ node: 'n1', spans: [{ role: 'leader', fromNs: 0, toNs }] }]
  expect(leaderLanes({ inside: { nodes: led(3) }, nodeRoles: led(12) }, [], 12)).toEqual([
    { node: 'n1', spans: [expect.objectContaining({ fromNs: 0, toNs: 12 })] },
  ])
})

it('the legend of the logs names no term, which could contradict that of the entry in question', () => {
  const { record, history } = heldScript()
  const [legend] = /<p class="soft small log-key">.*?<\/p>/.exec(scriptReport(record, history))
  expect(legend).toContain('the entry in question')
  expect(legend).not.toMatch(/\d/)
})

describe('a text that is too long', () => {
  it.each([
    ['partition minority 3 in force', 15, 'partition…'],
    ['healed at 12.268 s', 14, 'healed at…'],
    ['one two three', 8, 'one two…'],
    [`key ${'x'.repeat(99)}`, 50, `key ${'x'.repeat(45)}…`],
  ])('%j is cut after a word, unless that word is a long value', (text, length, expected) => {
    expect(clipped(text, length)).toBe(expected)
  })
})
