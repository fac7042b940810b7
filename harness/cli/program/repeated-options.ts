import type { Command } from 'commander'
import { UsageError } from '../../core/errors.ts'

/** Makes the command refuse a value of an option that would replace another. The error quotes neither, since they may hold secrets. */
export function refuseRepeatedOptions(command: Command): void {
  for (const option of command.options) {
    const flag = `--${option.name()}`
    const values = new Map<string, string>()
    command.on(`option:${option.name()}`, (value: string) => {
      // A repeatable option keeps all its values, except that each variable of --env has only one.
      const isVariable = flag === '--env' && value.includes('=')
      if (!isVariable && Array.isArray(command.getOptionValue(option.attributeName()))) return
      const what = isVariable ? `${flag} ${value.split('=')[0]}` : flag
      if ((values.get(what) ?? value) !== value)
        throw new UsageError('NOT_TOGETHER', `${what} takes one value, but is given two`, {
          hint: flag === '--nemesis' ? 'To have both, join them with a comma: --nemesis kill,pause' : 'Remove one.',
        })
      values.set(what, value)
    })
  }
}
