/** Turns rows of the table of options into flags. */
import { type Command, Option } from 'commander'
import { ON_BY_DEFAULT, type OptionRow, type Place } from '../../core/option-kinds.ts'
import { dashed, type OptionName, rowsIn } from '../../core/option-rows.ts'
import { OPTIONS } from '../../core/options.ts'
import { collect } from './collect.ts'

export function addTableOptions(command: Command, place: Place): void {
  for (const { name, heading, helpIn } of rowsIn(place))
    for (const each of flagsOf(name, helpIn?.[place])) command.addOption(each.helpGroup(heading))
}

/**
 * Returns the flags of one option. A switch that is on by default gets `--no-NAME` and a hidden `--NAME`. The latter must come first, or Commander
 * would default the option to true, and it would count as given.
 */
export function flagsOf(name: OptionName, help?: string): readonly Option[] {
  const { kind, help: usual }: OptionRow = OPTIONS[name]
  if (kind !== ON_BY_DEFAULT) return [flag(name, help)]
  return [flag(name).hideHelp(), new Option(`--no-${dashed(name)}`, `turn off the default that ${help ?? usual}`)]
}

/** Returns the flag of one option. A command that borrows it may give its own help. */
export function flag(name: OptionName, help = OPTIONS[name].help): Option {
  const { form, placeholder }: OptionRow['kind'] = OPTIONS[name].kind
  const flags = form === 'switch' ? `--${dashed(name)}` : `--${dashed(name)} <${placeholder}>`
  if (form === 'list' || form === 'files' || form === 'names' || form === 'mapping')
    return new Option(flags, `${help}; repeatable`).argParser(collect)
  return new Option(flags, help).default(name === 'out' ? 'runs' : undefined)
}
