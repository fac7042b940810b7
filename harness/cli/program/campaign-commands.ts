/** Declares the options and help of shrink, and of the commands for simulated cases: replay and bugs. */
import type { Command } from 'commander'
import type { Ended } from './ended.ts'
import { addMachineOptions } from './machine-options.ts'
import { flag } from './table-options.ts'

export function addReplay(program: Command, ended: Ended): void {
  program
    .command('replay')
    .summary('repeat a stored case, and check that it is identical')
    .description(
      'Repeats the case of a run, and compares every event, the history and the verdict. Exit 0 if all are the same.',
    )
    .argument('<run>', 'folder of a case of a campaign, shrunk or not; `ordeal run FOLDER` repeats any other')
    .addOption(flag('trustPlugins', 'allow the code that a folder from another machine names'))
    .option('--json', 'print the comparison as JSON')
    .action(async (run, options) => ended(await (await import('../commands/replay.ts')).replay(run, options)))
}

export function addBugs(program: Command, ended: Ended): void {
  program
    .command('bugs')
    .summary('show which test catches each deliberate bug of raft-kv')
    .description(
      'Runs a random case for each deliberate bug of raft-kv, and its scenario if it has one. Prints which ' +
        "checker catches it, and whether the clients' history alone shows it. Without the bug, the cases must pass.",
    )
    .argument('[bugs...]', 'names of bugs (default: all)')
    .option('--search', 'search for the first failing seed instead of using the known one')
    .option('--budget <seeds>', 'seeds to search for each bug (default: 20000)')
    .option('--client-budget <seeds>', 'seeds to search for a history that shows a bug already found (default: 100)')
    .option('--jobs <count>', 'threads of the search (default: one per core)')
    .option('--json', 'print the table as JSON')
    .action(async (names, options) => ended(await (await import('../commands/bugs.ts')).bugs(names, options)))
}

export function addShrink(program: Command, ended: Ended): void {
  const command = program
    .command('shrink')
    .summary('find the faults and settings that a failure needs')
    .description(
      'Removes faults and settings from a run, real or simulated, while it still shows the same finding: an anomaly, a failed ' +
        'assertion, an exit, a crash, or a system that did not recover. Writes the small plan as shrunk.yaml, and counts the ' +
        'tries without each part that is left. From a case of a campaign it also removes operations, nodes and clients.',
    )
    .argument('<run>', 'folder of a run or case with a finding')
    .option('--time <duration>', 'stop after this time, with the best so far (default: 15m; simulated: 60s)')
    .option('--anomaly <name>', 'finding to keep, if the run shows several (default: the first in its report)')
    .addOption(flag('out', 'where the result is kept'))
    .addOption(flag('trustPlugins'))
    .option('--json', 'print the result as JSON; for a case, the record of the smallest run')
    .action(async (run, options) => ended(await (await import('../commands/shrink.ts')).shrink(run, options)))
  addMachineOptions(command)
}
