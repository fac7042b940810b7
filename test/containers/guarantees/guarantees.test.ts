/**
 * Tests directed scenarios on a real etcd. A small scenario must hold. Without its message rules it must be reported as
 * not reached. A client that reports an unacknowledged write as failed must be caught.
 */

import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import type { ContainerSystem } from '../../../harness/contracts/container-system.ts'
import { resolveSettings } from '../../../harness/contracts/options.ts'
import type { DirectedScenario, Script, ScriptCommand } from '../../../harness/contracts/script.ts'
import { type AttemptSpec, SCRIPT_RECORD_FORMAT } from '../../../harness/core/results/script-record.ts'
import { writeSpec } from '../../../harness/run/attempt/attempt-files.ts'
import { runContainerAttempt } from '../../../harness/run/attempt/container-attempt.ts'
import { judgeStoredAttempt } from '../../../harness/run/attempt/judge-stored-attempt.ts'
import { tearDown } from '../../../harness/run/run-scenario.ts'
import { RunStore } from '../../../harness/run/store/store.ts'
import { startCluster } from '../../../harness/runtime/docker/cluster.ts'
import { connectEngine } from '../../../harness/runtime/docker/engine/engine.ts'
import { buildImage } from '../../../harness/runtime/docker/images/build-image.ts'
import { LINKS_IMAGE } from '../../../harness/runtime/docker/images/links-image.ts'
import { leaderCrashAfterCommit } from '../../../nemesis/scenarios/raft/leader-crash-after-commit.ts'
import { minorityWriteCommittedLater } from '../../../nemesis/scenarios/raft/minority-write-committed-later.ts'
import { etcd } from '../../../systems/etcd/system.ts'
import { describeWithEngine } from '../engine-gate.ts'

const VERSION = '3.7.3'
let image: string
let root: string

async function runAttempt(scenario: DirectedScenario, form: string, system: ContainerSystem = etcd) {
  const nodes = scenario.forms.find(({ name }) => name === form)?.nodes ?? 3
  const settings = { ...resolveSettings(etcd.options, { peers: 'proxied' }) }
  const spec: AttemptSpec = {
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
  writeSpec(store, spec)
  const cluster = await startCluster(system, {
    run: `guarantee-${process.pid}-${++attempts}`,
    nodes,
    settings,
    image,
    version: VERSION,
  })
  const parts = {
    scenario,
    system,
    spec,
    store,
    startedAt: new Date(),
    startMs: 0,
    versions: {},
    replay: '',
    monotonicNs: () => process.hrtime.bigint(),
    signal: new AbortController().signal,
  }
  await runContainerAttempt(parts, cluster).finally(() => tearDown({ store }, cluster))
  return judgeStoredAttempt(store.directory, { scenario, system }, etcd.raftLog).record
}
let attempts = 0

/** Returns the scenario with each of its script's commands passed through `change`. */
function changed(scenario: DirectedScenario, change: (command: ScriptCommand) => ScriptCommand): DirectedScenario {
  function* script(context: Parameters<DirectedScenario['script']>[0]): Script {
    const original = scenario.script(context)
    let step = original.next({ timeNs: 0 })
    while (step.done !== true) step = original.next(yield change(step.value))
  }
  return { ...scenario, script }
}

/** This system's client makes a typical mistake: it reports every unacknowledged write as failed. */
const REPORTS_INFO_AS_FAIL: ContainerSystem = {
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

describeWithEngine('scenarios on etcd', () => {
  beforeAll(async () => {
    const { docker } = await connectEngine()
    await buildImage(docker, LINKS_IMAGE)
    image = await buildImage(docker, etcd.image(VERSION))
    root = mkdtempSync(join(tmpdir(), 'ordeal-guarantees-'))
  }, 300_000)
  afterAll(() => rmSync(root, { recursive: true, force: true }))

  it('prove from logs and messages that an entry committed just before its leader died survives', async () => {
    const record = await runAttempt(leaderCrashAfterCommit, 'small')
    expect(record.facts.filter(({ status }) => status !== 'proved')).toEqual([])
    expect(record).toMatchObject({ outcome: 'held', verdict: 'valid' })
    expect(record.logs.length).toBeGreaterThan(1)
    expect(record.messages.length).toBeGreaterThan(3)
  }, 60_000)

  it('report "not reached" if the message rules are removed, because the followers then learn of the commit', async () => {
    const without = changed(leaderCrashAfterCommit, (command) =>
      command.do === 'rules' ? { ...command, rules: [] } : command,
    )
    const { outcome, facts, results } = await runAttempt(without, 'small')
    expect(outcome).toBe('not reached')
    const refuted = facts.filter(({ status }) => status === 'refuted').map(({ name }) => name)
    expect(refuted).toContain('commit-never-left-the-leader')
    expect(results[0]?.verdict).toBe('valid')
  }, 60_000)

  it('catch a client that reports an unacknowledged write as failed, and draw no conclusion from its report', async () => {
    const { verdict, facts, results } = await runAttempt(
      minorityWriteCommittedLater,
      'follower-wins',
      REPORTS_INFO_AS_FAIL,
    )
    expect(verdict).toBe('invalid')
    expect(results[0]).toMatchObject({ checker: 'linearizability', verdict: 'invalid' })
    expect(facts.find(({ name }) => name === 'write-not-acknowledged')?.status).toBe('unknown')
  }, 90_000)
})
