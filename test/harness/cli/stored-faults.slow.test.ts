import { existsSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { partsOf, subjectOf } from '../../../harness/execute/campaign/campaign-parts.ts'
import { keepCase } from '../../../harness/execute/campaign/stored-case.ts'
import { drawCase } from '../../../harness/simulator/campaign/draw/draw-case.ts'
import { ordeal, ordealHere, temporaryFolder } from '../../support/ordeal-command.ts'
import { argsOf, FAMILY, familiesOf, LIGHT, ran, withFiles } from '../../support/plan-runs.ts'

const RANDOM = ['--nemesis', 'partition', '--time', '3s', ...LIGHT]
const KILL = { atNs: 1e9, durationNs: 1e9, fault: { type: 'kill', target: 'leader' } }

function editJson(folder: string, name: string, edit: (json) => unknown): void {
  const file = join(folder, name)
  writeFileSync(file, JSON.stringify(edit(JSON.parse(readFileSync(file, 'utf8')))))
}

async function refusal(...args: readonly string[]): Promise<string> {
  const { exitCode, stderr } = await ordealHere(['run', ...args, '--out', temporaryFolder()])
  expect(exitCode).toBe(2)
  return stderr
}

describe('ordeal run FOLDER', () => {
  it('repeats an untouched run, with the same replay command', async () => {
    const first = await ran(...RANDOM)
    const again = await ran(first.folder)
    expect([again.history, again.record.replay]).toEqual([first.history, first.record.replay])
  })

  it('obeys an edited schedule, and gives a replay command that repeats the edit', async () => {
    const { folder } = await ran(...RANDOM)
    editJson(folder, 'schedule.json', () => [
      { ...KILL, atNs: 2e9, fault: { type: 'pause', target: 'one' } },
      { ...KILL, fault: { type: 'kill', target: 'follower' } },
    ])
    const { record, history, stderr, folder: edited } = await ran(folder)
    expect([record.verdict, familiesOf(record)]).toEqual(['valid', ['kill', 'pause']])
    expect(stderr).toContain('schedule.json')
    expect((await ran(...argsOf(record.replay))).history).toBe(history)
    expect(await refusal(join(edited, 'scenario.json'))).toContain(`ordeal run ${edited}`)
  })

  it('injects nothing if the schedule is emptied', async () => {
    const { folder } = await ran('--nemesis', 'kill,partition', '--time', '2s', ...LIGHT)
    editJson(folder, 'schedule.json', () => [])
    const emptied = await ran(folder)
    expect([emptied.record.verdict, emptied.record.faults]).toEqual(['valid', []])
    expect((await ran(emptied.folder)).history).toBe(emptied.history)
  })

  it('traces and confirms an invalid run with the edited schedule', async () => {
    const { folder } = await ran(
      '--nemesis',
      'none',
      '--time',
      '3s',
      '--rate',
      '100',
      '--seed',
      '1',
      '--set',
      'reads=serializable',
    )
    editJson(folder, 'schedule.json', () => [{ ...KILL, atNs: 1e8 }])
    const { record } = await ran(folder, '--confirm', '1')
    expect(record.inside).toBeDefined()
    expect(record.confirmation?.reruns).toMatchObject([{ sameHistory: true }])
  })

  it('draws new faults if only the scenario was edited', async () => {
    const { folder } = await ran(...RANDOM)
    editJson(folder, 'scenario.json', (scenario) => ({ ...scenario, nemeses: [{ family: 'pause' }] }))
    expect(new Set(familiesOf((await ran(folder)).record))).toEqual(new Set(['pause']))
  })

  it('names the entry and the mistake of a wrong schedule', async () => {
    const { folder } = await ran(...RANDOM)
    const partition = (parameters: object) => ({ ...KILL, fault: { type: 'partition', target: 'one', parameters } })
    const cases = [
      [{ ...KILL, atNS: 1 }, /unknown field 'atNS'.*\n.*'atNs'/],
      [{ ...KILL, durationNs: '1s' }, /1\.durationNs: /],
      [{ ...KILL, atNs: 9e9 }, /entry 2: .*the run ends after 3s/],
      [{ ...KILL, nodes: ['n9'] }, /entry 2: unknown node 'n9'/],
      [{ ...KILL, fault: { type: 'kil', target: 'one' } }, /entry 2: unknown nemesis 'kil'.*\n.*'kill'/],
      [partition({}), /entry 2: the parameter direction of partition is missing/],
      [partition({ direction: 'sideways' }), /entry 2: unknown direction 'sideways'/],
      [partition({ direction: 1 }), /entry 2: the parameter direction must be a value such as "/],
    ] as const
    for (const [entry, message] of cases) {
      editJson(folder, 'schedule.json', () => [KILL, entry])
      expect(await refusal(folder)).toMatch(new RegExp(`schedule\\.json: .*${message.source}`))
    }
  })

  it('runs an edited plan.yaml, and does not name it through the link latest', async () => {
    const { folder } = await ran(...RANDOM)
    writeFileSync(join(folder, 'plan.yaml'), 'time: 2s\nsteps: [{ at: 1s, pause: n2, for: 500ms }]')
    const latest = join(dirname(folder), 'latest')
    const { record, stderr, history } = await ran(latest)
    expect([record.scenario.timeMs, familiesOf(record)]).toEqual([2000, ['pause']])
    expect(stderr).toContain('plan.yaml was edited')
    expect((await ran(...argsOf(record.replay))).history).toBe(history)
    expect((await ran('--nemesis', join(latest, 'plan.yaml'), ...LIGHT)).record.replay).not.toContain('latest')
  })

  it('names the command for a file of a case or an attempt, and for the folder of a suite', async () => {
    const path = withFiles({ 'suite.yaml': 'time: 1s\nrate: 20\nnemesis: none' })
    const drawn = drawCase(1, subjectOf('raft-kv'), { settings: {} })
    keepCase(drawn, partsOf(drawn), path('case'), 'case')
    expect(await refusal(path('case/latest/scenario.json'))).toContain(`ordeal run ${path('case/latest')}`)
    await ordealHere(['guarantees', 'leader-crash-after-commit:small', '--system', 'raft-kv', '--out', path('attempt')])
    expect(await refusal(path('attempt/latest/script.json'))).toContain(`ordeal run ${path('attempt/latest')}`)
    await ordealHere(['suite', path('suite.yaml'), '--out', path('suite')])
    expect(await refusal(path('suite'))).toMatch(/ordeal suite \S*suite\.yaml/)
  })
})

describe('the stored plan of a run', () => {
  const OWN = {
    'plans/a.yaml': 'time: 2s\nfamilies: [../own.mjs]\nsteps: [{ at: 1s, mine: leader, for: 500ms }]',
    'own.mjs': `export default ${FAMILY}`,
    'b.mjs': "import { plan } from 'ordeal'\nexport default plan([{ kill: 'n1', for: '1s' }], { time: '2s' })",
  }
  const unsign = (folder: string) => writeFileSync(join(folder, 'code-signature.txt'), 'of another machine')

  it.each(['plans/a.yaml', 'b.mjs'])('%s runs from its copies, which a stranger must trust first', async (name) => {
    const path = withFiles(OWN)
    const { folder, history } = await ran('--nemesis', path(name), ...LIGHT)
    for (const original of Object.keys(OWN)) rmSync(path(original))
    expect((await ran(folder)).history).toBe(history)
    unsign(folder)
    expect(await refusal(folder)).toContain('--trust-plugins')
    expect((await ran(folder, '--trust-plugins')).history).toBe(history)
  })

  it('needs no trust if it is plain YAML, and is refused if its copy was changed', async () => {
    const { folder } = await ran(
      '--nemesis',
      withFiles({ 'a.yaml': '- { kill: n1 }' })('a.yaml'),
      '--time',
      '1s',
      ...LIGHT,
    )
    unsign(folder)
    expect(familiesOf((await ran(folder)).record)).toEqual(['kill'])
    writeFileSync(join(folder, 'plans/a.yaml'), '- { pause: n1 }')
    expect(await refusal(folder)).toContain('is not what it was when the run was made')
  })

  it('lets plan.yaml use the copies of the families, if they are trusted', async () => {
    const { folder } = await ran('--nemesis', withFiles(OWN)('plans/a.yaml'), ...LIGHT)
    const args = ['--nemesis', join(folder, 'plan.yaml'), ...LIGHT]
    expect(familiesOf((await ran(...args)).record)).toEqual(['mine'])
    unsign(folder)
    expect(await refusal(...args)).toContain('--trust-plugins')
  })

  it('is trusted under any spelling of its folder, and repeats from another working folder', async () => {
    const path = withFiles(OWN)
    await ordeal(['run', '--nemesis', './plans/a.yaml', ...LIGHT], { cwd: path('.') })
    const { exitCode, stderr } = await ordeal(['run', '../runs/./latest/', '--dry-run'], { cwd: path('plans') })
    expect([exitCode, stderr]).toEqual([0, ''])
  })

  it('executes no file that the run did not keep as code', async () => {
    const { folder } = await ran(...RANDOM)
    const [file, mark] = [join(folder, 'other.mjs'), join(folder, 'executed')]
    writeFileSync(
      file,
      `import { writeFileSync } from 'node:fs'\nwriteFileSync(${JSON.stringify(mark)}, '')\nexport default ${FAMILY}`,
    )
    mkdirSync(join(folder, 'nemeses'))
    symlinkSync(file, join(folder, 'nemeses/link.mjs'))
    editJson(folder, 'scenario.json', (scenario) => ({ ...scenario, plans: [{ name: 'other', from: file }] }))
    expect(await refusal(folder)).toContain('--trust-plugins')
    for (const named of ['./other.mjs', './nemeses/link.mjs']) {
      writeFileSync(join(folder, 'plan.yaml'), `families: [${named}]\nsteps: [{ mine: n1 }]`)
      expect(await refusal(folder)).toContain('--trust-plugins')
    }
    rmSync(join(folder, 'history.jsonl'))
    mkdirSync(join(folder, 'plans'))
    writeFileSync(join(folder, 'plans/p.yaml'), 'families: [../other.mjs]\nsteps: [{ mine: n1 }]')
    for (const args of [[folder], [join(folder, 'scenario.json')], ['--nemesis', join(folder, 'plans/p.yaml')]])
      expect(await refusal(...args)).toContain('--trust-plugins')
    rmSync(join(folder, 'plan.yaml'))
    for (const named of [{ plugins: [file] }, { plugins: [], nemeses: [{ family: 'mine', from: file }] }]) {
      editJson(folder, 'scenario.json', (scenario) => ({ ...scenario, plans: [], ...named }))
      expect(await refusal(folder)).toContain('--trust-plugins')
    }
    expect(existsSync(mark)).toBe(false)
  })
})
