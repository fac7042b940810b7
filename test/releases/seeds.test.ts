/** A simulated seed keeps its history. A failure here means that a random draw, or the order of draws, has changed. */
import { describe, expect, it } from 'vitest'
import { historyDigests, pinned, releases } from './support/pins.ts'
import { outcomeOfPinned } from './support/today.ts'

describe.each(releases().filter((release) => pinned(release, 'seeds').length > 0))('the seeds of %s', (release) => {
  for (const { command, exitCode, histories } of pinned(release, 'seeds'))
    it(`give the same histories in: ordeal ${command}`, async () => {
      const today = await outcomeOfPinned(release, command)
      expect(histories).not.toEqual([])
      expect([today.exitCode, historyDigests(today.files)]).toEqual([exitCode, histories])
    })
})
