/** Turns rows of the table of options into flags. */
import { type Command, Option } from 'commander'
import type { OptionRow, Place } from '../../core/option-kinds.ts'
import { dashed, type OptionName, rowsIn } from '../../core/option-rows.ts'
import { OPTIONS } from '../../core/options.ts'
import { collect } from './collect.ts'

export function addTableOptions(command: Command, place: Place): void {
  for (const { name, heading, helpIn } of rowsIn(place))
    command.addOption(flag(name, helpIn?.[place]).helpGroup(heading))
}

/** Returns the flag of one option. A command that borrows it may give its own help. */
export function flag(name: OptionName, help = OPTIONS[name].help): Option {
  const { form, placeholder }: OptionRow['kind'] = OPTIONS[name].kind
  const flags = form === 'switch' ? `--${dashed(name)}` : `--${dashed(name)} <${placeholder}>`
  if (form === 'list' || form === 'files' || form === 'names' || form === 'mapping')
    return new Option(flags, `${help}; repeatable`).argParser(collect)
  return new Option(flags, help).default(name === 'out' ? 'runs' : undefined)
}
