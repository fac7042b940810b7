/** Selects acceptance cases, runs them, and stores their results. */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { cpus, tmpdir, totalmem } from 'node:os'
import { join } from 'node:path'
import { ordealVersion } from '../../harness/execute/version.ts'
import { readSuite, storeResult } from './support/results.ts'

/** Returns the cases that the name selects. It is the name of a suite, the name of a case, or a prefix followed by `*`. */
export function casesNamed(suites, wanted) {
  const isWanted = (name) => (wanted.endsWith('*') ? name.startsWith(wanted.slice(0, -1)) : name === wanted)
  return Object.entries(suites).flatMap(([suite, cases]) =>
    Object.entries(cases)
      .filter(([name]) => suite === wanted || isWanted(name))
      .map(([name, run]) => ({ suite, name, run })),
  )
}

/**
 * Runs the cases one after another, and yields each result once it is stored in `folder`. A case that already has a result
 * for this commit yields that result without running, so an interrupted table resumes where it stopped.
 */
export async function* runCases(cases, folder, commit) {
  mkdirSync(folder, { recursive: true })
  for (const { suite, name, run } of cases) {
    const known = readSuite(folder, suite).find((result) => result.case === name && result.commit === commit)
    const result = known ?? (await measure(name, run, commit))
    if (known === undefined) storeResult(folder, suite, result)
    yield result
  }
}

/** Runs a case in a new temporary folder, which is kept only if the case misses its target or asks for that. */
async function measure(name, run, commit) {
  const out = mkdtempSync(join(tmpdir(), `ordeal-${name}-`))
  const { figures, met, keepsFiles } = await outcomeOf(run, out)
  if (met && !keepsFiles) rmSync(out, { recursive: true, force: true })
  else console.error(`${name} ${met ? 'has findings' : 'missed'}; its files are in ${out}`)
  const date = new Date().toISOString().slice(0, 10)
  const machine = `${cpus().length} cores, ${Math.round(totalmem() / 2 ** 30)} GiB, node ${process.version}`
  return { case: name, met, ...figures, ordeal: ordealVersion(), commit, date, machine }
}

/** A case that throws counts as missed, so that the remaining cases still run. */
async function outcomeOf(run, out) {
  try {
    return await run(out)
  } catch (error) {
    return { figures: { error: String(error.message).slice(-800) }, met: false }
  }
}
