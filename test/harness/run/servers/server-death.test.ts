import { expect, it } from 'vitest'
import { EnvironmentError } from '../../../../harness/core/errors.ts'
import { mayRetry } from '../../../../harness/execute/recorded-before-error.ts'
import { rejectWithExits } from '../../../../harness/run/servers/server-death.ts'
import { ServerWatch } from '../../../../harness/run/servers/server-watch.ts'
import { temporaryFolder } from '../../../support/ordeal-command.ts'

it.each([
  ['LINKS_FAILED', ['n1'], false],
  ['LINKS_FAILED', [], true],
  ['CLUSTER_REMOVED', ['n1'], true],
])('the error %s after the exits of %j allows a retry: %s', async (code, exited, isRetried) => {
  const servers = new ServerWatch({ scenario: {} }, ['n1'], false)
  servers.noteEarlier(exited.map((node) => ({ node })))
  const cluster = { saveLogs: async () => {} }
  const failure = new EnvironmentError(code, 'it failed')
  const error = await rejectWithExits(failure, servers, cluster, temporaryFolder()).catch((thrown) => thrown)
  expect([error.code, mayRetry(error), error.message.includes('n1 exited')]).toEqual([code, isRetried, !isRetried])
})
