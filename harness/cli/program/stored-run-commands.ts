/** Declares the options and help of the commands that work on stored runs: check, report and bundle. */
import type { Command } from 'commander'
import { collect } from './collect.ts'
import type { Ended } from './ended.ts'
import { flag } from './table-options.ts'

export function addCheck(program: Command, ended: Ended): void {
  program
    .command('check')
    .summary('check a recorded history, also of other tools')
    .description('Checks a recorded history: the folder of a run, its history.jsonl, or a history of another tool.')
    .argument('<history>', 'folder of a run or of a Jepsen test, or a file')
    .option('--checker <name>', 'use only this checker; repeatable; see `ordeal list checkers`', collect)
    .option(
      '--model <name>',
      'model that the history must match (default: the one that the file shows); see `ordeal list models`',
    )
    .option(
      '--isolation <level>',
      'level that transactions must keep, such as snapshot-isolation or strict-serializable',
    )
    .addOption(flag('plugin', 'file with a model or checker of your own'))
    .option(
      '--format <name>',
      'auto, jsonl, jepsen-edn, jepsen-json, jepsen-log or porcupine-kv; with --isolation also dbcop, cobra, plume or awdit (default: auto)',
    )
    .option('--jobs <count>', 'threads that check the keys of a file, each with the whole budget')
    .option('--initial <value>', 'initial state of the model, such as 0; see `ordeal list models NAME`')
    .option('--steps <count>', 'stop the search after this many steps (default: 50M)')
    .option('--memory <size>', 'stop the search when it uses this much memory (default: 1GB)')
    .option(
      '--time-limit <time>',
      'stop the search after this time, such as 30s (default: 50s for a file, unless --steps is given)',
    )
    .option('--no-validate', 'skip re-validating the linearization that was found')
    .addOption(flag('trustPlugins'))
    .option('--report <file>', 'for a history of another tool, also write this HTML page')
    .option('--verbose', 'for a run, also print the witness and all figures')
    .option('--json', 'print the record as JSON')
    .action(async (history, options) =>
      ended(await (await import('../commands/check.ts')).check(history, options, program.args)),
    )
}

export function addReports(program: Command, ended: Ended): void {
  program
    .command('report')
    .summary('write the reports of a run again')
    .description('Writes the reports of a run again, from its record and history.')
    .argument('[run]', 'folder of a run (default: runs/latest); with --index the folder of all runs (default: runs)')
    .option('--index', 'write a page with a table of all runs instead')
    .addOption(flag('open'))
    .action(async (run, options) =>
      ended(await (await import('../commands/report.ts')).report(run, options, program.args)),
    )
  program
    .command('bundle')
    .summary('pack a run into one file, to send it')
    .description(
      'Packs the folder of a run and a README into one file, for example for the maintainers of the tested system.',
    )
    .argument('<run>', 'folder of a run, such as runs/latest')
    .option('--out <file>', 'name of the file (default: RUN.tar.gz, beside the folder)')
    .action(async (run, options) => ended(await (await import('../commands/bundle.ts')).bundle(run, options)))
}
