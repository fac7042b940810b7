import { expect, it } from 'vitest'
import { ordealHere } from '../../support/ordeal-command.ts'

it.each([
  ['explore', '--workers', '--jobs'],
  ['bugs', '--workers', '--jobs'],
  ['elections', '--faults', '--nemesis'],
])('`ordeal %s` reads %s as %s, and its help shows only the latter', async (command, former, present) => {
  const refused = await ordealHere([command, present, 'nonsense'])
  expect(refused).toMatchObject({ exitCode: 2, stderr: expect.stringMatching(`${present}.*nonsense`) })
  expect(await ordealHere([command, former, 'nonsense'])).toEqual(refused)
  const { stdout } = await ordealHere([command, '--help'])
  expect([stdout.includes(former), stdout.includes(present)]).toEqual([false, true])
})
