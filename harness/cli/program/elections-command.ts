/** Declares the options and help of `ordeal elections`, which ../commands/elections.ts implements. */
import type { Command } from 'commander'
import type { Ended } from './ended.ts'
import { addMachineOptions } from './machine-options.ts'
import { flag } from './table-options.ts'

export function addElections(program: Command, ended: Ended): void {
  const command = program
    .command('elections')
    .summary('compare election algorithms and tools under the same faults')
    .description(
      'Runs the workload leadership on each system, and writes one table and one page, with the command that repeats each row.',
    )
    .argument('[systems...]', 'names, or files of your own (default: the simulated algorithms)')
    .option('--real', 'also run every real tool whose image ordeal can build')
    .addOption(flag('image', 'container image to test, if one system is named'))
    .option(
      '--nemesis <list>',
      'a row for each: a fault family hits the leader in one run, and mixed draws faults for many simulated runs',
      'mixed,kill,pause,partition',
    )
    .option('--seeds <count>', 'runs of each algorithm under mixed faults', '1000')
    .option('--seed <integer>', 'the first seed', '1')
    .option('--time <duration>', 'length of a run with faults at the leader', '60s')
    .option('--no-defects', 'do not search for the deliberate bugs under mixed faults')
    .addOption(flag('out', 'where the table, the page and the runs are kept'))
    .option('--json', 'print the table as JSON')
    .action(async (systems, options) =>
      ended(await (await import('../commands/elections.ts')).elections(systems, options)),
    )
  addMachineOptions(command)
}
