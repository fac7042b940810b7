/** Declares the options and help of `ordeal run`, which ../commands/run.ts implements. */
import { type Command, Help } from 'commander'
import { ROWS } from '../../core/option-rows.ts'
import type { Ended } from './ended.ts'
import { addMachineOptions } from './machine-options.ts'
import { addTableOptions } from './table-options.ts'

export function addRun(program: Command, ended: Ended): void {
  const command = program
    .command('run')
    .summary('test a system: run clients and faults, then check the history')
    .description('Runs clients against a system while faults happen, and checks their history.')
    .argument('[scenarios...]', 'stored folders or scenario.json to repeat, or a system')
  addTableOptions(command, 'run')
  addMachineOptions(command)
  shortenHelp(command)
  command.action(async (scenarios, options) =>
    ended(await (await import('../commands/run.ts')).run(scenarios, options)),
  )
}

const COMMON = [...ROWS.filter(({ common }) => common).map(({ name }) => name), 'help', 'helpAll']

/** Makes `--help` show only the common options. `--help-all` and the page in docs/generated show all of them. */
function shortenHelp(command: Command): void {
  let [isPrinted, isWhole] = [false, false]
  command
    .optionsGroup('Help:')
    .helpOption('-h, --help', 'show the common options')
    .option('--help-all', 'show all options')
    .on('beforeHelp', () => {
      isPrinted = true
    })
    .on('option:help-all', () => {
      isWhole = true
      command.help()
    })
    .configureHelp({
      ...command.configureHelp(),
      visibleOptions(of) {
        const all = Help.prototype.visibleOptions.call(this, of)
        return isPrinted && !isWhole ? all.filter((each) => COMMON.includes(each.attributeName())) : all
      },
    })
}
