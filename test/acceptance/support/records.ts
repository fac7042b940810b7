/**
 * Helpers for acceptance cases that run ordeal with `--json`, and extract anomalies, faults and counts from the run
 * record that it prints.
 */
import { readFileSync } from 'node:fs'
import { ordeal } from './ordeal.ts'

/** Runs ordeal with `--json`. Throws if it prints no record, which makes the case count as missed. */
export function recorded(args, out, environment) {
  const run = ordeal(`${args} --json`, out, environment)
  if (run.record === undefined) throw new Error(`exit code ${run.status}: ${run.stderr.slice(-400)}`)
  return run
}

/** Builds the images, named as in `etcd:3.5.16`, unless the engine already has them. */
export function buildImages(names, out) {
  const { status, stderr } = ordeal(`images build ${names.join(' ')}`, out)
  if (status !== 0) throw new Error(stderr)
}

/** Turns `SYSTEM:VERSION` into arguments of ordeal, after building the image if the system runs in containers. */
export function systemArgs(image, out) {
  if (!image.startsWith('postgres-local')) buildImages([image], out)
  return `--system ${image.replace(':', ' --version ')}`
}

/** Returns one case for each seed, named `NAME-SEED`. */
export function bySeed(name, caseOf, seeds = [1, 2, 3]) {
  return Object.fromEntries(seeds.map((seed) => [`${name}-${seed}`, caseOf(seed)]))
}

export function readJsonLines(path) {
  const lines = readFileSync(path, 'utf8').split('\n').filter(Boolean)
  return lines.map((line) => JSON.parse(line))
}

export function resultOf({ results }, checker) {
  return results.find((result) => result.checker === checker)
}

/** Returns the names of the anomalies that any checker found, each name once. */
export function anomalyNames({ results }) {
  return [...new Set(results.flatMap(({ anomalies }) => anomalies.map(({ name }) => name)))]
}

export function operationCount({ counts: { all } }) {
  return all.ok + all.fail + all.info
}

/**
 * Returns the faults of a run that reached this phase of their life cycle. For example, `verified` means that a fault
 * was measured to be in force.
 */
export function faultsIn({ faults }, phase) {
  return faults.filter(({ phases }) => phases[phase] !== undefined)
}

/** Returns the wall-clock offsets that were read back from the nodes' processes while clock faults were in force. */
export function clockOffsetsMs(record) {
  const clocks = faultsIn(record, 'verified').flatMap(({ detail }) =>
    detail.flatMap((nodes) => Object.values(nodes).flat()),
  )
  return clocks.map(({ offsetMs }) => offsetMs)
}
