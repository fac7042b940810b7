/**
 * Compares porcupine-ts with Porcupine (Go) on Porcupine's own test data and on generated histories. All cases share
 * one run of test/bench/porcupine, which alternates between two warm processes and keeps the best of 50 times. It needs
 * Go and its module proxy.
 */
import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { sumsOf, wrongOf } from '../../bench/porcupine/sums.ts'
import { ROOT } from '../support/ordeal.ts'

const RUNS = 50
const LOGS = { all: 102, legal: 23 }
/**
 * Over all etcd logs, porcupine-ts must be RATIO times as fast as Porcupine, and no log may take more than WORST_MS.
 */
const RATIO = 20
const WORST_MS = 2

let benched

/**
 * Runs the benchmark on the first call only. Its exit code is ignored, because the cases check the verdicts themselves.
 */
function bench() {
  if (benched !== undefined) return benched
  const script = join(ROOT, 'test/bench/porcupine/main.ts')
  const args = ['--conditions=ordeal-source', script, '--runs', `${RUNS}`, '--json']
  const { stdout, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8', maxBuffer: 1 << 28 })
  if (stdout === '') throw new Error(`the bench printed nothing: ${stderr}`)
  const { rows, machine, go, porcupine } = JSON.parse(stdout)
  benched = { rows, about: { timed: `warm, by turns, best of ${RUNS}`, cpu: machine, go, porcupine } }
  return benched
}

function etcdLogs() {
  const { rows, about } = bench()
  const logs = rows.filter(({ group }) => group === 'etcd')
  const sums = sumsOf(logs)
  const wrong = wrongOf(logs).map(({ name }) => name)
  const figures = {
    ...about,
    logs: sums.logs,
    legal: sums.legal,
    wrong,
    goMs: ms(sums.total.go),
    oursMs: ms(sums.total.ours),
    ratio: ratio(sums.total),
    worstMs: ms(sums.worst.ours),
    slower: sums.slower,
    slowerBy100us: sums.muchSlower,
    shortLogs: sums.short.logs,
    shortGoMs: ms(sums.short.go),
    shortOursMs: ms(sums.short.ours),
    goSteps: sums.steps.go,
    ourSteps: sums.steps.ours,
  }
  const isRight = wrong.length === 0 && sums.logs === LOGS.all && sums.legal === LOGS.legal
  const isFast = sums.total.go >= RATIO * sums.total.ours && figures.worstMs <= WORST_MS
  return { figures, met: isRight && isFast && sums.muchSlower === 0 && sums.short.ours <= sums.short.go }
}

/** Compares both checkers on the key-value histories. Both stop at the first key that is not linearizable. */
function kvLogs() {
  const { rows, about } = bench()
  const files = rows.filter(({ group }) => group === 'kv')
  const wrong = wrongOf(files).map(({ name }) => name)
  const slower = files.filter(({ go, ours }) => ours.ns > go.ns).map(({ name }) => name)
  const summaries = files.map(({ name, go, ours }) => {
    const verdict = ours.verdicts.join()
    return { name, verdict, goMs: ms(go.ns), oursMs: ms(ours.ns), ratio: ratio({ go: go.ns, ours: ours.ns }) }
  })
  return {
    figures: { ...about, wrong, slower, files: summaries },
    met: files.length > 0 && wrong.length === 0 && slower.length === 0,
  }
}

/**
 * Compares both checkers on generated register histories, where Porcupine's time grows fastest. Only the verdicts have
 * a target.
 */
function generatedLogs() {
  const { rows, about } = bench()
  const generated = rows.filter(({ group }) => group === 'generated')
  const wrong = wrongOf(generated).map(({ name }) => name)
  const differ = generated
    .filter(({ go, ours }) => !go.verdicts.includes('Unknown') && go.verdicts.join() !== ours.verdicts.join())
    .map(({ name }) => name)
  const histories = generated.map(({ name, go, ours }) => {
    const verdict = ours.verdicts.join()
    return { name, verdict, goMs: ms(go.ns), oursMs: ms(ours.ns), goMb: mb(go), oursMb: mb(ours) }
  })
  return { figures: { ...about, wrong, differ, histories }, met: wrong.length + differ.length === 0 }
}

function ms(ns) {
  return Number((ns / 1e6).toFixed(3))
}

function mb({ kilobytes }) {
  return Math.round(kilobytes / 1024)
}

function ratio({ go, ours }) {
  return Number((go / ours).toFixed(2))
}

export const CASES = { 'etcd-logs': etcdLogs, 'kv-logs': kvLogs, 'generated-logs': generatedLogs }
