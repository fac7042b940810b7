import { afterAll, beforeAll, expect, it } from 'vitest'
import { knownFamily } from '../../../nemesis/index.ts'
import { describeWithEngine } from '../engine-gate.ts'
import { startListeners } from './listener-system.ts'

describeWithEngine('an operator’s mishap on containers', () => {
  let listeners: Awaited<ReturnType<typeof startListeners>>
  let id = 0
  beforeAll(async () => {
    listeners = await startListeners(2)
    for (const node of ['n1', 'n2']) await listeners.logWith(node, `start 1 on ${node}`)
  })
  afterAll(() => listeners?.cluster.stop())

  /** Applies, measures and heals a fault on n1, and returns the measurement. `during` runs while the fault is in force. */
  async function suffer(type, parameters = {}, during = async () => {}) {
    const { ports, nodes } = listeners.cluster
    const [family, applied] = [knownFamily(type), { id: id++, fault: { type, parameters }, hit: ['n1'], nodes }]
    for (const step of family.apply(applied)) await ports.perform(step)
    const [check] = family.verify(applied)
    const measured = await ports.measure(check)
    await during()
    for (const step of family.heal(applied)) await ports.perform(step)
    return { ...measured, check }
  }
  const shell = async (command) => (await suffer('exec', { command })).detail.n1
  const between = { from: ['n1'], to: ['n2'], oneWay: false }

  it('cuts or delays one TCP port, and no other', async () => {
    const connect = (port) => shell(['timeout', '1', 'bash', '-c', `true </dev/tcp/n2/${port}`])
    const cut = await suffer('cut-port', { ...between, port: 7000 }, async () => {
      expect(await Promise.all([7000, 7001].map(connect))).toEqual([
        'exit code 124',
        expect.stringContaining('refused'),
      ])
    })
    expect(cut).toMatchObject({ holds: true })
    expect(await listeners.cluster.ports.measure(cut.check)).toMatchObject({ holds: false })
    expect(await suffer('lag-port', { ...between, port: 7000, delayUs: 40_000 })).toMatchObject({ holds: true })
    expect(await suffer('cut-port', { ...between, port: 7001 })).toMatchObject({ holds: false })
  })

  it('wipes the data, and restores a backup with its owners and without later files', async () => {
    await shell('mkdir /data/.a && echo old >/data/.a/b && chown 7 /data/.a/b')
    expect(await suffer('backup')).toMatchObject({ holds: true })
    expect(await suffer('wipe')).toMatchObject({ holds: true, detail: { n1: 'files in /data: 2 before, 0 after' } })
    expect(await shell('touch /data/later; test -e /data/.a')).toBe('exit code 1')
    expect(await suffer('restore')).toMatchObject({ holds: true })
    expect(await shell('find /data -user 7 -exec cat {} + -o -name later -print')).toBe('exit code 0: old')
  })

  it('kills only the processes of a name, or the container if process 1 has it', async () => {
    await shell('sleep 600 >/dev/null 2>&1 &')
    expect((await suffer('kill-process', { name: 'sleep' })).detail.n1).toMatch(/^killed process \d+$/)
    expect(await suffer('kill-process', { name: 'sleep' })).toMatchObject({
      holds: false,
      detail: { n1: 'no process is named sleep, only: perl' },
    })
    await suffer('kill-process', { name: 'perl' }, async () =>
      expect(await shell('true')).toBe('exit code 0 while the server was stopped'),
    )
    expect(await shell('true')).toBe('exit code 0')
  })

  it("runs a command on the data of a stopped server, with the server's variables and host name", async () => {
    await suffer('kill', {}, () => shell('echo $ORDEAL_TEST_NODE $(cat /etc/hostname) >/data/repaired'))
    expect(await shell('cat /data/repaired')).toBe('exit code 0: n1 n1')
  })

  it('restarts a server on its data with other variables and arguments, which last until the next restart', async () => {
    const server = () => shell('echo $MODE $(tr "\\0" " " </proc/1/cmdline | tail -c 5) $(cat /data/kept)')
    await shell('echo kept >/data/kept')
    expect(await suffer('restart', { env: { MODE: 7 }, args: ['more'] })).toMatchObject({ holds: true })
    await suffer('kill')
    expect(await server()).toBe('exit code 0: 7 more kept')
    await suffer('restart')
    expect(await server()).toMatch(/^exit code 0: (?!7)(?!.*more).* kept$/)
  })
})
