import { describe, expect, it } from 'vitest'
import { historyFrom } from '../../harness/vitest/given-ops.ts'
import { backlogOf } from '../../reports/backlog.ts'
import { crashPointCause } from '../../reports/crash-points.ts'
import { isWorthShrinking } from '../../reports/diagnosis/next-step.ts'
import { lostEventCause } from '../../reports/eventbridge.ts'
import { backlogFigure } from '../../reports/html/effects.ts'
import { htmlReport } from '../../reports/html/page.ts'
import { partitionPictures } from '../../reports/html/partition-picture.ts'
import { servicesPicture } from '../../reports/html/services-picture.ts'
import { hasFaults } from '../../reports/plan-steps.ts'
import { textReport } from '../../reports/text/run.ts'
import { invalidRun, recordOf } from '../support/sample-run.ts'

/** `+1` is an accepted input and `?1` one of unknown outcome. `[1,2]` is a read, and `/2` names its consumer. Each takes a second. */
function written(steps) {
  return historyFrom(
    steps.split(' ').flatMap((step, process) => {
      const [text, consumer] = step.split('/')
      const isRead = text.startsWith('[')
      const op = { process, f: isRead ? 'read' : 'add', value: Number(isRead ? consumer : text.slice(1)) || null }
      const end = { type: text.startsWith('?') ? 'info' : 'ok', ...(isRead && { value: JSON.parse(text) }) }
      return [
        { ...op, type: 'invoke', time: process * 1e9 },
        { ...op, ...end, time: process * 1e9 + 1 },
      ]
    }),
  )
}

const SHOP = ['orders', 'billing', 'db', 'broker']
const LINKS = ['orders', 'billing'].flatMap((caller) => ['db', 'broker'].map((callee) => ({ caller, callee, port: 1 })))
const NONE = { lost: [], twice: [] }

function shopRun(anomaly, { killed, outside = [], names = SHOP, links = LINKS, faults = [] } = {}) {
  const history = written('+1 +2 [2]')
  const base = recordOf({ history })
  const point = { number: 1, caller: 'orders', callee: 'broker', stalled: { from: 'orders', to: 'broker' }, killed }
  const points = [{ ...point, outcome: 'reached', stalledNs: 0, killedNs: 1e9, ...NONE, lost: [1] }]
  const stats = { accepted: 2, refused: 0, uncertain: 0, lost: 1, outstanding: 0, handledTwice: 0 }
  const anomalies = anomaly === undefined ? [] : [{ name: anomaly, sentence: 'input 1 came to harm', ops: [0, 1] }]
  const verdict = anomaly === undefined ? 'valid' : 'invalid'
  const roles = names.map((role, i) => ({ role, ...(i > 0 && { clients: false }) }))
  const record = {
    ...base,
    verdict,
    links,
    faults,
    scenario: { ...base.scenario, nodes: names.length, roles },
    results: [{ checker: 'eventually', verdict, anomalies, stats }],
    ...(killed && { crashPoints: { points, shared: { ...NONE, points: [] }, outside: { ...NONE, lost: outside } } }),
  }
  return { record, history }
}

describe('the backlog', () => {
  it.each([
    ['rises with accepted inputs and falls with reads', '+1 +2 [1] [1,2]', 1, '1/0 2/0 1/0 0/0'],
    ['keeps an input that no read shows', '+1 +2 [2]', 1, '1/0 2/0 1/0'],
    ['leaves out an input of unknown outcome', '?1 +2 [1]', 1, '1/0'],
    ['leaves out an input that was shown before it was acknowledged', '[1] +1 +2', 1, '1/0'],
    ['keeps an input until every consumer has shown it', '+1 [1] [1]/1 +2 [1]/2', 2, '1/0 2/0 1/0'],
    ['counts a repeated input once', '+1 [1,1] [1,1,1]', 1, '1/0 0/1'],
  ])('%s', (_, steps, consumers, expected) => {
    const figures = backlogOf(written(steps), consumers).map(({ waiting, twice }) => `${waiting}/${twice}`)
    expect(figures.join(' ')).toBe(expected)
  })

  it('has a short plot for a long history, which keeps the peak', () => {
    const history = written(Array.from({ length: 20_000 }, (_, i) => `+${i + 1}`).join(' '))
    const { text } = backlogFigure(shopRun().record, history, [], () => 0)
    expect(text).toMatch(/at most 20\D000 at/)
    expect(text.length).toBeLessThan(20_000)
  })
})

describe('the explanation of a lost or duplicated input', () => {
  it.each(['lost-input', 'duplicate-effect'])(
    'names the point of a %s, and guesses at no mistake in the code',
    (anomaly) => {
      const { record, history } = shopRun(anomaly, { killed: 'orders' })
      const text = textReport(record, history, { colour: false })
      expect(text).toMatch(/why +.*orders/)
      expect(text).not.toMatch(/guess|Dual write|idempotence/)
    },
  )
})

describe('a loss at a crash point beside the stand-in for EventBridge', () => {
  const run = (counts, more = {}) => ({
    ...shopRun('lost-input', { killed: 'orders' }).record,
    eventBridge: { counts: { accepted: 2, delivered: 1, ...counts }, ...more },
  })

  it('comes with a caveat only if the stand-in acted', () => {
    const said = (record) => crashPointCause(record, []).sentences.join(' ')
    expect(said(run({ dropped: 1 }))).toMatch(/stand-in.*may not be the cause/)
    expect(said(run({}))).not.toContain('stand-in')
  })

  it.each([
    ['failed-entry', /failed in an answer with status 200/],
    ['dropped', /and dropped the event/],
    ['dead-lettered', /into the dead-letter queue/],
  ])('is put down to the fate %s of its event', (fate, expected) => {
    expect(lostEventCause(run({ [fate]: 1 }, { fateOfFirstLost: fate }), 'lost-input').why).toMatch(expected)
  })
})

describe('a run with crash points', () => {
  it('speaks of no kill if it ended during the stall that did the damage', () => {
    const { record, history } = shopRun('lost-input', { killed: 'orders' })
    delete record.crashPoints.points[0].killedNs
    const text = textReport(record, history, { colour: false }).replaceAll(/\s+/g, ' ')
    expect(text).toContain('`orders` could not reach `broker`, and no service was killed')
    expect(servicesPicture(record).text).not.toMatch(/killed|class="strong"/)
  })

  it('keeps its sentences whole beside long paths', () => {
    const { record, history } = shopRun('lost-input', { killed: 'billing' })
    const text = textReport(record, history, { colour: false, reportPath: `${'long/'.repeat(45)}report.html` })
    expect(text).not.toContain('…')
  })

  it('offers no plan file and no shrinking, since a plan cannot repeat its stalls', () => {
    const { record: run } = shopRun('lost-input', { killed: 'orders' })
    const record = { ...run, replay: 'ordeal run ', faults: Array(2).fill({ phases: { applied: 1 } }) }
    expect([hasFaults(record), isWorthShrinking(record)]).toEqual([false, false])
  })
})

describe('the picture of the services', () => {
  it('marks the stalled link and the killed service, and no others', () => {
    const { text } = servicesPicture(shopRun('lost-input', { killed: 'orders' }).record)
    const marked = [...text.matchAll(/<title>([^<]*)<\/title><\w+ class="(?:link cut|strong)"/g)]
    expect(marked.map(([, title]) => title)).toEqual(['orders calls broker at port 1', 'orders'])
    expect(text.match(/<path/g)).toHaveLength(LINKS.length)
  })

  it('becomes a sentence if the services are too many', () => {
    const names = [...'abcdefgh']
    const links = names.slice(1).map((callee) => ({ caller: 'a', callee, port: 1 }))
    expect(servicesPicture(shopRun(undefined, { names, links }).record).text).toMatch(/^<p.*a calls b, .*a calls h\./)
  })

  it('follows the backlog, which is on the first screen of a valid run', () => {
    const { record, history } = shopRun()
    const [banner, details] = htmlReport(record, history).split('class="card banner')[1].split('</section>')
    expect(details).toContain('orders calls db')
    expect(banner).toContain('Backlog over time: at most 2 at 1.0 s, and 1 at the end.')
  })
})

describe('a partition that explains a violation', () => {
  it('is drawn with the direction that it drops', () => {
    const { record } = invalidRun()
    const parameters = { from: ['n1'], to: ['n2'], oneWay: false }
    const cut = { summary: { type: 'cut', nodes: ['n1', 'n2'], parameters }, state: 'in force', label: 'cut' }
    const pictures = (faults) => partitionPictures(faults, record).text
    expect(pictures([cut])).toContain('class="partitions"')
    // Only the direction that is dropped is red, and it starts at n1, which is at the top.
    parameters.oneWay = true
    expect(pictures([cut]).match(/class="link cut" d="M[\d.]+ \d+/g)).toEqual([expect.stringMatching(/ 1\d$/)])
  })
})
