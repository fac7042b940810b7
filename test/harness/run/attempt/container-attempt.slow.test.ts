import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join, resolve } from 'node:path'
import { afterAll, beforeEach, describe, expect, it, vi } from 'vitest'
import { CommandClient } from '../../../../harness/command-client/command-client.ts'
import {
  type DirectedScenario,
  NotReached,
  type Script,
  type ScriptContext,
} from '../../../../harness/contracts/script.ts'
import { kill, leaderAmong, ready, start, succeed } from '../../../../harness/contracts/script-steps.ts'
import { EnvironmentError } from '../../../../harness/core/errors.ts'
import type { FactStatus } from '../../../../harness/core/fact.ts'
import { type AttemptSpec, SCRIPT_RECORD_FORMAT } from '../../../../harness/core/results/script-record.ts'
import { executeAttempt } from '../../../../harness/execute/guarantees/container-attempts.ts'
import { readAttempt } from '../../../../harness/run/attempt/attempt-files.ts'
import { judgeStoredAttempt } from '../../../../harness/run/attempt/judge-stored-attempt.ts'
import { storedKind } from '../../../../harness/run/store/store.ts'
import { startServers } from '../../../../harness/runtime/start.ts'
import { etcd } from '../../../../systems/etcd/system.ts'
import { NOTATION_READER, type ScriptCluster, scriptCluster } from '../../../support/script-cluster.ts'

vi.mock('../../../../harness/runtime/start.ts')

const root = mkdtempSync(join(tmpdir(), 'ordeal-attempt-'))
afterAll(() => rmSync(root, { recursive: true }))

const WRITE = { f: 'write', key: 'k', value: 2 }

function* sampleScript({ nodes, tell }: ScriptContext): Script {
  yield* ready(nodes, 1_000)
  const { node } = yield* leaderAmong(nodes, 0, 1_000)
  tell.role('L', node)
  tell.number('T', 1)
  tell.number('i', 1)
  tell.moment('killed n2', yield* kill('n2'))
  const { operation } = yield* succeed(node, WRITE, 1_000)
  tell.operation('write', operation)
  yield* start('n2')
}

function scenario(
  script: DirectedScenario['script'],
  reached: FactStatus = 'proved',
  held: FactStatus = 'proved',
): DirectedScenario {
  return {
    name: 'sample',
    summary: 'a sample',
    forms: [],
    functions: ['write', 'read'],
    script,
    facts: (notes, { raft }) => [
      { name: 'there', kind: 'reached', status: reached, sentence: `L is ${notes.roles['L']}`, proofs: [] },
      { name: 'kept', kind: 'held', status: held, sentence: `${raft.members[0]?.events.length} events`, proofs: [] },
    ],
  }
}

function execute(directed: DirectedScenario, more = {}, traits = {}, observer = {}) {
  const spec: AttemptSpec = {
    format: SCRIPT_RECORD_FORMAT,
    scenario: 'sample',
    form: 'only',
    system: 'register',
    settings: {},
    nodes: 3,
    attempt: 1,
    ...more,
  }
  const system = { ...etcd, raftLog: NOTATION_READER, ...traits }
  return executeAttempt({ scenario: directed, system, spec }, 'sample', root, observer)
}

/** Returns the first try, which runs on the given cluster. */
async function attempt(directed: DirectedScenario, cluster: ScriptCluster = scriptCluster(3), more = {}) {
  vi.mocked(startServers).mockResolvedValueOnce(cluster)
  const [{ record, folder }] = await execute(directed, more)
  const { history } = judgeStoredAttempt(folder, { scenario: directed, system: etcd }, NOTATION_READER)
  return { record, history, directory: resolve(folder), cluster }
}

beforeEach(() => {
  vi.mocked(startServers)
    .mockReset()
    .mockImplementation(async () => scriptCluster(3))
})

describe('the tries of an attempt', () => {
  it.each([
    ['refuted', 'proved', [1, 2, 3, 4, 5]],
    ['proved', 'proved', [1]],
    ['proved', 'refuted', [1]],
    ['proved', 'unknown', [1]],
  ])('whose situation is %s and whose guarantee is %s are %j', async (reached, held, numbers) => {
    const tries = await execute(scenario(sampleScript, reached, held))
    expect(tries.map(({ record }) => record.plan.attempt)).toEqual(numbers)
  })

  it('end at an error in the set-up of the cluster, which is removed', async () => {
    const cluster = { ...scriptCluster(3), leaderProblem: () => Promise.reject(new Error('no engine')) }
    await expect(attempt(scenario(sampleScript), cluster)).rejects.toThrow('no engine')
    expect([cluster.stopped(), startServers.mock.calls.length]).toEqual([true, 1])
  })

  it('keep the stderr of client programs, and count their crashes', async () => {
    const cluster = scriptCluster(3)
    const programs = [new CommandClient(['sh', '-c', 'read line; echo broken >&2; exit 7'], process.env, '')]
    const open = (node) => programs.pop() ?? cluster.open(node)
    const reading = scenario(function* () {
      yield* succeed('n1', { f: 'read', key: 'k', value: null }, 5_000)
    })
    const { record, directory } = await attempt(reading, { ...cluster, open })
    expect(record.warnings).toEqual([expect.stringContaining('1 of 1 client processes crashed')])
    expect(readFileSync(join(directory, 'clients/n1.log'), 'utf8')).toContain('broken')
  })

  it.each([
    [{ reportsStatus: true }, true],
    [{}, false],
  ])('on a system with %j warn that no status showed a leader: %s', async (traits, warns) => {
    const messages = []
    await execute(scenario(sampleScript), {}, traits, { onMessage: (line) => messages.push(line) })
    expect(messages.some((line) => line.includes('could not check the elections:\n  no node'))).toBe(warns)
  })

  it('say if a clock fault may have missed its node', async () => {
    const cluster = { ...scriptCluster(3), clockDoubts: async () => ['n1 ran without its helper'] }
    const { record } = await attempt(scenario(sampleScript), cluster)
    expect(record).toMatchObject({ verdict: 'unknown', stopped: 'n1 ran without its helper' })
  })
})

describe('the watch on the servers of an attempt', () => {
  /** Reports every kill as an engine does, also ordeal's own before it copies the logs. n3 crashes at the first start. */
  function watched(crashes: boolean, log = 'serving\npanic: bad index\n'): ScriptCluster {
    const cluster = scriptCluster(3)
    const watchers = []
    const report = (change, node) => {
      const ending = { how: 'exit code 2', stamps: { fromMs: 0, toMs: Infinity } }
      for (const [{ on }, notify] of watchers) if (on === change) notify({ node, ending })
    }
    async function perform(step) {
      if (step.do === 'kill') report('exit', 'n2')
      if (step.do === 'start' && crashes) report('exit', 'n3')
      await cluster.ports.perform(step)
    }
    return {
      ...cluster,
      ports: { ...cluster.ports, perform },
      watch: (...watcher) => watchers.push(watcher) > 0,
      saveRaftLogs(directory) {
        for (const node of cluster.nodes) report('exit', node)
        return cluster.saveRaftLogs(directory)
      },
      async saveLogs(directory) {
        mkdirSync(join(directory, 'n3'), { recursive: true })
        writeFileSync(join(directory, 'n3/server.log'), log)
      },
    }
  }

  it("expects the script's kills, and ordeal's own at the end", async () => {
    const { record } = await attempt(scenario(sampleScript), watched(false, 'serving\n'))
    expect([record.verdict, record.exits, record.notChecked]).toEqual(['valid', undefined, undefined])
  })

  it('quotes a crash in the error of a script that gives up', async () => {
    const givingUp = scenario(function* (context) {
      yield* sampleScript(context)
      throw new EnvironmentError('NOT_JOINED', 'n3 probably never joined')
    })
    await expect(attempt(givingUp, watched(true))).rejects.toThrow(/never joined\nn3 exited at .*panic: bad index/s)
  })

  it('starts a crashed server again if the user accepts exits', async () => {
    const cluster = watched(true)
    const perform = vi.spyOn(cluster.ports, 'perform')
    await attempt(scenario(sampleScript), cluster, { accept: 'unexpected-exit' })
    expect(perform).toHaveBeenCalledWith({ port: 'process', do: 'start', nodes: expect.arrayContaining(['n3']) })
  })

  it.each([
    [{ failsOnCrash: false }, 'valid'],
    [{}, 'unknown'],
  ])('shows a crash in the log of a server that did not exit, and with %j is %s', async (options, verdict) => {
    const { record, directory } = await attempt(scenario(sampleScript), watched(false), options)
    expect(record).toMatchObject({ verdict, outcome: 'held', crashes: { found: [{ error: 'bad index' }] } })
    for (const file of ['report.html', 'junit.xml'])
      expect(readFileSync(join(directory, file), 'utf8')).toContain('n3, once: bad index')
    expect(record.replay.includes('--no-fail-on-crash')).toBe(verdict === 'valid')
  })

  it('quotes the saved log of a server that crashed, and allows no other try', async () => {
    const { record } = await attempt(scenario(sampleScript, 'refuted'), watched(true))
    expect(record.doubts.at(-1).code).toBe('crash')
    expect(record.doubts.at(-2)).toEqual({
      code: 'unexpected-exit',
      sentence: expect.stringMatching(/^n3 exited at .* with exit code 2/),
      log: { node: 'n3', lines: ['serving', 'panic: bad index'] },
    })
    expect(startServers).toHaveBeenCalledOnce()
  })
})

describe('an attempt in containers', () => {
  it('executes the verbs of plans, and heals what they and the commands leave in force', async () => {
    const { record, history, cluster } = await attempt(
      scenario(function* ({ t }) {
        yield* kill('n2')
        yield* t.pause('n3', { for: '20ms', background: true })
        yield* t.heal('n2')
        yield* t.isolate('n1')
      }),
    )
    const healed = [...history.ops()].filter(({ value }) => value?.phase === 'healed').map(({ f }) => f)
    expect([record.outcome, healed.toSorted(), cluster.opened()]).toEqual(['held', ['kill', 'partition', 'pause'], 0])
  })

  it('is judged from its files: the facts from notes and evidence, and the client history by the checker', async () => {
    const { record, directory, cluster } = await attempt(scenario(sampleScript))
    expect(record).toMatchObject({ outcome: 'held', verdict: 'valid', story: { roles: { L: 'n1' } } })
    // n1's Raft log has five records: the script's write, two writes that the harness adds before the final reads, a
    // hard state, and an end marker.
    expect(record.facts[1]?.sentence).toBe('5 events')
    expect(record.results.map(({ checker, verdict }) => [checker, verdict])).toEqual([['linearizability', 'valid']])
    expect(Object.keys(record.story.operations)).toEqual(['write', 'final-n1', 'final-n2', 'final-n3'])
    expect(storedKind(directory)).toBe('attempt')
    expect(readdirSync(join(directory, 'evidence')).sort()).toEqual(['about.json', 'n1', 'n2', 'n3'])
    expect([cluster.stopped(), cluster.opened()]).toEqual([true, 0])
  })

  it.each<[FactStatus, FactStatus, string, string]>([
    ['proved', 'refuted', 'violated', 'invalid'],
    ['proved', 'unknown', 'undecided', 'unknown'],
    ['refuted', 'proved', 'not reached', 'unknown'],
    ['unknown', 'refuted', 'not reached', 'unknown'],
  ])(
    'whose situation is %s and whose guarantee is %s has the outcome %s and the verdict %s',
    async (reached, held, outcome, verdict) => {
      expect((await attempt(scenario(sampleScript, reached, held))).record).toMatchObject({ outcome, verdict })
    },
  )

  it('whose script stops early records the reason, counts as not reached, and still heals and removes the cluster', async () => {
    const { record, cluster, history } = await attempt(
      scenario(function* ({ tell }) {
        tell.role('L', 'n1')
        yield* kill('n3')
        throw new NotReached('no leader came')
      }),
    )
    expect(record).toMatchObject({
      outcome: 'not reached',
      verdict: 'unknown',
      facts: [],
      stopped: 'the script: no leader came',
    })
    expect([...history.ops()].some((op) => op.f === 'kill' && JSON.stringify(op.value).includes('healed'))).toBe(true)
    expect(cluster.stopped()).toBe(true)
  })

  it('whose script stops early still makes the final reads, and is invalid if they show a lost write', async () => {
    const stops: DirectedScenario['script'] = function* ({ tell }) {
      tell.operation('write', (yield* succeed('n1', WRITE, 1_000)).operation)
      throw new NotReached('no leader came')
    }
    expect((await attempt(scenario(stops))).record).toMatchObject({ outcome: 'not reached', verdict: 'unknown' })
    // This cluster acknowledges the script's write, and then answers reads of that key as if it were empty.
    let answers = 0
    const forgetful = scriptCluster(3, ({ type, value }) => ({
      type,
      value: Array.isArray(value) && value[0] === 1 && answers++ > 0 ? [0, null] : value,
    }))
    vi.mocked(startServers).mockClear()
    const { record } = await attempt(scenario(stops), forgetful)
    expect(startServers).toHaveBeenCalledTimes(1)
    expect(record).toMatchObject({ outcome: 'not reached', verdict: 'invalid', stopped: 'the script: no leader came' })
  })

  it('is invalid if the client history is not linearizable, whatever the facts show', async () => {
    // This cluster makes the first final read stale, which is its tenth ok answer. Before it come three readiness
    // reads, the script's write, three more reads and two writes that the harness adds.
    let answers = 0
    const stale = scriptCluster(3, (completion) =>
      completion.type === 'ok' && answers++ === 9 ? { type: 'ok', value: [0, null] } : completion,
    )
    const { record } = await attempt(scenario(sampleScript, 'refuted'), stale)
    expect(record).toMatchObject({ outcome: 'not reached', verdict: 'invalid' })
  })

  it('rejects if its script throws, and still removes the cluster', async () => {
    const cluster = scriptCluster(3)
    const broken = scenario(function* () {
      yield* kill('n1')
      throw new Error('a mistake in the script')
    })
    await expect(attempt(broken, cluster)).rejects.toThrow('a mistake in the script')
    expect(cluster.stopped()).toBe(true)
  })

  it('tries to save the server logs, and removes the cluster, if its script throws', async () => {
    const cluster = scriptCluster(3)
    const done: string[] = []
    const watched: ScriptCluster = {
      ...cluster,
      saveLogs: async (directory) => {
        done.push(basename(directory))
        throw new Error('the disk is full')
      },
      stop: async () => {
        done.push('stopped')
      },
    }
    const broken = scenario(function* () {
      yield* kill('n1')
      throw new Error('a mistake in the script')
    })
    await expect(attempt(broken, watched)).rejects.toThrow('a mistake in the script')
    expect(done).toEqual(['nodes', 'stopped'])
  })

  it('stores the list of packages in the images', async () => {
    const cluster: ScriptCluster = { ...scriptCluster(3), packages: async () => '# image\nlib 1.0\n' }
    const { directory } = await attempt(scenario(sampleScript), cluster)
    expect(readFileSync(join(directory, 'packages.txt'), 'utf8')).toBe('# image\nlib 1.0\n')
  })

  it('that was cut off before its end is refused instead of judged', async () => {
    const { directory } = await attempt(scenario(sampleScript))
    rmSync(join(directory, 'play.json'))
    expect(() => readAttempt(directory)).toThrow(/cut off/)
  })

  it('whose log could not be copied passes that problem to the facts instead of the events', async () => {
    const { directory } = await attempt(scenario(sampleScript))
    const about = JSON.parse(readFileSync(join(directory, 'evidence', 'about.json'), 'utf8'))
    writeFileSync(
      join(directory, 'evidence', 'about.json'),
      JSON.stringify({ ...about, problems: { n1: 'the disk was full' } }),
    )
    const seen: unknown[] = []
    const curious: DirectedScenario = {
      ...scenario(sampleScript),
      facts: (_notes, { raft }) => {
        seen.push(raft.members[0])
        return []
      },
    }
    expect(
      judgeStoredAttempt(directory, { scenario: curious, system: etcd }, NOTATION_READER).record.facts.map(
        ({ name }) => name,
      ),
    ).toContain('facts-stated')
    expect(seen).toEqual([{ node: 'n1', events: [], problem: 'the disk was full' }])
  })
})
