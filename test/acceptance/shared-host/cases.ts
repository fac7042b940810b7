/**
 * Cases for a host that several users share. However a run ends, it must leave nothing behind and must not touch
 * another user's cluster. Two concurrent runs must not disturb each other. The cases need root to list the host's
 * resources and to change the host name.
 */

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { appendFileSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as later } from 'node:timers/promises'
import { Random } from '../../../harness/core/random.ts'
import { elapsedMs, sum } from '../../bench/numbers.ts'
import { withListings } from '../support/left-behind.ts'
import { currentCommit, SHIM } from '../support/ordeal.ts'
import { faultsIn, readJsonLines } from '../support/records.ts'
import { RESULTS } from '../support/results.ts'
import { changesWithoutCause, mayChange, nodesOf, stateOf } from './node-states.ts'

/**
 * This file holds the rows measured so far, so that an interrupted case can resume. It is removed when the case
 * finishes.
 */
const ROWS = join(RESULTS, 'fifty-signals.partial')
const COUNT = 50
const SEED = 18
const SHORT = 'run --system etcd --nodes 3 --time 1s --rate 100 --seed 7'
const EXIT_CODES = { SIGTERM: 143, SIGHUP: 129, SIGINT: 130 }
const SIGNALS = ['SIGTERM', 'SIGKILL', 'SIGHUP', 'SIGINT']

const AFTER_ITS_END = 'after its end'

const running = new Set()

/** Forwards SIGINT and SIGTERM to the child, so that it cleans up when this script is interrupted. */
function endWithUs(child) {
  if (running.size === 0) for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, endAll)
  running.add(child)
  child.on('exit', () => {
    running.delete(child)
    if (running.size === 0) for (const signal of ['SIGINT', 'SIGTERM']) process.off(signal, endAll)
  })
}

function endAll(signal) {
  for (const child of running) child.kill(signal)
  process.exit(1)
}

/**
 * Starts ordeal in the background. The returned `ended` resolves with its exit code, or with the signal that ended it.
 */
function start(args, out, { environment = {}, before = [] } = {}) {
  const [program, ...rest] = [...before, process.execPath, SHIM, ...args.split(' ')]
  const child = spawn(program, rest, { cwd: out, env: { ...process.env, ...environment } })
  endWithUs(child)
  const output = { stdout: '', stderr: '' }
  for (const name of ['stdout', 'stderr']) child[name].on('data', (text) => (output[name] += text))
  const ended = once(child, 'close').then(([code, signal]) => code ?? signal)
  return { child, output, ended }
}

/**
 * Ends a run with a signal 50 times, each at a random moment between its first message and its expected end. If the run
 * finishes before the signal, another moment is drawn. Rows that were already measured at this commit are not repeated.
 */
async function fiftySignals(out) {
  const commit = currentCommit()
  const rows = existsSync(ROWS) ? readJsonLines(ROWS).filter((row) => row.commit === commit) : []
  if (rows.length < COUNT) {
    const other = await startOther(out)
    const whole = start(SHORT, out)
    await once(whole.child.stderr, 'data')
    const wholeMs = await elapsedMs(() => whole.ended)
    for (let i = 1; i <= COUNT; i++) {
      if (rows.some((row) => row.row === i)) continue
      const random = Random.stream(SEED, `moments of row ${i}`)
      const signal = SIGNALS[i % SIGNALS.length]
      let ended
      do ended = await endAt(signal, Math.round(random.fraction() * wholeMs), wholeMs, out, other)
      while (ended.met && ended.during === AFTER_ITS_END)
      const row = { row: i, ...ended, commit }
      appendFileSync(ROWS, `${JSON.stringify(row)}\n`)
      rows.push(row)
    }
    await other.end()
  }
  rmSync(ROWS, { force: true })
  const missed = rows.filter(({ met }) => !met)
  const by = (key) =>
    Object.fromEntries([...Map.groupBy(rows, (row) => row[key])].map(([name, of]) => [name, of.length]))
  const figures = {
    rows: rows.length,
    asBefore: rows.length - missed.length,
    signals: by('signal'),
    during: by('during'),
  }
  return {
    figures: { ...figures, missed: missed.map(({ row }) => row) },
    met: rows.length === COUNT && missed.length === 0,
  }
}

async function endAt(signal, atMs, wholeMs, out, other) {
  const temporary = join(out, 'tmp')
  mkdirSync(temporary, { recursive: true })
  const { answer, left } = await withListings(async (mark) => {
    const environment = { ...mark, TMPDIR: temporary }
    rmSync(join(out, 'runs'), { recursive: true, force: true })
    const { child, ended } = start(SHORT, out, { environment })
    await once(child.stderr, 'data')
    await Promise.race([later(atMs), ended])
    const wasOver = child.exitCode !== null
    const during = wasOver ? AFTER_ITS_END : phaseOf(join(out, 'runs', 'latest'))
    child.kill(signal)
    const exit = await ended
    // After a catchable signal the run cleans up itself. After SIGKILL the next run or `ordeal clean` has to do it.
    if (signal === 'SIGKILL') await start('clean', out, { environment }).ended
    return { exit, during, wasOver }
  })
  const { exit, during, wasOver } = answer
  const files = readdirSync(temporary)
  const isRight = wasOver ? [0, 5].includes(exit) : [EXIT_CODES[signal], signal].includes(exit)
  const others = other.isUntouched()
  const met = isRight && others && files.length === 0 && Object.keys(left).length === 0
  return { met, signal, atMs, wholeMs: Math.round(wholeMs), during, exit, left, files, othersUntouched: others }
}

/** Returns how far the run has come, judging by the files in its folder. */
function phaseOf(folder) {
  if (existsSync(join(folder, 'record.json'))) return 'reporting'
  return statSync(join(folder, 'history.jsonl'), { throwIfNoEntry: false })?.size > 0 ? 'running' : 'starting'
}

/**
 * Starts a long run that stands for another user's cluster. It runs under a different host name, so its containers have
 * another host's labels.
 */
async function startOther(out) {
  const before = ['unshare', '--uts', 'sh', '-c', 'hostname another-host && exec "$@"', 'sh']
  const folder = join(out, 'other')
  const args = `run --system etcd --nodes 3 --nemesis none --time 60m --rate 5 --seed 1 --out ${folder}`
  const run = start(args, out, { before })
  const history = join(folder, 'latest', 'history.jsonl')
  const isOver = () => run.child.exitCode !== null
  while (!(existsSync(history) && readFileSync(history, 'utf8').includes('"type":"ok"')) && !isOver()) await later(200)
  const nodes = nodesOf(run.child.pid)
  const listing = () => JSON.stringify(nodes.map(stateOf))
  const first = listing()
  return {
    isUntouched: () => !isOver() && nodes.length === 3 && listing() === first,
    end: async () => {
      run.child.kill('SIGTERM')
      await run.ended
    },
  }
}

const BOTH = 'run --system etcd --nodes 3 --nemesis all --time 60s --json'
const SAMPLE_MS = 1_000

/**
 * Runs two clusters with all faults at the same time. Every second, the state of each node is sampled from outside: its
 * server process, its CPU limit, and its firewall rules and queues. That state must not change unless the node's own
 * run has a fault that explains the change. The case also requires that faults of the other run began or ended during
 * such quiet periods. Clocks are not covered, because they cannot be read from outside.
 */
async function sideBySide(out) {
  const runs = [1, 2].map((seed) => start(`${BOTH} --seed ${seed} --out ${join(out, `run${seed}`)}`, out))
  const samples = []
  const ended = Promise.all(runs.map((run) => run.ended))
  let isOver = false
  void ended.then(() => {
    isOver = true
  })
  while (!isOver) {
    const fromMs = Date.now()
    const states = runs.map(({ child }) => nodesOf(child.pid).map(stateOf))
    samples.push({ fromMs, toMs: Date.now(), states })
    await Promise.race([later(SAMPLE_MS), ended])
  }
  const exits = await ended
  const records = runs.map(({ output }) => (output.stdout.startsWith('{') ? JSON.parse(output.stdout) : undefined))
  const verdicts = records.map((record) => record?.verdict ?? 'none')
  if (records.includes(undefined))
    return { figures: { exits, errors: runs.map(({ output }) => output.stderr.slice(-400)) }, met: false }
  const found = records.map((record, i) => {
    const parts = ['n1', 'n2', 'n3'].flatMap((node, place) =>
      ['server', 'network'].map((part) =>
        changesWithoutCause(
          { ...record, faults: record.faults.filter((fault) => mayChange(fault, node, part)) },
          records[1 - i],
          samples.map(({ states, ...times }) => ({ ...times, state: states[i][place]?.[part] ?? 'none' })),
        ),
      ),
    )
    const total = (name) => sum(parts.map((part) => part[name]))
    return {
      quiet: total('quiet'),
      duringOtherFault: total('duringOtherFault'),
      changed: parts.flatMap(({ changed }) => changed),
    }
  })
  const inForce = records.map((record) => faultsIn(record, 'verified').length)
  const figures = {
    verdicts,
    exits,
    inForce,
    samples: samples.length,
    reasons: records.flatMap(({ reasons }) => reasons),
  }
  const isFine = found.every(({ changed, duringOtherFault }) => changed.length === 0 && duringOtherFault > 0)
  return { figures: { ...figures, nodes: found }, met: verdicts.every((verdict) => verdict === 'valid') && isFine }
}

export const CASES = { 'fifty-signals': fiftySignals, 'side-by-side': sideBySide }
