/** Keeps the former names of options working. The help shows only the present ones. */
import type { EventEmitter } from 'node:events'
import { type Command, Option } from 'commander'

const FORMER_OPTIONS = [
  { commands: ['explore', 'bugs', 'check'], flags: '--workers <count>', present: 'jobs' },
  { commands: ['elections'], flags: '--faults <list>', present: 'nemesis' },
]

export function addFormerOptions(command: Command): void {
  for (const { flags, present } of FORMER_OPTIONS.filter(({ commands }) => commands.includes(command.name()))) {
    const former = new Option(flags).hideHelp()
    // Emit the present option's event, so that giving both names is noticed as a repeated option.
    const passOn = (value: string) => (command as Command & EventEmitter).emit(`option:${present}`, value)
    command.addOption(former).on(`option:${former.name()}`, passOn)
  }
}
