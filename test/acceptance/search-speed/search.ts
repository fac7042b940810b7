/** Makes one blind search with this build or with release 0.8.0, and measures it from its journal, which both write alike. */
import { spawnSync } from 'node:child_process'
import { globSync, readFileSync, writeFileSync } from 'node:fs'
import { cpus } from 'node:os'
import { join } from 'node:path'
import { rounded } from '../../bench/numbers.ts'
import { unpackCommit } from '../support/earlier-commit.ts'
import { readJsonLines } from '../support/records.ts'

const RELEASE = '184e1c73'
/** Short searches from other seeds are for tuning. Give ACCEPTANCE_RESULTS too, so that they replace no published figure. */
const MINUTES = Number(process.env.SEARCH_MINUTES ?? 20)
/** This seed begins a cycle of draws in both builds. */
const FIRST_SEED = process.env.SEARCH_SEED ?? '3333000'
const TICKS_A_SECOND = 100

/** The release counts confirmed faults, but does not store their number. One more field changes nothing else. */
export function releaseIn(out) {
  const folder = unpackCommit(RELEASE, out)
  const file = join(folder, 'harness/suite/exploration/draw-runner.ts')
  writeFileSync(file, readFileSync(file, 'utf8').replace('inForce:', 'confirmed: confirmed.length, inForce:'))
  return folder
}

export function search(root, subject, out) {
  const explore = (...more) =>
    spawnSync(process.execPath, [join(root, 'harness/cli/ordeal.js'), 'explore', ...subject, '--power-loss', ...more], {
      cwd: out,
      stdio: ['ignore', 2, 2],
    })
  // Images are built before the budget begins. A first search of 1 ms builds them, so that their cost is not measured.
  explore('--budget=1ms', '--out=images')
  const before = clocks()
  explore(`--budget=${MINUTES}m`, `--first-seed=${FIRST_SEED}`, '--out=search')
  const after = clocks()
  const [journal] = globSync('search/*/journal.jsonl', { cwd: out })
  const share = (part) => rounded((after[part] - before[part]) / (after.all - before.all), 2)
  const processors = { busy: share('busy'), ordeal: share('children') }
  return {
    minutes: MINUTES,
    firstSeed: Number(FIRST_SEED),
    ...figuresOf(readJsonLines(join(out, journal))),
    processors,
  }
}

/** Returns seconds of processor time. The `children` of this process are ordeal and its clients, but not the servers. */
function clocks() {
  const total = (pick) => sum(cpus().map(({ times }) => pick(times))) / 1000
  const all = total((times) => sum(Object.values(times)))
  const fields = readFileSync('/proc/self/stat', 'utf8').split(') ')[1].split(' ')
  return { all, busy: all - total(({ idle }) => idle), children: (+fields[13] + +fields[14]) / TICKS_A_SECOND }
}

function figuresOf(lines) {
  const entries = lines.filter((line) => 'seed' in line)
  const isFirst = (entry) => entries.find(({ seed }) => seed === entry.seed) === entry
  const draws = entries.filter((entry) => isFirst(entry) && !entry.cutOff)
  const byKind = Map.groupBy(entries, (entry) => (isFirst(entry) ? kindOf(entry) : 'follow-up'))
  const spent = [...byKind].map(([kind, alike]) => [
    kind,
    {
      seconds: Math.round(sum(alike.map(({ seconds }) => seconds))),
      ...(kind !== 'follow-up' && {
        mainSeconds: Math.round(sum(alike.map(({ draw }) => draw?.clientSeconds))),
        faults: sum(alike.map(({ draw }) => draw?.confirmed)),
      }),
    },
  ])
  return {
    draws: draws.length,
    concluded: draws.filter(({ status }) => status === 'passed' || status === 'failed').length,
    faultsAnHour: Math.round((sum(draws.map(({ draw }) => draw?.confirmed)) * 60) / MINUTES),
    spent: Object.fromEntries(spent),
    findings: findingsIn(lines),
  }
}

function kindOf({ draw }) {
  if (draw === undefined) return 'unjudged'
  if (draw.test.form !== undefined) return 'form'
  return /^(aimed|file-points|log-points)/.exec(draw.test.faults[0])?.[0] ?? 'families'
}

/** The journal has the time on the clock after each entry. The release does not, so there the seconds of its draws add up. */
function findingsIn(lines) {
  const found = new Map()
  let seconds = 0
  for (const [i, entry] of lines.entries()) {
    seconds = (lines[i + 1]?.spentMs ?? 1000 * (seconds + (entry.seconds ?? 0))) / 1000
    for (const { name, unspecified, isAfterStrictLoss, isOfObservation } of entry.draw?.findings ?? []) {
      const finding = {
        name,
        workload: entry.draw.test.workload,
        by: kindOf(entry),
        ...(unspecified && { isUnspecified: true }),
        ...(isAfterStrictLoss && { isAfterStrictLoss }),
        ...(isOfObservation && { isOfObservation }),
      }
      const key = JSON.stringify(finding)
      if (!found.has(key)) found.set(key, { ...finding, seed: entry.seed, seconds: Math.round(seconds) })
    }
  }
  return [...found.values()]
}

function sum(numbers) {
  return numbers.reduce((total, each = 0) => total + each, 0)
}
