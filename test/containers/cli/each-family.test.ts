/** Runs one cell of the table of clusters. The acceptance suite `each-family` runs all cells. */
import { expect, it } from 'vitest'
import { COMPOSE } from '../../support/compose-program.ts'
import { problemOf } from '../../support/fault-cells/cells.ts'
import { temporaryFolder } from '../../support/ordeal-command.ts'
import { describeWithEngine } from '../engine-gate.ts'

describeWithEngine(
  'a disk fault on a compose file',
  () => {
    it('runs without the fault kill, even if a server exits', { timeout: 240_000 }, async () => {
      expect(await problemOf('compose file', 'disk', temporaryFolder())).toBeUndefined()
    })
  },
  COMPOSE,
)
