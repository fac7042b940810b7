/** Measures how many defects a campaign finds that its drawing and its monitors were not written for. */
import { spawnSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { unpackCommit } from '../support/earlier-commit.ts'
import { recorded } from '../support/records.ts'
import { UNSEEN_DEFECTS } from './unseen-defects.ts'

const SEEDS = 2_000
const FOUND_LEAST = 13

/** A defect is found only if a seed is invalid with it, and valid without it. */
export function unseenRound(out) {
  const copy = unpackCommit('HEAD', out)
  const rows = UNSEEN_DEFECTS.map(({ name, edits }) => {
    const { failing, unknown } = withEdits(copy, edits, () => search(copy, out))
    if (failing === undefined) return { name, found: false, unknown }
    const { seed, workload, anomaly } = failing
    const healthy = recorded(`explore --first-seed ${seed} --seeds 1`, out).record.verdict
    return { name, found: healthy === 'valid', seed, healthy, workload, anomaly, unknown }
  })
  const found = rows.filter((row) => row.found).length
  return { figures: { found, of: rows.length, seeds: SEEDS, rows }, met: found >= FOUND_LEAST }
}

/** Returns the first invalid seed. An unknown one proves nothing, so it is only listed, and the search continues. */
function search(root, out) {
  const unknown = []
  for (let from = 0; from < SEEDS; from = unknown.at(-1) + 1) {
    const failing = firstFailure(root, from, out)
    if (failing?.verdict !== 'unknown') return { failing, unknown }
    unknown.push(failing.seed)
  }
  return { unknown }
}

function firstFailure(root, from, out) {
  const seeds = ['--first-seed', from, '--seeds', SEEDS - from]
  const args = [join(root, 'harness', 'cli', 'ordeal.js'), 'explore', ...seeds, '--until-failure', '--json']
  const { stdout, stderr } = spawnSync(process.execPath, args, { cwd: out, encoding: 'utf8', maxBuffer: 1 << 28 })
  if (stdout === '') throw new Error(stderr.slice(-400))
  return JSON.parse(stdout).failing[0]
}

function withEdits(root, edits, action) {
  const originals = new Map(edits.map(({ file }) => [file, readFileSync(join(root, file), 'utf8')]))
  for (const { file, from, to } of edits) {
    const parts = readFileSync(join(root, file), 'utf8').split(from)
    if (parts.length !== 2) throw new Error(`${file} has this text ${parts.length - 1} times instead of once: ${from}`)
    writeFileSync(join(root, file), parts.join(to))
  }
  const result = action()
  for (const [file, text] of originals) writeFileSync(join(root, file), text)
  return result
}
