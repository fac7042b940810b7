import { afterAll, beforeAll, expect, it } from 'vitest'
import type { AsyncCluster } from '../../../harness/contracts/cluster.ts'
import type { Grudge } from '../../../harness/core/faults/fault.ts'
import { attachCluster } from '../../../harness/runtime/docker/attached/attach-cluster.ts'
import { CONTAINER_KINDS, hostRights } from '../../../harness/runtime/docker/rights.ts'
import { describeWithEngine } from '../engine-gate.ts'
import { LISTENER, nextRun } from './listener-system.ts'
import { openLinks, startUsersContainers, stateOf, type UsersContainers } from './users-containers.ts'

describeWithEngine('a cluster that the user started', () => {
  let users: UsersContainers
  let cluster: AsyncCluster
  let before: Awaited<ReturnType<typeof stateOf>>
  let [first, second, third] = ['', '', '']
  beforeAll(async () => {
    users = await startUsersContainers(3, { host: { RestartPolicy: { Name: 'always' } } })
    ;[first = '', second = '', third = ''] = users.names
    before = await stateOf(users)
    cluster = await attachCluster(LISTENER, { run: nextRun(), containers: users.names, settings: {} })
  })
  afterAll(async () => {
    await cluster?.stop()
    await users?.remove()
  })

  const process = (what: 'kill' | 'start' | 'pause' | 'resume', ...nodes: readonly string[]) =>
    cluster.ports.perform({ port: 'process', do: what, nodes })
  const isIn = async (state: 'dead' | 'running' | 'paused', ...nodes: readonly string[]) =>
    (await cluster.ports.measure({ port: 'process', nodes, state })).holds
  const drop = (fault: number, grudge: Grudge) => cluster.ports.perform({ port: 'links', do: 'drop', fault, grudge })
  const restore = (fault: number) => cluster.ports.perform({ port: 'links', do: 'restore', fault })
  const ALL = ['2>1', '3>1', '1>2', '3>2', '1>3', '2>3']
  const allBut = (...cut: string[]) => ALL.filter((pair) => !cut.includes(pair))

  it('names its nodes after its containers, and records their images', () => {
    expect(cluster.nodes).toEqual(users.names)
    expect(cluster.versions).toMatchObject({ image: expect.stringMatching(/^ordeal\/links:\S+ sha256:\w+$/) })
  })

  it('gets helper containers with only the declared privileges', async () => {
    const { HostConfig } = await users.container(`ordeal-attached-${first}`).inspect()
    const { CapAdd, CapDrop, SecurityOpt } = hostRights(CONTAINER_KINDS.attachedHelper)
    expect(HostConfig).toMatchObject({
      CapAdd,
      CapDrop,
      SecurityOpt,
      ReadonlyRootfs: true,
      Privileged: false,
      PidMode: '',
    })
  })

  it('keeps a killed node dead despite its restart policy, until the node is started again', async () => {
    await process('kill', first)
    expect([await isIn('dead', first), await isIn('running', second, third)]).toEqual([true, true])
    await new Promise((resolve) => setTimeout(resolve, 1_500))
    expect(await isIn('dead', first)).toBe(true)
    await process('start', first)
    expect(await isIn('running', first)).toBe(true)
    await expect.poll(() => users.log(first), { timeout: 20_000 }).toContain('start 2 on')
  })

  it('reports new log lines once, and a restart by the user', async () => {
    const seen = []
    for (const watched of [{ on: 'exit' }, { on: 'start' }, { on: 'log', pattern: /^start|^got watched/ }] as const)
      cluster.watch?.(watched, ({ node, text = watched.on }) =>
        seen.push(`${node}: ${text.replace(/ (on|from) .*/, '')}`),
      )
    await users.send(second, '127.0.0.1', 'watched')
    await expect.poll(() => seen, { timeout: 20_000 }).toEqual([`${second}: got watched`])
    await users.container(second).restart({ t: 0 })
    const all = ['got watched', 'exit', 'start', 'start 2'].map((text) => `${second}: ${text}`)
    // The log and the engine's events are separate streams, so the new line may overtake the events.
    await expect.poll(() => seen.toSorted(), { timeout: 20_000 }).toEqual(all.toSorted())
    expect(seen.filter((text) => text !== all[3])).toEqual(all.slice(0, 3))
    await process('start', second) // This waits until the helper has followed the restart.
  })

  it('can have a node paused and resumed', async () => {
    await process('pause', second)
    expect(await isIn('paused', second)).toBe(true)
    await process('resume', second)
    expect(await isIn('running', second)).toBe(true)
  })

  it('stops delivering packets over a link while that link is cut', async () => {
    expect(await openLinks(users)).toEqual(ALL)
    await drop(1, { [first]: [second] })
    expect(await openLinks(users)).toEqual(allBut('2>1'))
    expect(await cluster.ports.measure({ port: 'links', grudge: { [first]: [second] } })).toMatchObject({ holds: true })
    await restore(1)
    expect(await openLinks(users)).toEqual(ALL)
  })

  it('keeps its links cut after a node restarts, whether ordeal or the user restarts it', async () => {
    await drop(2, { [first]: [second], [third]: [first] })
    await process('kill', third)
    // The links of the dead node cannot be measured, but that must not prevent measuring the other links.
    const measure = (grudge: Grudge) => cluster.ports.measure({ port: 'links', grudge })
    expect(await measure({ [first]: [second], [third]: [first] })).toMatchObject({ holds: true, detail: { cut: 1 } })
    expect(await measure({ [third]: [first] })).toMatchObject({ holds: false })
    await process('start', third)
    expect(await measure({ [first]: [second], [third]: [first] })).toMatchObject({ holds: true, detail: { cut: 2 } })
    await process('kill', first)
    await process('start', first)
    expect(await openLinks(users)).toEqual(allBut('2>1', '1>3'))
    await users.container(first).restart({ t: 0 })
    await expect.poll(() => openLinks(users), { timeout: 20_000 }).toEqual(allBut('2>1', '1>3'))
    await restore(2)
  })

  it('is restored at the end of the run, whatever faults were active', async () => {
    await drop(3, { [first]: [second, third] })
    await process('pause', second)
    await process('kill', third)
    await cluster.ports.perform({ port: 'cpu', do: 'squeeze', fault: 4, nodes: [first], percent: 20 })
    await cluster.stop()
    expect(await stateOf(users)).toEqual(before)
    expect(await openLinks(users)).toEqual(ALL)
  })
})
