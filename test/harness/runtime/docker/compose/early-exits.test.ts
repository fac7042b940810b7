import { expect, it, vi } from 'vitest'
import { firstExit, refuseRestartedAlone } from '../../../../../harness/runtime/docker/compose/early-exits.ts'

vi.mock('../../../../../harness/runtime/docker/logs/container-logs.ts', () => ({
  lastLogLines: async () => ['last words'],
}))

const container = (Status, ExitCode, Name = 'no', RestartCount = 0) => ({
  State: { Status, ExitCode, Restarting: Status === 'restarting' },
  HostConfig: { RestartPolicy: { Name } },
  RestartCount,
})
const LOOPING = container('restarting', 1, 'unless-stopped', 5)

it.each([
  ['a crash', [container('running', 0), container('exited', 7)], false, /s1 ended with exit code 7.*last words/s],
  ['an unmarked job', [container('exited', 0, 'on-failure')], true, /once: true/],
  ['a loop of crashes', [LOOPING, container('created', 0)], false, /s0 ended with exit code 1/],
  ['nothing in a loop that may wait for a peer', [LOOPING, container('running', 0)], false, /^none$/],
  ['nothing in a crash after the start', [container('exited', 7)], true, /^none$/],
])('the search for an early exit finds %s', async (_, containers, onlyJobs, wanted) => {
  const error = await firstExit(
    containers.map((each, i) => ({ name: `s${i}`, server: { inspect: async () => each } })),
    onlyJobs,
  )
  expect(error ? error.message + error.hint : 'none').toMatch(wanted)
})

it('a restart during the start is a death only if the project has nothing to wait for', async () => {
  const [restarted, steady] = [1, 0].map((count) => ({
    name: 'store',
    server: { inspect: async () => container('running', 0, 'unless-stopped', count) },
  }))
  await expect(refuseRestartedAlone([restarted])).rejects.toMatchObject({ code: 'NODE_DIED', facts: { node: 'store' } })
  for (const members of [[steady], [restarted, steady]]) expect(await refuseRestartedAlone(members)).toBeUndefined()
})
