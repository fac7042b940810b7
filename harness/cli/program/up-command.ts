/** Declares the options and help of `ordeal up`, which ../commands/up.ts implements. */
import type { Command } from 'commander'
import { rowsIn } from '../../core/option-rows.ts'
import { CLUSTER_KEYS } from '../../fixture/api.ts'
import type { Ended } from './ended.ts'
import { addMachineOptions } from './machine-options.ts'
import { flagsOf } from './table-options.ts'

export function addUp(program: Command, ended: Ended): void {
  const command = program
    .command('up')
    .summary('start a cluster, and inject faults by hand')
    .description(
      'Starts a cluster, prints how to connect, and takes steps such as `kill leader` at a prompt or from standard input. At the end it saves them as a plan.',
    )
    .argument('[system]', 'etcd, kafka, ... or ./file.ts; a compose file needs none')
    .option('--uses <faults>', 'faults of disks and clocks to start the nodes for, such as power,wall-jump')
    .option('--json', 'answer each line with one line of JSON, and keep the cluster after an error')
  for (const { name, key } of rowsIn('run'))
    if (CLUSTER_KEYS.some((each) => each === key))
      for (const each of flagsOf(name)) command.addOption(each.hideHelp(each.hidden || name === 'system'))
  addMachineOptions(command)
  command.action(async (system, options) =>
    ended(await (await import('../commands/up.ts')).up({ ...options, ...(system && { system }) })),
  )
}
