import { execFileSync, spawn, spawnSync } from 'node:child_process'
import {
  constants,
  cpSync,
  existsSync,
  mkdirSync,
  openSync,
  readFileSync,
  readSync,
  realpathSync,
  symlinkSync,
  writeFileSync,
  writeSync,
} from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { describe, expect, it } from 'vitest'
import { isRecent } from '../../../harness/cli/find-node.js'
import { ordeal, ordealHere, SHIM, temporaryFolder } from '../../support/ordeal-command.ts'
import { ROOT } from '../../support/source-files.ts'

/** This is a short simulated run on five nodes, with kills and partitions. */
const RUN = [
  'run',
  '--system',
  'raft-kv',
  '--nodes',
  '5',
  '--nemesis',
  'kill,partition',
  '--time',
  '10s',
  '--rate',
  '100',
  '--seed',
  '7',
]
const NO_ENGINE = { DOCKER_HOST: 'unix:///nonexistent/ordeal.sock' }

describe('ordeal run in the simulator', () => {
  it('ends valid and writes all files, and the same seed gives the same history in another process', async () => {
    const out = temporaryFolder()
    const runs = await Promise.all(['a', 'b'].map((name) => ordeal([...RUN, '--out', join(out, name)])))
    const [first] = runs
    expect(first).toMatchObject({ exitCode: 0, stdout: expect.stringContaining('VALID') })
    expect(first?.stderr).toContain('seed 7')
    const [a, b] = ['a', 'b'].map((name) => realpathSync(join(out, name, 'latest'))) as [string, string]
    for (const file of ['scenario.json', 'schedule.json', 'history.jsonl', 'record.json', 'junit.xml', 'report.html'])
      expect([file, existsSync(join(a, file))]).toEqual([file, true])
    const history = readFileSync(join(a, 'history.jsonl'))
    expect(history.length).toBeGreaterThan(100_000)
    expect(history.equals(readFileSync(join(b, 'history.jsonl')))).toBe(true)
  })

  it('repeats a scenario from its file or folder with the same history, and `check` gives the same record', async () => {
    const out = temporaryFolder()
    await ordealHere([...RUN, '--out', out])
    const folder = realpathSync(join(out, 'latest'))
    const again = await ordealHere(['run', folder, join(folder, 'scenario.json'), '--out', join(out, 'again')])
    expect(again.exitCode).toBe(0)
    const repeated = realpathSync(join(out, 'again/latest'))
    expect(readFileSync(join(repeated, 'history.jsonl'), 'utf8')).toBe(
      readFileSync(join(folder, 'history.jsonl'), 'utf8'),
    )

    for (const given of [folder, join(folder, 'history.jsonl')]) {
      const { exitCode, stdout } = await ordealHere(['check', given, '--json'], NO_ENGINE)
      expect(exitCode).toBe(0)
      expect(stdout).toBe(readFileSync(join(folder, 'record.json'), 'utf8'))
    }
  })

  it('prints only the record on stdout with --json', async () => {
    const out = temporaryFolder()
    const { exitCode, stdout } = await ordeal([...RUN, '--out', out, '--json'])
    expect([exitCode, JSON.parse(stdout).verdict]).toEqual([0, 'valid'])
    expect(stdout).toBe(readFileSync(join(out, 'latest/record.json'), 'utf8'))
  })

  it.each([
    ['valid', 0],
    ['invalid', 1],
    ['invalid:stale-read', 1],
  ])('with a valid verdict and --expect %s exits with %i', async (expected, exitCode) => {
    expect(await ordealHere([...RUN, '--out', temporaryFolder(), '--expect', expected])).toMatchObject({ exitCode })
  })

  it('exits with 5 if the verdict is unknown because no fault took effect', async () => {
    const args = [
      'run',
      '--nemesis',
      'kill',
      '--time',
      '1ms',
      '--rate',
      '0.001',
      '--seed',
      '1',
      '--out',
      temporaryFolder(),
    ]
    expect(await ordealHere(args)).toMatchObject({ exitCode: 5, stdout: expect.stringContaining('UNKNOWN') })
  })

  it('keeps the exit code of the verdict when the reader closes its output early', async () => {
    const child = spawn(process.execPath, [SHIM, ...RUN, '--out', temporaryFolder()], { cwd: ROOT })
    child.stdout.destroy()
    child.stderr.destroy()
    expect(await new Promise((resolve) => child.on('exit', resolve))).toBe(0)
  })

  it('delivers all of its output to a slow reader', async () => {
    const { fd, end, filled } = fullPipe()
    const child = spawn(process.execPath, [SHIM, '--help'], { cwd: ROOT, stdio: ['ignore', end, 'inherit'] })
    const ended = new Promise((resolve) => child.on('exit', resolve))
    await Promise.race([ended, sleep(2_000)]) // Let the command write to the full pipe before the test reads it.
    let printed = ''
    const read = () => {
      for (let chunk = readNow(fd); chunk !== ''; chunk = readNow(fd)) printed += chunk
    }
    const reading = setInterval(read, 10)
    expect(await ended).toBe(0)
    clearInterval(reading)
    read()
    expect(printed.slice(filled)).toBe((await ordeal(['--help'])).stdout)
  })
})

/**
 * Creates a full pipe. Returns a descriptor to read it, a descriptor for a child to write to, and the number of
 * characters in it.
 */
function fullPipe(): { readonly fd: number; readonly end: number; readonly filled: number } {
  const path = join(temporaryFolder(), 'pipe')
  execFileSync('mkfifo', [path])
  const fd = openSync(path, constants.O_RDWR | constants.O_NONBLOCK)
  for (let filled = 0; ; )
    try {
      filled += writeSync(fd, 'x'.repeat(4_096))
    } catch {
      return { fd, end: openSync(path, 'w'), filled }
    }
}

/** Returns what can be read from the pipe without waiting. */
function readNow(fd: number): string {
  const buffer = Buffer.alloc(65_536)
  try {
    return buffer.toString('utf8', 0, readSync(fd, buffer))
  } catch {
    return ''
  }
}

describe('the command in a process of its own', () => {
  it.each<readonly [args: readonly string[], exitCode: number, message: string]>([
    [['run', '--nemesis', 'partiton'], 2, "Did you mean 'partition'?"],
    [['run', '--system', 'etcd', '--time', '1s'], 3, 'scripts/engine'],
    [['check', 'package.json'], 2, 'line 1: not JSON'],
  ])('explains the error for %j and exits with %i', async (args, exitCode, message) => {
    const where = args[0] === 'run' ? ['--out', temporaryFolder()] : []
    expect(await ordeal([...args, ...where], { env: NO_ENGINE })).toMatchObject({
      exitCode,
      stdout: '',
      stderr: expect.stringContaining(message),
    })
  })
})

describe('without a container engine', () => {
  it.each([[['run', '--system', 'etcd', '--time', '1s']], [['images', 'build']], [['images', 'list']], [['clean']]])(
    '%j explains how to get an engine, and exits with 3',
    async (args) => {
      const where = args[0] === 'run' ? ['--out', temporaryFolder()] : []
      const { exitCode, stderr } = await ordealHere([...args, ...where], NO_ENGINE)
      expect(exitCode).toBe(3)
      expect(stderr).toContain('(NO_ENGINE)')
      expect(stderr).toContain('scripts/engine')
    },
  )

  it('doctor reports that only simulated systems can run, and exits with 0', async () => {
    const { exitCode, stdout } = await ordealHere(['doctor'], NO_ENGINE)
    expect(exitCode).toBe(0)
    expect(stdout).toContain('✗ no container engine answers')
    expect(stdout).toContain('simulated ones can')
    expect(stdout).toMatch(/^(.{0,80}\n){1,39}Only simulated systems can run\. Start a container engine.*\n$/)
  })
})

describe('ordeal check of a third-party history', () => {
  const STALE = [
    { process: 0, type: 'invoke', f: 'write', value: 1 },
    { process: 0, type: 'ok', f: 'write', value: 1 },
    { process: 1, type: 'invoke', f: 'write', value: 2 },
    { process: 1, type: 'ok', f: 'write', value: 2 },
    { process: 0, type: 'invoke', f: 'read', value: null },
    { process: 0, type: 'ok', f: 'read', value: 1 },
  ]
  const fileOf = (ops: readonly unknown[], tail = '') => {
    const path = join(temporaryFolder(), 'foreign.jsonl')
    writeFileSync(path, `${ops.map((op) => `${JSON.stringify(op)}\n`).join('')}${tail}`)
    return path
  }

  it('reports a stale read as a violation of linearizability', async () => {
    const { exitCode, stdout } = await ordealHere(['check', fileOf(STALE), '--model', 'register'])
    expect(exitCode).toBe(1)
    expect(stdout).toContain('INVALID')
    expect(stdout).toContain('linearizability')
  })

  it('accepts a linearizable history', async () => {
    const fine = STALE.map((op, i) => (i === 5 ? { ...op, value: 2 } : op))
    const { exitCode } = await ordealHere([
      'check',
      fileOf(fine),
      '--model',
      'register',
      '--checker',
      'linearizability',
    ])
    expect(exitCode).toBe(0)
  })

  it('gives the verdict unknown, not valid, if no model is named and the file shows none', async () => {
    expect((await ordealHere(['check', fileOf(STALE.slice(4))])).exitCode).toBe(5)
    expect((await ordealHere(['check', fileOf(STALE)])).exitCode).toBe(1)
  })

  it('judges the ops before a torn last line, and reports that line', async () => {
    const path = fileOf(STALE.slice(0, 4), '{"process":0,"ty')
    const { exitCode, stdout } = await ordealHere([
      'check',
      path,
      '--model',
      'register',
      '--checker',
      'linearizability',
    ])
    expect(exitCode).toBe(0)
    expect(stdout).toContain('the last one, was cut short and is left out')
  })

  it('refuses an unknown model and suggests a similar name', async () => {
    const { exitCode, stderr } = await ordealHere(['check', fileOf(STALE), '--model', 'registre'])
    expect([exitCode, stderr]).toEqual([2, expect.stringContaining("Did you mean 'register'?")])
  })
})

describe('a run that was killed', () => {
  it('leaves a history that is readable up to its last whole line, and that check and report can judge', async () => {
    const out = temporaryFolder()
    const args = ['run', '--nodes', '5', '--time', '1h', '--seed', '7', '--out', out]
    const child = spawn(process.execPath, [SHIM, ...args], { cwd: ROOT, stdio: ['ignore', 'ignore', 'pipe'] })
    // The test waits for the first progress line, by which time part of the history has been written to disk.
    await new Promise<void>((resolve) => {
      child.stderr.on('data', (text: Buffer) => text.includes('left ·') && resolve())
    })
    child.kill('SIGKILL')
    await new Promise((resolve) => child.on('exit', resolve))
    const folder = realpathSync(join(out, 'latest'))
    expect(existsSync(join(folder, 'record.json'))).toBe(false)
    const { exitCode, stdout } = await ordeal(['check', folder])
    expect([exitCode, stdout]).toEqual([5, expect.stringContaining('UNKNOWN')])
    expect((await ordeal(['report', folder])).exitCode).toBe(0)
    expect(existsSync(join(folder, 'report.html'))).toBe(true)
  })
})

describe('the launcher ordeal.js', () => {
  it.each([
    ['v18.20.4', false],
    ['v20.20.2', false],
    ['v22.21.9', false],
    ['v22.22.0', true],
    ['v23.11.0', false],
    ['v24.0.0', true],
    ['v26.1.0', true],
  ])('decides whether Node %s is recent enough: %s', (version, recent) => expect(isRecent(version)).toBe(recent))

  /**
   * Creates a folder with the launcher, and a fake `node` that reports this version and otherwise echoes its arguments.
   */
  function cloneWith(version: string | undefined): string {
    const folder = temporaryFolder()
    cpSync(join(ROOT, 'harness/cli'), join(folder, 'harness/cli'), { recursive: true })
    if (version === undefined) return folder
    mkdirSync(join(folder, 'node_modules/.bin'), { recursive: true })
    const script = `#!/bin/sh\nif [ "$1" = --version ]; then echo ${version}; else shift; echo "recent node: $*"; exit 42; fi\n`
    writeFileSync(join(folder, 'node_modules/.bin/node'), script, { mode: 0o755 })
    return folder
  }

  /** Runs the folder's launcher as if the running Node were too old. */
  function asOld(folder: string) {
    const pretend = `data:text/javascript,Object.defineProperty(process, 'version', { value: 'v20.1.0' })`
    const args = ['--import', pretend, join(folder, 'harness/cli/ordeal.js'), 'list', 'systems']
    return spawnSync(process.execPath, args, { encoding: 'utf8' })
  }

  it('hands over from an old Node to the one in node_modules, and passes on its exit code', () => {
    const { status, stdout } = asOld(cloneWith('v24.21.0'))
    expect([status, stdout]).toEqual([42, 'recent node: list systems\n'])
  })

  it.each([undefined, 'v20.9.0'])(
    'explains what to do and exits with 3, on an old Node with version %s in node_modules',
    (version) => {
      const { status, stderr } = asOld(cloneWith(version))
      expect([status, stderr]).toEqual([3, expect.stringContaining('ordeal needs Node 22.22 or newer')])
      expect(stderr).toContain('npm ci')
    },
  )

  it('suggests `npm install` instead of `npm ci` when ordeal is installed as a dependency', () => {
    const folder = join(temporaryFolder(), 'node_modules', 'ordeal')
    cpSync(cloneWith(undefined), folder, { recursive: true })
    const { status, stderr } = asOld(folder)
    expect([status, stderr]).toEqual([3, expect.stringContaining('npm install --save-dev node@24')])
    expect(stderr).not.toContain('npm ci')
  })

  it('works through a symbolic link, as npm creates one', () => {
    const link = join(temporaryFolder(), 'ordeal')
    symlinkSync(SHIM, link)
    const { status, stdout } = spawnSync(process.execPath, [link, '--version'], { encoding: 'utf8' })
    expect([status, stdout]).toEqual([0, `${JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')).version}\n`])
  })
})
