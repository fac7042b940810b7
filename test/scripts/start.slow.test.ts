import { spawnSync } from 'node:child_process'
import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import { expect, it } from 'vitest'
import { warnOfKnownBugs } from '../../harness/execute/known-bugs.ts'
import { drawSchedule } from '../../harness/scenario/check-scenario.ts'
import { loadRunPreparer } from '../../harness/scenario/prepare-run.ts'
import { planSuite } from '../../harness/suite/suite-plan.ts'
import { closingText, firstSuite } from '../../scripts/start/first-suite.ts'
import { systemNamed } from '../../systems/lookup.ts'
import { temporaryFolder } from '../support/ordeal-command.ts'
import { ROOT } from '../support/source-files.ts'

it('npm start without an engine runs the simulator, says what is missing, and ends with a table and a page', () => {
  const cwd = temporaryFolder()
  const env = {
    ...process.env,
    ORDEAL_CONTAINERS: '',
    ORDEAL_HOST_CHANGES: 'no',
    DOCKER_HOST: `unix://${cwd}/no-engine.sock`,
    CI_NODE_INDEX: '2',
    CI_NODE_TOTAL: '2',
  }
  const { status, stdout } = spawnSync(process.execPath, [join(ROOT, 'scripts/start.js')], {
    cwd,
    env,
    encoding: 'utf8',
  })
  const [, report] = /^✗ INVALID, as expected .* were lost\n[^✓]*?\n {2}report +(\S+)\n/.exec(stdout)
  expect(existsSync(join(cwd, report))).toBe(true)
  expect(stdout).toMatch(/etcd, RabbitMQ and Kafka were left out: no container engine answers.*no-engine\.sock/s)
  expect(stdout.match(/^ {2}✓ simulator: .*/gm)?.map((row) => row.split(/ {2,}/)[2])).toEqual([
    'a committed write was lost',
    'valid',
    'held',
    'held',
    'held',
  ])
  expect(stdout).toMatch(/\n\nreport {2}runs\/start\/index\.html\n$/)
  expect([status, existsSync(join(cwd, 'runs/start/index.html'))]).toEqual([0, true])
})

it('npm start passes SIGTERM on to its suite, and waits for the report', async () => {
  const cwd = temporaryFolder()
  const env = { ORDEAL_CONTAINERS: '', ORDEAL_HOST_CHANGES: 'no', DOCKER_HOST: `unix://${cwd}/no-engine.sock` }
  const args = [join(ROOT, 'scripts/start.js')]
  const tour = execa(process.execPath, args, { cwd, env, reject: false, forceKillAfterDelay: false })
  for await (const line of tour.iterable({ from: 'stderr' }))
    if (line.startsWith('✓') && !tour.killed) tour.kill('SIGTERM')
  expect([(await tour).exitCode, existsSync(join(cwd, 'runs/start/index.html'))]).toEqual([143, true])
})

it.each([
  [{}, 'kills, partitions, clock skew'],
  [{ clockSkew: 'not root' }, 'kills, partitions'],
])('npm start with an engine and the lack %j plans the three real systems under %s', async (missing, faults) => {
  const file = join(temporaryFolder(), 'suite.json')
  writeFileSync(file, JSON.stringify(firstSuite(missing)))
  const names = (await planSuite(file, {})).cells.map(({ name }) => name)
  expect(names.filter((name) => name.includes('kills'))).toEqual(
    ['etcd', 'RabbitMQ', 'Kafka'].map((system) => `${system}: ${faults}`),
  )
  expect(names.filter((name) => /^etcd: .* entry/.test(name))).toHaveLength(3)
})

it.each([{}, { fixedRabbitmq: 'micromamba is missing' }])(
  'npm start with the lack %j moves the clocks of each real system apart, by seconds and not by minutes',
  async (missing) => {
    const suite = firstSuite(missing)
    const cells = suite.include.filter(({ nemesis }) => nemesis?.includes('wall-jump'))
    expect(cells.map(({ system }) => system)).toEqual(['etcd', 'rabbitmq', 'kafka'])
    for (const { system, nemesis, time, seeds = suite.seeds } of cells) {
      const run = (await loadRunPreparer({ system, nemesis, time })).prepareOffline(seeds[0])
      const jumps = drawSchedule(run, run.families).filter(({ fault }) => fault.type === 'wall-jump')
      const steps = jumps.map(({ fault }) => [Math.abs(fault.parameters.offsetMs), fault.parameters.spread])
      expect(steps, system).toEqual(Array(2).fill([4_988, true]))
    }
  },
)

it('npm start kills the leader of RabbitMQ only in a version without rabbitmq/ra#508', () => {
  const rabbitmq = (missing) => firstSuite(missing).include.find(({ system }) => system === 'rabbitmq')
  expect([rabbitmq({}).version, rabbitmq({}).nemesis]).toEqual([undefined, 'kill:leader,partition,wall-jump:all'])
  const missing = { fixedRabbitmq: 'micromamba is missing' }
  expect([rabbitmq(missing).version, rabbitmq(missing).nemesis]).toEqual([
    '4.0.5',
    'pause:leader,partition,wall-jump:all',
  ])
  expect(closingText({ cells: [] }, missing, 'index.html')).toMatch(
    /Kills of RabbitMQ were left out.*micromamba is missing/,
  )
})

it("npm start takes Debian's etcd where no other can be pulled, says so, and meets no known bug of it", () => {
  const missing = { newestEtcd: 'no registry answers' }
  const cells = firstSuite(missing).include.filter(({ system }) => system === 'etcd')
  expect(cells.map(({ version }) => version)).toEqual(Array(4).fill('3.5.16'))
  expect(closingText({ cells: [] }, missing, 'index.html')).toMatch(/Debian's 3\.5\.16.*no registry answers/)
  const warningsOf = (name) => {
    const [scenario, form] = name.split(':')
    const run = { version: '3.5.16', settings: {}, nodes: 3, functions: ['read', 'write'], scenario, form }
    return warnOfKnownBugs(systemNamed('etcd'), run, {})
  }
  expect(cells.flatMap(({ scenario }) => (scenario ? warningsOf(scenario) : []))).toEqual([])
  expect(warningsOf('leader-crash-after-commit:full')).toHaveLength(1)
})

it('npm start shows the reason for each step that did not pass, and never its claim', () => {
  const [planted, etcd] = ['raft-kv', 'etcd'].map((name) =>
    firstSuite({}).include.find(({ system }) => system === name),
  )
  const cells = [
    {
      name: planted.name,
      status: 'failed',
      runs: [{ verdict: 'valid', seconds: 1, failure: { cause: 'it was not found' } }],
      notRun: [],
    },
    {
      name: etcd.name,
      status: 'incomplete',
      runs: [],
      notRun: [{ why: `n1 died${'\nlog line'.repeat(50)}\nGive it more memory.` }],
    },
  ]
  const text = closingText({ cells }, {}, 'index.html')
  expect(text).toMatch(/it was not found[\s\S]+n1 died[\s\S]+✗ simulator: .* valid +1 s\n {2}! etcd: .* not run\n/)
  expect(text).toContain('Give it more memory.')
  expect(text).not.toContain('a committed write was lost')
  expect(text.split('\n').length).toBeLessThan(20)
})

it('the closing text names a crash in a test that has passed', () => {
  const runs = [{ seconds: 1, figures: { crashes: [{ text: 'n1 at 9.8 s, once: badarg.' }] } }]
  const cells = [{ name: 'RabbitMQ', status: 'passed', runs, notRun: [] }]
  expect(closingText({ cells }, {}, 'index.html')).toContain('RabbitMQ\n  A server logged a crash. n1 at 9.8 s')
})
