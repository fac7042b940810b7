import { describe, expect, it } from 'vitest'
import { crashPointsPlan, itemOfPoint, stallNsOf } from '../../../harness/core/crash-points.ts'
import { withDamage } from '../../../harness/core/results/crash-points.ts'
import { checkCrashPoints } from '../../../harness/scenario/check-crash-points.ts'
import { loadRunPreparer } from '../../../harness/scenario/prepare-run.ts'
import { cut } from '../../../nemesis/families/cut.ts'
import { htmlReport } from '../../../reports/html/page.ts'
import { textReport } from '../../../reports/text/run.ts'
import { searched } from '../../support/model-shop.ts'
import { ordeal } from '../../support/ordeal-command.ts'

const itemsOf = ({ record }) =>
  record.crashPoints.points.map((point) => itemOfPoint(point).slice('crash-points:'.length))
const textOf = ({ record, history }) => textReport(record, history, { colour: false })
const flat = (run) => textOf(run).replaceAll(/\s+/g, ' ')

describe('crash points', () => {
  it('kill each caller behind each direction of its links, and leave a correct shop valid', async () => {
    const run = await searched('crash-points')
    const ends = ['orders:to:db', 'orders:from:db', 'orders:to:broker', 'orders:from:broker']
    expect(itemsOf(run)).toEqual([...ends, ...ends.map((item) => item.replace('orders', 'billing'))])
    expect(run.done.slice(4, 8)).toEqual([
      'drop db>orders except handshakes',
      'kill orders with reset',
      'restore db>orders',
      'start orders',
    ])
    expect(run.doing).toContain('crash point 3 of 8')
    expect(run.record.verdict).toBe('valid')
    expect(flat(run)).toContain('8 of 8 crash points reached')
  })

  it.each([
    ['crash-points:broker', undefined, 'broker:from:orders broker:to:orders broker:from:billing broker:to:billing'],
    ['crash-points:all', ['orders db'], 'orders:to:db orders:from:db db:from:orders db:to:orders'],
    ['crash-points:billing:from:db', undefined, 'billing:from:db'],
    [
      'crash-points',
      ['orders billing', 'billing orders'],
      'orders:to:billing orders:from:billing billing:from:orders billing:to:orders',
    ],
  ])('are chosen by %s on the links %j', async (item, links, expected) => {
    expect(itemsOf(await searched(item, { links })).join(' ')).toBe(expected)
  })

  it('are added for a link that is first used during the points', async () => {
    const run = await searched('crash-points', { links: ['billing db', 'orders db'], late: { 'orders db': 1 } })
    expect(itemsOf(run).join(' ')).toBe('billing:to:db billing:from:db orders:to:db orders:from:db')
    expect(flat(run)).toContain('4 of 4 crash points reached')
  })

  it('are listed but not tried if new links keep appearing', async () => {
    const late = { 'orders db': 0, 'orders broker': 1, 'billing db': 3, 'billing broker': 5 }
    const { record } = await searched('crash-points', { late })
    expect(record.verdict).toBe('unknown')
    expect(record.reasons.join()).toContain('2 of 8 points were not reached: new links still appeared after 3 rounds')
  })

  it('do not blame the end of the run for a step that failed, nor a stall that never began', async () => {
    const [withoutKill] = (await searched('crash-points', { families: [cut] })).record.crashPoints.points
    expect(withoutKill.why).toBe('a step of point 1 failed')
    const [withoutCut] = (await searched('crash-points', { families: [] })).record.crashPoints.points
    expect(withoutCut).not.toHaveProperty('stalledNs')
  })

  it.each([0.2e9, 8e9])('stall for the %d ns that the user chose', async (stallNs) => {
    const [point] = (await searched('crash-points:billing:from:db', { stallNs })).record.crashPoints.points
    expect((point.killedNs - point.stalledNs) / 1e9).toBeCloseTo(stallNs / 1e9, 1)
  })

  it.each([
    ['worker', 'broker', 29092, 6e9],
    ['worker', 'kafka-1', 7000, 6e9],
    ['worker', 'broker', 5672, 1e9],
    ['other', 'kafka', 9092, 1e9],
  ])('of worker, if %s calls %s on port %i, stall for %d ns by default', (caller, callee, port, expected) => {
    expect(stallNsOf('worker', [{ caller, callee, port }])).toBe(expected)
  })

  it('are listed among the nemeses', async () => {
    expect((await ordeal(['list', 'nemeses', 'crash-points'])).stdout).toContain('crash-points:SERVICE:to:PEER')
  })

  it('get exactly the inputs that they harmed, and the worst is named first', async () => {
    const run = await searched('crash-points', { harm: { 'orders>broker orders': 0, 'db>billing billing': 2 } })
    const { points, shared, outside } = run.record.crashPoints
    expect(points.map(({ lost }) => lost)).toEqual([[], [], run.harmed[0], [], [], [], [], []])
    expect(points.map(({ twice }) => twice)).toEqual([[], [], [], [], [], run.harmed[1], [], []])
    expect([shared, outside]).toMatchObject(Array(2).fill({ lost: [], twice: [] }))
    expect(flat(run)).toContain(
      `why \`orders\` was killed while it could not reach \`broker\` (point 3: ${run.harmed[0].length} lost). Point 6 did damage too.`,
    )
    expect(flat(run)).toContain('point 3 runs alone with --nemesis crash-points:orders:to:broker')
    const verbose = textReport(run.record, run.history, { colour: false, verbose: true })
    expect(verbose).toMatch(/1 +kill orders while it cannot reach db +no damage/)
    expect(htmlReport(run.record, run.history)).toContain(
      '<code>billing</code> while it cannot hear from <code>db</code>',
    )
  })

  it('take their witness from the worst point, though an earlier one did damage too', async () => {
    const run = await searched('crash-points', { harm: { 'orders>db orders': 2, 'db>billing billing': 2 }, slowAt: 6 })
    expect(flat(run)).toMatch(new RegExp(`what Input ${run.harmed[1][0]} had its effect 2 times.*\\(point 6: `))
  })

  it('are not blamed for an input that was lost before them', async () => {
    const run = await searched('crash-points:orders:to:db', { faultFreeLoss: 5 })
    expect(run.record.crashPoints).toMatchObject({ points: [{ lost: [] }], outside: { lost: [5] } })
    expect(flat(run)).toContain('why Outside every crash point: 1 lost. ')
  })

  it('share an input that was under way during two of them', () => {
    const points = [10, 20, 30].map((stalledNs, i) => ({ number: i + 1, stalledNs, recoveredNs: stalledNs + 5 }))
    const times = [
      [14, 20],
      [15, 20],
      [15, 19],
    ]
    const damaged = times.map(([fromNs, toNs], number) => ({ kind: 'twice', number, fromNs, toNs }))
    expect(withDamage(points, damaged)).toMatchObject({
      points: [{ twice: [] }, { twice: [1] }, { twice: [] }],
      shared: { twice: [0], points: [1, 2] },
      outside: { twice: [2] },
    })
  })

  it('fit one screen, and keep the damaging one on it, however many they are', async () => {
    const text = textOf(await searched('crash-points:all', { harm: { 'broker>billing broker': 0 } }))
    expect(text.trimEnd().split('\n').length).toBeLessThanOrEqual(24)
    expect(text).toMatch(/^ +16 +kill broker .*billing +\d+ lost\n +and \d+ more points/m)
  })

  it('are all listed in the terminal if they did damage, beside whole guesses and the time watched', async () => {
    const crashes = ['orders', 'billing'].flatMap((at) => ['db', 'broker'].map((peer) => [at, peer]))
    const harm = crashes.flatMap(([at, peer]) => [
      [`${at}>${peer} ${at}`, 0],
      [`${peer}>${at} ${at}`, 2],
    ])
    const run = await searched('crash-points', { harm: Object.fromEntries(harm) })
    expect(textOf(run).match(/^ +\d +kill .*(lost|twice)$/gm)).toHaveLength(8)
    expect(textOf(run)).not.toContain('…')
    for (const report of [flat(run), htmlReport(run.record, run.history)])
      expect(report).toMatch(
        /[Ww]atched:? for [\d.]+ s after the last fault; a longer redelivery timer could explain the loss/,
      )
  })

  it('call nothing lost if the reads end before the two minutes of the default', async () => {
    const options = { harm: { 'orders>db orders': 0 }, finalTicks: 120 }
    const verdictOf = async (quiet) =>
      (await searched('crash-points:orders:to:db', { ...options, scenario: { settings: { quiet } } })).record
    expect(await verdictOf('10s')).toMatchObject({ verdict: 'invalid' })
    expect((await verdictOf('auto')).reasons.join()).toMatch(/lost or only late, because the reads ended less than/)
  })

  it.each([
    ['crash-points:app:to:db', 'n1:to:db n2:to:db'],
    ['crash-points:n2:to:db', 'n2:to:db'],
    ['crash-points:db:from:app', 'db:from:n1 db:from:n2'],
  ])('are chosen among replicas by %s', async (item, expected) => {
    const scenario = { roles: ['app', 'app', 'db', 'broker'].map((role) => ({ role })) }
    const run = await searched(item, { scenario })
    expect(() =>
      checkCrashPoints(run.record.scenario, { runtime: 'containers' }, [crashPointsPlan(item)]),
    ).not.toThrow()
    expect(itemsOf(run).join(' ')).toBe(expected)
  })

  it.each([
    [{ links: [] }, 'no service was seen to call another'],
    [{ silent: 'db>orders' }, 'crash-points:orders:from:db was not reached: no data went that way'],
    [{ timeMs: 6000 }, '6 of 8 points were not reached: the run ended first. Give a longer `--time`'],
    [{ hangsAt: 2 }, '6 of 8 points were not reached: no work got through for 90 s after point 2'],
  ])('make the run unknown with %j', async (options, reason) => {
    const { record } = await searched('crash-points', options)
    expect(record.verdict).toBe('unknown')
    expect(record.reasons.join()).toContain(reason)
  })

  it.each([
    ['--system raft-kv --nemesis crash-points', 'raft-kv runs in the simulator'],
    ['--system etcd --nemesis crash-points,kill', 'runs alone'],
    ['--system etcd --nodes 1 --nemesis crash-points', 'at least two services'],
    ['--system etcd --nemesis crash-points:n9', "unknown service 'n9'"],
    ['--system etcd --nemesis crash-points:n1:to:n1', "unknown peer of n1: 'n1'"],
    ['--system etcd --nemesis crash-points:n1:n2', 'names no crash points'],
  ])('refuse %s', async (options, message) => {
    const typed = Object.fromEntries([...options.matchAll(/--(\w+) (\S+)/g)].map(([, name, value]) => [name, value]))
    await expect(loadRunPreparer(typed).then(({ draft }) => draft())).rejects.toThrow(message)
  })

  it('need servers in containers', async () => {
    const servers = ['--servers', '127.0.0.1:1,127.0.0.1:2', '--client', 'true']
    const { stderr, exitCode } = await ordeal(['run', '--dry-run', ...servers, '--nemesis', 'crash-points'])
    expect([exitCode, stderr]).toEqual([2, expect.stringContaining('these servers run in none')])
  })

  it('are explained by --dry-run', async () => {
    const { stdout } = await ordeal(['run', '--dry-run', '--system', 'etcd', '--nemesis', 'crash-points:n1'])
    expect(stdout).toContain('The crash points depend on the links')
  })
})
