import { expect, it } from 'vitest'
import { ShutdownPort } from '../../../../../harness/runtime/docker/ports/shutdown-port.ts'
import { gracefulStop } from '../../../../../nemesis/families/graceful-stop.ts'
import { appliedDetail } from '../../../../../nemesis/tasks/fault-steps.ts'

/** Asks a server in this state twice to shut down. It ends with `exitCode` if it gets the request. */
async function stopped(state, exitCode, afterwards = {}, Config = { StopTimeout: 0 }) {
  const State = { Running: true, Paused: false, ExitCode: 0, StartedAt: 'first', ...state }
  const server = {
    inspect: async () => ({ State: { ...State }, Config }),
    stop: async ({ t }) => Object.assign(State, { Running: false, ExitCode: t < State.needsSeconds ? 137 : exitCode }),
  }
  const port = new ShutdownPort([{ name: 'n1', server }])
  for (let times = 0; times < 2; times++) await port.perform({ port: 'shutdown', do: 'request', nodes: ['n1'] })
  Object.assign(State, afterwards)
  const { holds, detail } = await port.measure({ port: 'shutdown', nodes: ['n1'] })
  return [holds, detail.n1]
}

it('a graceful stop is in force if the server ended by itself after the request', async () => {
  expect(await stopped({}, 143)).toEqual([true, 'shut down, exit code 143'])
  expect(await stopped({}, 137)).toEqual([false, 'killed, because it did not shut down within 10 s'])
  expect(await stopped({}, 0, { Running: true })).toEqual([false, 'running'])
})

it('a service gets its own stop_grace_period', async () => {
  const within = (StopTimeout) => stopped({ needsSeconds: 20 }, 0, {}, { StopTimeout })
  expect(await within(30)).toEqual([true, 'shut down, exit code 0'])
  expect(await within(15)).toEqual([false, 'killed, because it did not shut down within 15 s'])
})

it('a server that had crashed, is paused, or crashed after a restart has not been stopped gracefully', async () => {
  const unasked = [false, 'not asked, because it was dead or paused']
  expect(await stopped({ Running: false, ExitCode: 2 }, 0)).toEqual(unasked)
  expect(await stopped({ Paused: true }, 0, { Running: false, ExitCode: 137 })).toEqual(unasked)
  expect(await stopped({}, 0, { StartedAt: 'second', ExitCode: 2 })).toEqual(unasked)
})

it('a graceful stop counts from the request, since the leader hands over before the server ends', () => {
  const steps = gracefulStop.apply({ id: 0, hit: ['n1'], nodes: ['n1'] })
  expect(appliedDetail(steps, [7, 9], ['n1'], ['n1'])).toEqual({ beganNs: 7 })
})
