/** Keeps the help to one screen, and to one way for each thing. `--help-all` and the page in docs/generated show everything. */
import { type Command, Help } from 'commander'

/** Makes `--help` show only the options with these names. */
export function shortenHelp(command: Command, common: readonly string[]): void {
  const shown = [...common, 'help', 'helpAll']
  command.optionsGroup('Help:').helpOption('-h, --help', 'show the common options')
  const isShort = addHelpAll(command, 'show all options')
  command.configureHelp({
    ...command.configureHelp(),
    visibleOptions(of) {
      const all = Help.prototype.visibleOptions.call(this, of)
      return isShort() ? all.filter((each) => shown.includes(each.attributeName())) : all
    },
  })
}

/** Makes `--help` omit these commands. Call it after adding all commands, because a new one inherits its parent's help. */
export function omitFromHelp(program: Command, omitted: readonly string[]): void {
  const isShort = addHelpAll(program, 'show all commands')
  program.configureHelp({
    ...program.configureHelp(),
    visibleCommands(of) {
      const all = Help.prototype.visibleCommands.call(this, of)
      return isShort() ? all.filter((each) => !omitted.includes(each.name())) : all
    },
  })
}

/** Adds `--help-all`. The returned function is true only while the short help is printed, so suggestions still know every name. */
function addHelpAll(command: Command, description: string): () => boolean {
  let [isPrinted, isWhole] = [false, false]
  command
    .option('--help-all', description)
    .on('beforeHelp', () => {
      isPrinted = true
    })
    .on('option:help-all', () => {
      isWhole = true
      command.help()
    })
  return () => isPrinted && !isWhole
}
