/**
 * A property over seeded samples: a folder gets its live verdict from `ordeal check` and from its repetition, and
 * `ordeal report` leaves its reports unchanged. STORED_SAMPLES=200 draws more samples.
 */
import { readFileSync, realpathSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { Random } from '../../../harness/core/random.ts'
import { prepareAttempts } from '../../../harness/execute/guarantees/prepare-attempts.ts'
import { ordeal, ordealHere } from '../../support/ordeal-command.ts'
import { renamedSystem, withFiles } from '../../support/plan-runs.ts'

const SAMPLES = Number(process.env.STORED_SAMPLES ?? 6)
const BUGS = ['none', 'none', 'ack-on-leader-write', 'log-before-fsync', 'vote-without-log-check']
const FORMS = prepareAttempts([], { system: 'raft-kv' }, 0)

/** The kinds take turns, and the first three of every twelve samples have a plugin, so six have every combination. */
const hasPlugin = (seed) => seed % 12 < 3

/** A scenario that names its systems refuses the plugin. */
function drawForm(random, seed) {
  const { spec, scenario } = random.pick(FORMS)
  return hasPlugin(seed) && scenario.systems !== undefined ? drawForm(random, seed) : `${spec.scenario}:${spec.form}`
}

const COMMANDS = [
  (random, seed) =>
    `run --seed ${seed} --time 5s --rate 30 --nodes 3 --workload ${random.pick(['register', 'set', 'append'])} ` +
    `--nemesis ${random.pick(['none', 'kill', 'pause:leader', 'partition', 'power'])} ` +
    `--set ${random.pick([`bug=${random.pick(BUGS)}`, 'reads=serializable'])}`,
  (random, seed) => `guarantees ${drawForm(random, seed)} --seed ${seed} --set bug=${random.pick(BUGS)}`,
  (random, seed) => `explore --first-seed ${seed} --seeds 1 --workers 1 --keep --set bug=${random.pick(BUGS)}`,
]

const samples = Array.from({ length: SAMPLES }, (_, seed) => [
  COMMANDS[seed % COMMANDS.length](Random.stream(seed, 'sample'), seed),
  hasPlugin(seed) ? 'a plugin' : 'raft-kv',
])

const read = (folder, ...files) => files.map((file) => readFileSync(join(folder, file), 'utf8'))

function judgement({ exitCode, stderr }, json) {
  expect([0, 1, 5], stderr).toContain(exitCode)
  const { verdict, results, facts } = JSON.parse(json)
  const rows = results.map(({ checker, verdict, anomalies }) => [checker, verdict, anomalies.map(({ name }) => name)])
  return { exitCode, verdict, facts, rows: rows.sort() }
}

describe('a stored folder', () => {
  it.each(samples)('of `%s` on %s keeps its verdict and its reports', async (command, system) => {
    const path = withFiles({ 'mine.mjs': renamedSystem('raft-kv') })
    // Only child processes load the plugin, so this process opens the folder without knowing its system.
    const [execute, tested] = system === 'a plugin' ? [ordeal, path('mine.mjs')] : [ordealHere, system]
    const first = await execute([...command.split(' '), '--system', tested, '--out', path('first')])
    expect([0, 1, 5], first.stderr).toContain(first.exitCode)
    rmSync(path('mine.mjs'))
    const folder = realpathSync(path('first/latest'))
    const live = judgement(first, ...read(folder, 'record.json'))

    // The check of an attempt loads its plugin.
    const checked = await (command.startsWith('guarantees') ? execute : ordealHere)(['check', folder, '--json'])
    expect(judgement(checked, checked.stdout)).toEqual(live)

    const repeated = await execute(['run', folder, '--json', '--out', path('again')])
    expect(judgement(repeated, repeated.stdout)).toEqual(live)
    const kept = ['history.jsonl', ...(system === 'a plugin' ? ['plugins/mine.mjs'] : [])]
    expect(read(path('again/latest'), ...kept)).toEqual(read(folder, ...kept))

    const reports = ['report.html', 'junit.xml']
    const before = read(folder, ...reports)
    for (const file of reports) rmSync(join(folder, file))
    await ordealHere(['report', folder])
    expect(read(folder, ...reports)).toEqual(before)
  })
})
