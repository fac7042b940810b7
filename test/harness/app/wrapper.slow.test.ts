/** As with `docker run`, the service is no child of its command here. Only its variable can then lead ordeal to it. */
import { randomUUID } from 'node:crypto'
import { globSync, readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { unlessThrown } from '../../../harness/core/unless-thrown.ts'
import { temporaryFolder } from '../../support/ordeal-command.ts'
import { underApp } from '../../support/toy-broker/entries.ts'
import { toyService } from '../../support/toy-broker/system.ts'

const onLinux = it.runIf(process.platform === 'linux')

function detached(environment, style) {
  const app = `setsid -f env ${environment} ${toyService(style)}; exec sleep 600`
  return underApp(style, { steps: 'kill-before-commit', out: temporaryFolder(), stallTime: '300ms', app })
}

onLinux('a detached service with ORDEAL_INSTANCE gets a verdict, and does not outlive the run', async () => {
  const tag = randomUUID()
  expect(await detached('', `correct ${tag}`)).toMatchObject({ verdict: 'valid' })
  const isTagged = (file) => unlessThrown(() => readFileSync(file).includes(tag), false)
  expect(globSync('/proc/[0-9]*/cmdline').filter(isTagged)).toEqual([])
})

onLinux('without that variable the run is unknown, and says that a container may remain', async () => {
  // This service exits once the relay has closed, so the test leaves nothing behind.
  const { verdict, warnings } = await detached('-u ORDEAL_INSTANCE', 'exits')
  expect(verdict).toBe('unknown')
  expect(warnings.join()).toContain('-e ORDEAL_INSTANCE`, or it may remain after the run')
})
