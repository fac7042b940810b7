/** Declares the options and help of `ordeal client-check`, which ../commands/client-check.ts implements. */
import type { Command } from 'commander'
import type { Ended } from './ended.ts'
import { addMachineOptions } from './machine-options.ts'
import { flag } from './table-options.ts'

export function addClientCheck(program: Command, ended: Ended): void {
  const command = program
    .command('client-check')
    .summary('test whether your own client reports outcomes correctly')
    .description(
      'Runs your client against a correct server, drops and delays messages between them, and reports operations that were ' +
        'sent twice, applied writes that were reported as failed, and answers after the deadline. The client finds the ' +
        'server in ORDEAL_TARGET (or {target} in its arguments), reads operations as JSON lines from stdin, ' +
        '{ "id", "f", "key", "value", "deadlineMs" }, and answers { "id", "type": "ok|fail|info", "value", "error" } on ' +
        'stdout. Exit 0: all outcomes were correct; 1: some were wrong; 5: not enough happened to know.',
    )
    .argument('<command...>', 'after --, such as: -- node my-client.js')
    .addOption(flag('system', 'start one node of etcd, consul or zookeeper, whose data shows what was applied'))
    .addOption(flag('version', 'version of the system (default: see `ordeal list systems`)'))
    .addOption(flag('image', 'container image to use instead'))
    .option('--target <address>', 'use your own server at HOST:PORT instead; then only requests are counted')
    .option('--functions <names>', 'functions to test: read, write, cas', 'read,write')
    .option('--deadline <duration>', 'deadline of each operation', '1s')
    .option('--json', 'print the report as JSON')
    .action(async (command, options) =>
      ended(await (await import('../commands/client-check.ts')).clientCheck(command, options)),
    )
  addMachineOptions(command)
}
