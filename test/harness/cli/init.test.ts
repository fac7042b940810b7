import { execFileSync } from 'node:child_process'
import { existsSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest'
import { parse } from 'yaml'
import { knownBugs } from '../../../systems/rabbitmq/known-bugs.ts'
import { ordealHere, temporaryFolder } from '../../support/ordeal-command.ts'
import { needs, tools } from '../../support/prerequisites.ts'

const WORKFLOW = '.github/workflows/ordeal.yml'
const JOBS = '.gitlab/ordeal.yml'
const DIND = [{ name: 'docker:29-dind', command: ['--mtu=1360'] }]

const init = (...args) => ordealHere(['init', ...args])
const git = (...args) => execFileSync('git', args, { stdio: 'ignore' })
const yamlIn = (file) => parse(readFileSync(file, 'utf8'))

function write(file, text = '') {
  mkdirSync(dirname(file), { recursive: true })
  writeFileSync(file, text)
}

function dependOn(source) {
  write('package.json', JSON.stringify({ devDependencies: { ordeal: source } }))
  write('package-lock.json')
}

describe('ordeal init', () => {
  beforeEach(() => {
    const before = process.cwd()
    process.chdir(temporaryFolder())
    onTestFinished(() => process.chdir(before))
  })

  it('writes a suite that uses the plan, and a workflow for pull requests, and prints the next command', async () => {
    const { exitCode, stdout } = await init()
    expect([exitCode, stdout.match(/(?<=^wrote ).*/gm)]).toEqual([0, ['suite.yaml', 'plan.yaml', WORKFLOW]])
    expect(stdout).toMatch(/--ci gitlab.*\n {2}ordeal suite suite\.yaml\n$/s)
    expect((await ordealHere(['suite', 'suite.yaml', '--list'])).stdout).toContain('raft-kv ./plan.yaml')
    expect(yamlIn(WORKFLOW).on).toHaveProperty('pull_request')
  })

  it('writes a suite that fails on a crash, except on those that are known in the system', async () => {
    await init('--system', 'rabbitmq')
    const known = { 'crash-cannot-extend-in-ra-range-extend-f66dda': expect.stringContaining('write-ahead log') }
    expect(yamlIn('suite.yaml')).toMatchObject({ known })
    expect(yamlIn('suite.yaml')).not.toHaveProperty('failOnCrash')
  })

  it('does not accept the crash of a known bug that loses data', async () => {
    const crash = 'crash-function-clause-in-rabbit-fifo-get-msg-from-cmd-aaf49c'
    await init('--system', 'rabbitmq')
    expect(knownBugs.flatMap(({ crashes = [] }) => crashes)).toContain(crash)
    expect(yamlIn('suite.yaml').known).not.toHaveProperty(crash)
  })

  it('offers an exploration as the nightly job, if the system is a real one', async () => {
    for (const service of ['github', 'gitlab']) await init('--system', 'etcd', '--ci', service)
    const command = expect.stringContaining('ordeal suite explore.yaml')
    const workflow = yamlIn('.github/workflows/ordeal-explore.yml')
    expect(workflow.on).toHaveProperty('schedule')
    expect(workflow.jobs.explore.steps).toContainEqual({ run: command })
    expect(yamlIn(JOBS)['ordeal-explore'].script).toEqual([command])
    expect(yamlIn('explore.yaml')).toMatchObject({ system: 'etcd', explore: true })
    expect((await ordealHere(['suite', 'explore.yaml', '--list'])).exitCode).toBe(0)
  })

  it('writes only a test of your own code with --test, in the syntax of Node 22', async () => {
    expect((await init('--test', 'kafka')).stdout).toContain('npm install --save-dev kafkajs vitest\n')
    expect(readdirSync('.')).toEqual(['kafka.test.mjs'])
    expect(readFileSync('kafka.test.mjs', 'utf8')).toMatch(/const kafka = await cluster.*\n.*kafka\.stop\(\)/)
  })

  it('says that the suite tests only the simulator, and how to choose a system', async () => {
    write('compose.yaml', 'services: { web: { image: nginx } }')
    expect((await init()).stdout).toMatch(
      /only ordeal's simulated.*`ordeal init --system NAME`.*of compose\.yaml, see/s,
    )
    expect((await init()).stdout).not.toContain('The suite tests')
    expect(readFileSync('suite.yaml', 'utf8')).toContain('does not test your project')
  })

  it('says that an override of the compose file is not tested', async () => {
    write('compose.yaml', 'services: { mq: { image: rabbitmq } }')
    write('compose.override.yml')
    expect((await init()).stdout).toContain('compose.override.yml is not tested')
  })

  it('tests the system whose client library the project has, and names the others', async () => {
    write('package.json', JSON.stringify({ dependencies: { pg: '8', amqplib: '2' } }))
    write('compose.yaml', 'services: [')
    expect((await init()).stdout).toMatch(
      /tests rabbitmq, because package.json has amqplib.*neither your code.*--system postgres/s,
    )
    expect(yamlIn('suite.yaml')).toMatchObject({ system: 'rabbitmq' })
  })

  it.each([
    [[], 'etcd', './docker-compose.yml', 'partition'],
    [['--system', 'rabbitmq'], 'rabbitmq', './docker-compose.yml', 'pause'],
    [['--system', 'kafka'], 'kafka', undefined, 'partition'],
  ])('with the options %j and a compose file, tests %s from %s', async (options, system, compose, family) => {
    write('package.json', JSON.stringify({ dependencies: { kafkajs: '2' } }))
    write(
      'docker-compose.yml',
      `services:
        mq: { image: "\${MQ:-rabbitmq:4}" }
        e1: &etcd { image: my-store, environment: [ETCD_LISTEN_CLIENT_URLS=http://0.0.0.0:2379] }
        e2: { <<: *etcd }
        broker: { image: apache/kafka, profiles: [rare] }`,
    )
    await init(...options)
    const suite = yamlIn('suite.yaml')
    expect([suite.system, suite.compose, suite.version]).toEqual([system, compose, undefined])
    expect(suite.matrix.nemesis).toEqual(['./plan.yaml', 'kill', family, 'kill:all'])
  })

  it.each([
    ['pnpm-lock.yaml', '', 'pnpm install --frozen-lockfile', 'pnpm exec ordeal'],
    ['package.json', '{ "packageManager": "yarn@4.1.0" }', 'yarn install --frozen-lockfile', 'yarn run ordeal'],
  ])('uses the package manager that %s shows', async (file, text, install, exec) => {
    write(file, text)
    for (const service of ['github', 'gitlab']) await init('--ci', service)
    for (const written of [WORKFLOW, JOBS].map((each) => JSON.stringify(yamlIn(each)))) {
      expect([written.split(install).length, written.split(exec).length]).toEqual([3, 3])
      expect(written).not.toMatch(/npm ci|npx/)
    }
  })

  it('requires containers, so that CI skips no test for lack of an engine', async () => {
    for (const service of ['github', 'gitlab']) await init('--ci', service)
    for (const variables of [yamlIn(WORKFLOW).env, yamlIn(JOBS)['ordeal-shard'].variables])
      expect(variables.ORDEAL_CONTAINERS).toBe('required')
  })

  it('fails a pull request only on what is new, and never makes its own result its baseline', async () => {
    for (const service of ['github', 'gitlab']) await init('--ci', service)
    const { steps } = yamlIn(WORKFLOW).jobs.merge
    expect(steps.find(({ run }) => run?.includes('$GATE')).env.GATE).toContain("== 'pull_request' && '--fail-on-new'")
    expect(steps.find(({ uses }) => uses?.includes('cache/save')).if).toContain("!= 'pull_request'")
    const { cache, script } = yamlIn(JOBS)['ordeal-merge']
    expect(script.join()).toMatch(/GATE=--fail-on-new.*\$GATE$/)
    expect(cache.filter(({ policy }) => policy !== 'push')).toMatchObject([{ key: 'ordeal-$CI_DEFAULT_BRANCH' }])
  })

  it.each([
    ['etcd', 'leader', ['partition', 'kill:all'], '20s'],
    ['mariadb', 'one', ['pause', 'kill:all'], '20s'],
    ['patroni', 'leader', ['partition'], '40s'],
  ])('chooses faults and a time that fit %s', async (system, target, families, time) => {
    await init('--system', system)
    expect(yamlIn('suite.yaml')).toMatchObject({
      system,
      time,
      matrix: { nemesis: ['./plan.yaml', 'kill', ...families] },
    })
    expect(yamlIn('plan.yaml').steps[0].kill).toBe(target)
  })

  it.each([
    ['with three nodes', '', ['partition', 'kill:all'], [{ scenario: 'all', seeds: [1] }]],
    ['with one node', 'nodes: { min: 1, max: 1 },', ['pause', 'kill:all'], undefined],
    ['without data', 'start: () => ({}),', ['partition'], undefined],
  ])('chooses the faults and guarantees that fit a definition %s', async (name, fields, families, include) => {
    const file = `./${name.replaceAll(' ', '-')}.ts`
    const client = "httpClient({ read: 'GET /{key}', write: 'PUT /{key} {value}' })"
    const usual = `{ name: 'mine', image: 'mine:1', port: 80, start: () => ({ data: ['/data'] }), client: ${client} }`
    write(
      file,
      `import { defineSystem, httpClient } from 'ordeal'\nexport default defineSystem({ ...${usual}, ${fields} })`,
    )
    await init('--system', file)
    const suite = yamlIn('suite.yaml')
    expect([suite.matrix.nemesis.slice(2), suite.include]).toEqual([families, include])
    expect((await ordealHere(['suite', 'suite.yaml', '--list'])).exitCode).toBe(0)
  })

  it('suggests a limit on outages, and kill:all for a definition that does not load, in comments that work', async () => {
    write('mine.ts')
    await init('--system', './mine.ts')
    expect(yamlIn('suite.yaml').matrix.nemesis).not.toContain('kill:all')
    const suite = parse(readFileSync('suite.yaml', 'utf8').replace(/# (?=maxOutage|- kill)/g, ''))
    expect([suite.maxOutage, suite.matrix.nemesis.at(-1)]).toEqual(['10s', 'kill:all'])
  })

  it.each([
    ['raft-kv', undefined],
    ['etcd', DIND],
    ['./mine.ts', DIND],
  ])('gives the jobs on GitLab an engine only if %s may need one', async (system, services) => {
    write('mine.ts')
    expect((await init('--ci', 'gitlab', '--system', system)).stdout).not.toContain('add this')
    expect(yamlIn('.gitlab-ci.yml').include).toEqual([{ local: JOBS }])
    const { 'ordeal-shard': shard, 'ordeal-merge': merge } = yamlIn(JOBS)
    expect([shard.services, 'DOCKER_HOST' in shard.variables]).toEqual([services, services !== undefined])
    expect(/docker-compose/.test(shard.before_script)).toBe(services !== undefined)
    expect(/privileged/.test(readFileSync(JOBS, 'utf8'))).toBe(services !== undefined)
    expect(merge.artifacts.reports.junit).toBe('result/junit.xml')
  })

  it.each([
    ['git@gitlab.example:a/github.git', [], JOBS],
    ['https://github.example/a/gitlab.git', [], WORKFLOW],
    ['https://git.example/a/b.git', ['.gitlab-ci.yml'], JOBS],
    ['https://gitlab.example/a/b.git', ['.github/workflows/test.yml'], WORKFLOW],
    ['https://gitlab.example/a/b.git', ['.github/workflows/test.yml', '.gitlab-ci.yml'], JOBS],
  ])('finds the service from the remote %s and the files %j', needs(tools('git')), async (remote, files, written) => {
    git('init')
    git('remote', 'add', 'upstream', remote)
    for (const file of files) write(file)
    expect((await init()).stdout).not.toContain('--ci')
    expect([WORKFLOW, JOBS].filter((file) => existsSync(file))).toEqual([written])
  })

  it('keeps every file and link that exists, and says how to include its jobs in a pipeline', async () => {
    for (const file of ['suite.yaml', '.gitlab-ci.yml']) write(file, 'precious')
    symlinkSync('elsewhere', 'plan.yaml')
    const { exitCode, stdout } = await init()
    expect([exitCode, stdout.match(/(?<=^kept +)[\w.-]+/gm)]).toEqual([
      0,
      ['suite.yaml', 'plan.yaml', '.gitlab-ci.yml'],
    ])
    expect([yamlIn('suite.yaml'), yamlIn('.gitlab-ci.yml')]).toEqual(['precious', 'precious'])
    expect(existsSync('elsewhere')).toBe(false)
    expect(stdout).toContain(`include:\n    - local: ${JOBS}`)
  })

  it(
    'puts the CI files at the top of the repository, and lets them work in its subfolder',
    needs(tools('git')),
    async () => {
      git('init')
      mkdirSync('a/b', { recursive: true })
      process.chdir('a/b')
      for (const service of ['github', 'gitlab']) await init('--ci', service)
      const { defaults, jobs } = yamlIn(`../../${WORKFLOW}`)
      expect(defaults.run['working-directory']).toBe('a/b/')
      const paths = Object.values(jobs).flatMap(({ steps }) => steps.flatMap((step) => step.with?.path ?? []))
      expect(new Set(paths)).toEqual(new Set(['a/b/shards', 'a/b/result/result.json', 'a/b/result']))
      expect(yamlIn(`../../${JOBS}`)['ordeal-merge']).toMatchObject({
        before_script: ['cd ./a/b/', 'npm ci'],
        artifacts: { paths: ['a/b/result/'], reports: { junit: 'a/b/result/junit.xml' } },
      })
    },
  )

  it.each([
    ['git+file:///src/ordeal', 'cannot reach'],
    ['file:../ordeal-0.1.0.tgz', 'cannot reach'],
    ['/src/ordeal', 'cannot reach'],
    ['file:vendor', 'is no tarball'],
    ['file:vendor/ignored.tgz', 'git add --force vendor/ignored.tgz'],
    [undefined, 'no package.json here depends on ordeal'],
  ])('warns that CI cannot install ordeal from %s', needs(tools('git')), async (source, warning) => {
    git('init')
    write('.gitignore', '*.tgz')
    write('vendor/ignored.tgz')
    dependOn(source)
    expect(await init()).toMatchObject({ exitCode: 0, stderr: expect.stringContaining(warning) })
  })

  it.each(['file:ordeal-0.1.0.tgz', 'git+https://git.example/a/ordeal.git'])('accepts %s', async (source) => {
    write('ordeal-0.1.0.tgz')
    write('package.json', JSON.stringify({ dependencies: { ordeal: source } }))
    expect((await init()).stderr).toContain('no package-lock.json')
    dependOn(source)
    expect((await init()).stderr).toBe('')
  })

  it.each([
    ['--system', 'etdc', 'etcd'],
    ['--system', './none.ts', 'no file ./none.ts'],
    ['--ci', 'jenkins', 'github, gitlab'],
  ])('refuses %s %s, and writes nothing', async (option, value, advice) => {
    expect(await init(option, value)).toMatchObject({ exitCode: 2, stderr: expect.stringContaining(advice) })
    expect(readdirSync('.')).toEqual([])
  })

  it('names a file that it cannot write', async () => {
    write('.github')
    expect(await init()).toMatchObject({ exitCode: 3, stderr: expect.stringContaining(`cannot write ${WORKFLOW}`) })
  })
})
