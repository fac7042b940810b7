/** Declares the options and help of `ordeal run`, which ../commands/run.ts implements. */
import type { Command } from 'commander'
import { ROWS } from '../../core/option-rows.ts'
import type { Ended } from './ended.ts'
import { addMachineOptions } from './machine-options.ts'
import { shortenHelp } from './short-help.ts'
import { addTableOptions } from './table-options.ts'

const COMMON = ROWS.filter(({ common }) => common).map(({ name }) => name)

export function addRun(program: Command, ended: Ended): void {
  const command = program
    .command('run')
    .summary('test a system: run clients and faults, then check the history')
    .description('Runs clients against a system while faults happen, and checks their history.')
    .argument('[runs...]', 'runs to repeat, changed by any options, or a system')
  addTableOptions(command, 'run')
  addMachineOptions(command)
  shortenHelp(command, COMMON)
  command.action(async (runs, options) => ended(await (await import('../commands/run.ts')).run(runs, options)))
}
