/** Runs the cells of the table of clusters that need no engine. The acceptance suite `each-family` runs all cells. */
import { describe, expect, it } from 'vitest'
import { familiesOn, KINDS } from '../../support/cluster-table.ts'
import { problemOf } from '../../support/fault-cells/cells.ts'
import { SET_UPS } from '../../support/fault-cells/kinds.ts'
import { ordealHere, temporaryFolder } from '../../support/ordeal-command.ts'
import { LINUX, needs } from '../../support/prerequisites.ts'

it('every kind of cluster in the table can be set up', () => {
  expect(Object.keys(SET_UPS)).toEqual(KINDS)
})

describe('a fault family that runs alone', () => {
  it.each(familiesOn('simulated'))('works in the simulator: %s', async (family) => {
    expect(await problemOf('simulated', family, temporaryFolder(), (args) => ordealHere(args))).toBeUndefined()
  })

  // These runs mostly wait, so they share their time.
  it("works on local processes and on the user's servers", { ...needs(LINUX), timeout: 180_000 }, async () => {
    const cells = ['local', 'servers'].flatMap((kind) => familiesOn(kind).map((family) => [kind, family]))
    const problems = await Promise.all(cells.map(([kind, family]) => problemOf(kind, family, temporaryFolder())))
    expect(cells).toContainEqual(['servers', 'kill'])
    expect(problems.flatMap((problem, i) => (problem ? `${cells[i]}: ${problem}` : []))).toEqual([])
  })
})
