/**
 * The guarantees on a real etcd: one small scenario held; the same with its rule planted wrong, which must then be called not
 * reached; and a client that calls an unacknowledged write a failure, which must be found out.
 */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import type { ContainerSystem } from '../../../harness/contracts/container-system.ts'
import { resolveSettings } from '../../../harness/contracts/options.ts'
import type { DirectedScenario, Script, ScriptCommand } from '../../../harness/contracts/script.ts'
import { SCRIPT_RECORD_FORMAT, type ScriptPlan } from '../../../harness/core/results/script-record.ts'
import { leaderCrashAfterCommit } from '../../../harness/directed/leader-crash-after-commit.ts'
import { minorityWriteCommittedLater } from '../../../harness/directed/minority-write-committed-later.ts'
import { writePlan } from '../../../harness/run/directed/attempt-files.ts'
import { runContainerAttempt } from '../../../harness/run/directed/container-attempt.ts'
import { judgeStoredAttempt } from '../../../harness/run/directed/judge-stored-attempt.ts'
import { RunStore } from '../../../harness/run/store.ts'
import { startCluster } from '../../../harness/runtime/docker/cluster.ts'
import { connectEngine } from '../../../harness/runtime/docker/engine/engine.ts'
import { buildImage } from '../../../harness/runtime/docker/images/build-image.ts'
import { LINKS_IMAGE } from '../../../harness/runtime/docker/images/links-image.ts'
import { etcd } from '../../../systems/etcd/system.ts'
import { describeWithEngine } from '../engine-gate.ts'

const VERSION = '3.7.3'
let image: string
let root: string

async function play(scenario: DirectedScenario, form: string, system: ContainerSystem = etcd) {
  const nodes = scenario.forms.find(({ name }) => name === form)?.nodes ?? 3
  const settings = { ...resolveSettings(etcd.options, { peers: 'proxied' }) }
  const plan: ScriptPlan = {
    format: SCRIPT_RECORD_FORMAT,
    scenario: scenario.name,
    form,
    system: 'etcd',
    version: VERSION,
    settings,
    nodes,
    attempt: 1,
  }
  const store = RunStore.createNamed(root, scenario.name, 'try1', new Date())
  writePlan(store, plan)
  await runContainerAttempt({
    scenario,
    plan,
    store,
    startedAt: new Date(),
    start: () =>
      startCluster(system, { run: `guarantee-${process.pid}-${++plays}`, nodes, settings, image, version: VERSION }),
    versions: {},
    replay: '',
    monotonicNs: () => process.hrtime.bigint(),
    signal: new AbortController().signal,
  })
  return judgeStoredAttempt(store.directory, scenario, etcd.raftLog).record
}
let plays = 0

/** The script with some of its commands changed. */
function changed(scenario: DirectedScenario, change: (command: ScriptCommand) => ScriptCommand): DirectedScenario {
  function* script(context: Parameters<DirectedScenario['script']>[0]): Script {
    const original = scenario.script(context)
    let step = original.next({ timeNs: 0 })
    while (step.done !== true) step = original.next(yield change(step.value))
  }
  return { ...scenario, script }
}

/** A client of the kind that users write: what was not acknowledged has failed. */
const LYING: ContainerSystem = {
  ...etcd,
  open: (node, settings) => {
    const client = etcd.open(node, settings)
    return {
      close: () => client.close(),
      invoke: async (request, deadlineMs) => {
        const completion = await client.invoke(request, deadlineMs)
        return completion.type === 'info' ? { ...completion, type: 'fail' } : completion
      },
    }
  },
}

describeWithEngine('guarantees on etcd', () => {
  beforeAll(async () => {
    const { docker } = await connectEngine()
    await buildImage(docker, LINKS_IMAGE)
    image = await buildImage(docker, etcd.image(VERSION))
    root = mkdtempSync(join(tmpdir(), 'ordeal-guarantees-'))
  }, 300_000)
  afterAll(() => rmSync(root, { recursive: true, force: true }))

  it('an entry committed just before its leader died survives, proved by logs and messages', async () => {
    const record = await play(leaderCrashAfterCommit, 'small')
    expect(record.facts.filter(({ status }) => status !== 'proved')).toEqual([])
    expect(record).toMatchObject({ outcome: 'held', verdict: 'valid' })
    expect(record.logs.length).toBeGreaterThan(1)
    expect(record.messages.length).toBeGreaterThan(3)
  }, 60_000)

  it('a rule planted wrong is not reached: the followers learned of the commit', async () => {
    const without = changed(leaderCrashAfterCommit, (command) =>
      command.do === 'rules' ? { ...command, rules: [] } : command,
    )
    const { outcome, facts, results } = await play(without, 'small')
    expect(outcome).toBe('not reached')
    const refuted = facts.filter(({ status }) => status === 'refuted').map(({ name }) => name)
    expect(refuted).toContain('commit-never-left-the-leader')
    expect(results[0]?.verdict).toBe('valid')
  }, 60_000)

  it('a client that calls an unacknowledged write a failure is found out by the checker, and nothing is concluded from it', async () => {
    const { verdict, facts, results } = await play(minorityWriteCommittedLater, 'follower-wins', LYING)
    expect(verdict).toBe('invalid')
    expect(results[0]).toMatchObject({ checker: 'linearizability', verdict: 'invalid' })
    expect(facts.find(({ name }) => name === 'write-not-acknowledged')?.status).toBe('unknown')
  }, 90_000)
})
