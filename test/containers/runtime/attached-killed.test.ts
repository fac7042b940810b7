/**
 * Tests what happens to the user's containers when ordeal is killed during faults, both with and without the watchdog
 * process that restores them.
 */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { setTimeout as later } from 'node:timers/promises'
import { expect, it, onTestFinished } from 'vitest'
import { reap } from '../../../harness/runtime/docker/reaping/reaper.ts'
import { describeWithEngine } from '../engine-gate.ts'
import { useOwnHostName } from '../own-host-name.ts'
import { nextRun } from './listener-system.ts'
import { openLinks, startUsersContainers, stateOf, type UsersContainers } from './users-containers.ts'

const WITHIN_MS = 10_000

/**
 * Starts three containers, and an ordeal process that has isolated the first, paused the second and killed the third.
 */
async function harmedContainers() {
  const users = await startUsersContainers(3)
  onTestFinished(() => users.remove())
  for (const name of users.names) await users.startClock(name)
  const before = await stateOf(users)
  const program = join(import.meta.dirname, 'left-attached.ts')
  const child = spawn(process.execPath, ['--conditions=ordeal-source', program, nextRun(), ...users.names])
  onTestFinished(() => void child.kill('SIGKILL'))
  const errors: string[] = []
  child.stderr.on('data', (data) => errors.push(String(data)))
  await Promise.race([once(child.stdout, 'data'), once(child, 'exit')])
  expect([child.exitCode, errors.join('')]).toEqual([null, ''])
  const harmed = await stateOf(users)
  expect(harmed.each.map(({ status }) => status)).toEqual(['running', 'paused', 'exited'])
  expect(harmed.each[0]).toMatchObject({ cpuQuota: 20_000, rules: expect.stringContaining('ordeal_client_cut') })
  return { users, before, child }
}

/** Returns true if all the user's containers are running and no helper container is left. */
async function areRestored({ docker, names, prefix }: UsersContainers): Promise<boolean> {
  const listed = await docker.listContainers({ all: true, filters: { name: [prefix] } })
  return listed.length === names.length && listed.every(({ Status }) => /^Up (?!.*Paused)/.test(Status))
}

useOwnHostName('attached-killed')

describeWithEngine('the user’s containers, after ordeal is killed during faults,', () => {
  it('are restored within 10 seconds', async () => {
    const { users, before, child } = await harmedContainers()
    const [first = '', second = ''] = users.names
    expect(await users.secondsAhead(first)).toBeGreaterThan(3_000)

    child.kill('SIGKILL')
    const killedAtMs = performance.now()
    while (!(await areRestored(users)) && performance.now() - killedAtMs < WITHIN_MS) await later(100)
    expect(performance.now() - killedAtMs).toBeLessThan(WITHIN_MS)
    expect(await stateOf(users)).toEqual(before)
    expect(await openLinks(users)).toHaveLength(6)
    for (const name of [first, second]) expect(Math.abs(await users.secondsAhead(name))).toBeLessThan(60)
  })

  it('get true time at once, and lose their packet rules when the dead run is cleaned up, if the watchdog process was killed too', async () => {
    const { users, before, child } = await harmedContainers()
    const [first = ''] = users.names
    const { Config } = await users.container(`ordeal-attached-${first}`).inspect()
    process.kill(Number(Config.Labels['ordeal.pid']), 'SIGKILL')
    child.kill('SIGKILL')
    await once(child, 'close')
    await expect.poll(async () => Math.abs(await users.secondsAhead(first)), { timeout: 20_000 }).toBeLessThan(60)
    const removed = await reap(users.docker)
    for (const name of users.names) {
      expect(removed.containers).toContain(`ordeal-attached-${name}`)
      expect(removed.containers).not.toContain(name)
    }
    const { each, helpers } = await stateOf(users)
    expect(helpers).toEqual([])
    expect(each[0]?.rules).toBe(before.each[0]?.rules)
    expect(each.map(({ id }) => id)).toEqual(before.each.map(({ id }) => id))
  })
})
