/** A script that was written for the last release finds the same words and codes today. */
import { describe, expect, it } from 'vitest'
import { ROOT } from '../support/source-files.ts'
import { missing, pinned, RELEASED } from './support/pins.ts'
import { outcomeOfPinned } from './support/today.ts'
import { commandsOf, errorCodesOf, partsOf } from './support/vocabulary.ts'

describe('compared with the last release, the command line', () => {
  it('has every command, argument and option', async () => {
    expect(missing(pinned(RELEASED, 'commands'), await commandsOf(ROOT))).toEqual([])
  })

  it('has every system, setting, workload, fault family, checker and model', async () => {
    expect(missing(pinned(RELEASED, 'parts'), await partsOf(ROOT))).toEqual([])
  })

  it('has every error code, with the same exit code', () => {
    expect(missing(pinned(RELEASED, 'error-codes'), errorCodesOf(ROOT))).toEqual([])
  })

  it.each(pinned(RELEASED, 'exit-codes'))('ends $command with $exitCode', async ({ command, exitCode }) => {
    expect((await outcomeOfPinned(command)).exitCode).toBe(exitCode)
  })
})
