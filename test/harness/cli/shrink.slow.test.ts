import { readdirSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { run } from '../../../harness/run-from-code.ts'
import { ordealHere, temporaryFolder } from '../../support/ordeal-command.ts'
import { runCommand, UNPATCHED } from '../../support/patched-ordeal.ts'

/** A leader that is cut off goes on answering reads, so a partition of the leader shows a stale read. */
const LOCAL_READS =
  '--system raft-kv --set bug=leader-local-read --set check-quorum=off --rate 100 --deadline 200ms --seed 1'
const NOISY_PLAN = `
- { at: 0.5s, pause: follower, for: 200ms }
- { at: 1s, kill: follower, for: 200ms }
- { at: 4s, partition: leader, for: 3s }
- { at: 8s, pause: follower, for: 200ms }
`
const OWN_FAMILY = `
const grudge = ({ hit: [one], nodes }) => Object.fromEntries(nodes.map((node) => [node, node === one ? nodes.filter((each) => each !== one) : [one]]))
export default {
  type: 'mine',
  summary: 'cuts the leader off',
  needs: ['links'],
  targets: ['leader'],
  plan: (random, target) => ({ type: 'mine', target, parameters: {} }),
  apply: (applied) => [{ port: 'links', do: 'drop', fault: applied.id, grudge: grudge(applied) }],
  verify: (applied) => [{ port: 'links', grudge: grudge(applied) }],
  heal: ({ id }) => [{ port: 'links', do: 'restore', fault: id }],
}
`

function written(name, text) {
  const file = join(temporaryFolder(), name)
  writeFileSync(file, text)
  return file
}

async function invalidRun(nemesis = written('noisy.yaml', NOISY_PLAN), time = '9s') {
  const out = temporaryFolder()
  const ended = await ordealHere(['run', ...LOCAL_READS.split(' '), '--nemesis', nemesis, '--time', time, '--out', out])
  expect(ended.exitCode, ended.stdout + ended.stderr).toBe(1)
  return { out, folder: realpathSync(join(out, 'latest')) }
}

async function shrunk(folder, out) {
  const { exitCode, stdout, stderr } = await ordealHere(['shrink', folder, '--out', out, '--time', '10m', '--json'])
  expect(exitCode, stderr).toBe(0)
  return JSON.parse(stdout)
}

/** Runs the printed command and the printed test, and expects the very history of the example that was kept. */
async function expectToRepeat({ command, folder, test }) {
  const out = temporaryFolder()
  const { exitCode, stderr } = await ordealHere([
    ...command.split(' ').slice(1),
    '--out',
    out,
    '--expect',
    'invalid:stale-read',
  ])
  expect(exitCode, stderr).toBe(0)
  expect(readFileSync(join(out, 'latest/history.jsonl')).equals(readFileSync(join(folder, 'history.jsonl')))).toBe(true)
  const options = new Function('scenario', `return ${test.replace(/^import.*\s+/, '')}`)((_, given) => given)
  const { directory } = await run({ ...options, out, stopOnViolation: true, expect: 'invalid:stale-read' })
  expect(readFileSync(join(directory, 'history.jsonl')).equals(readFileSync(join(folder, 'history.jsonl')))).toBe(true)
}

describe('ordeal shrink on the folder of a run', { timeout: 120_000 }, () => {
  it('writes the one step that matters, with a command that fails again, and keeps no other try', async () => {
    const { out, folder } = await invalidRun()
    const filesBefore = readdirSync(folder)
    const result = await shrunk(join(out, 'latest'), out)
    expect(result).toMatchObject({
      original: folder,
      before: { faults: 4, timeNs: 9e9 },
      after: { faults: 1 },
      ended: 'complete',
    })
    expect(result.after.timeNs).toBeLessThan(5e9)
    expect(readFileSync(join(out, 'latest/shrunk.yaml'), 'utf8')).toMatch(
      /^time: .*\nsteps:\n {2}- \{ at: \S+, partition: leader, .*\}\n\n# Shrunk from/,
    )
    expect(readdirSync(out).sort()).toEqual([
      'index.html',
      'latest',
      'raft-kv-register-noisy',
      'raft-kv-register-shrunk',
    ])
    expect(readdirSync(join(out, 'raft-kv-register-shrunk'))).toHaveLength(2)
    expect(readdirSync(folder)).toEqual(filesBefore)
    await expectToRepeat(result)
    expect((await ordealHere(['run', result.folder, '--out', temporaryFolder()])).exitCode).toBe(1)
  })

  it('shrinks the random faults of a user’s family whose file is gone, in a run that wrote no plan', async () => {
    const family = written('mine.mjs', OWN_FAMILY)
    const { out, folder } = await invalidRun(family, '14s')
    for (const file of [family, join(folder, 'plan.yaml'), join(folder, 'plan.sha256')]) rmSync(file)
    const result = await shrunk(folder, out)
    expect([result.before.faults, result.after.faults]).toEqual([3, 1])
    expect(result.plan).toMatch(/families: \[\.\/nemeses\/mine\.mjs\]\n.*\n.* mine: leader/)
    await expectToRepeat(result)
  })

  it('keeps the best plan so far after Ctrl-C, and removes the other tries', async () => {
    const [{ folder }, out] = [await invalidRun(), temporaryFolder()]
    const { exitCode, stderr } = await runCommand(UNPATCHED, ['shrink', folder, '--out', out], (text, kill) => {
      if (text.includes('best so far')) kill('SIGINT')
    })
    expect([exitCode, stderr]).toEqual([130, expect.stringMatching(/SIGINT: .*stays in .*shrunk\.yaml/)])
    expect(readFileSync(join(out, 'latest/shrunk.yaml'), 'utf8')).toContain('partition: leader')
    expect(readdirSync(out).sort()).toEqual(['index.html', 'latest', 'raft-kv-register-shrunk'])
  })

  it('refuses an anomaly that the run lacks and a budget without a try, and writes nothing', async () => {
    const [{ folder }, out] = [await invalidRun(), temporaryFolder()]
    const refusal = async (...args) => {
      const { exitCode, stderr } = await ordealHere(['shrink', folder, '--out', out, ...args])
      return `${exitCode} ${stderr.replaceAll(/\s+/g, ' ')}`
    }
    expect(await refusal('--anomaly', 'stale-red')).toMatch(/^2 .*UNKNOWN_NAME.*stale-read/)
    expect(await refusal('--time', '1ms')).toMatch(/^2 .*too short for a single try \(NOT_REPRODUCED\)/)
    expect(readdirSync(out)).toEqual([])
  })

  it('refuses a valid run', async () => {
    const out = temporaryFolder()
    await ordealHere(['run', '--nemesis', 'none', '--time', '1s', '--rate', '100', '--out', out])
    expect(await ordealHere(['shrink', join(out, 'latest')])).toMatchObject({
      exitCode: 2,
      stderr: expect.stringContaining('NOTHING_TO_SHRINK'),
    })
  })
})
