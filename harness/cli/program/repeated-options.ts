import type { Command } from 'commander'
import { printMessage } from '../terminal/output.ts'

/** Makes the command warn when one value of an option replaces another. The warning quotes neither, since they may hold secrets. */
export function warnOfRepeatedOptions(command: Command): void {
  for (const option of command.options) {
    const flag = `--${option.name()}`
    const values = new Map<string, string>()
    command.on(`option:${option.name()}`, (value: string) => {
      // A repeatable option keeps all its values, except that each variable of --env has only one.
      const isVariable = flag === '--env' && value.includes('=')
      if (!isVariable && Array.isArray(command.getOptionValue(option.attributeName()))) return
      const what = isVariable ? `${flag} ${value.split('=')[0]}` : flag
      const advice = flag === '--nemesis' ? '; to have both, join them with a comma' : ''
      if ((values.get(what) ?? value) !== value) printMessage(`warning: only the last ${what} counts${advice}`)
      values.set(what, value)
    })
  }
}
