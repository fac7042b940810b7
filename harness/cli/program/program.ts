/**
 * Declares every command with its options and its help. A command's implementation is loaded only when the command is
 * called, so that help appears quickly.
 */

import { Command, Help } from 'commander'
import { ordealCommand } from '../../execute/pasteable.ts'
import { ordealVersion } from '../../execute/version.ts'
import { print, printMessage } from '../terminal/output.ts'
import { addBugs, addReplay, addShrink } from './campaign-commands.ts'
import { addClientCheck } from './client-check-command.ts'
import { addElections } from './elections-command.ts'
import type { Ended } from './ended.ts'
import { EXAMPLES } from './examples.ts'
import { addExplore } from './explore-command.ts'
import { addFormerOptions } from './former-options.ts'
import { addGuarantees } from './guarantees-command.ts'
import { addImages, addList, addMachine, addNew } from './machine-commands.ts'
import { withAdvice } from './misplaced-words.ts'
import { guardOut } from './out-option.ts'
import { refuseRepeatedOptions } from './repeated-options.ts'
import { addRun } from './run-command.ts'
import { omitFromHelp } from './short-help.ts'
import { addCheck, addReports } from './stored-run-commands.ts'
import { addBeside, addBisect, addSuite } from './suite-commands.ts'
import { addUp } from './up-command.ts'

/** The help lists these commands first, whichever group they are declared in. */
const EVERYDAY = ['run', 'up', 'guarantees', 'explore', 'suite', 'list', 'init', 'new', 'doctor']

/** Only `--help-all` lists these, because another command does their main job: `run FOLDER` also repeats a case. */
const TWINS = ['replay']

export function createProgram(ended: Ended): Command {
  const program = new Command('ordeal')
    .description('Tests distributed systems: runs clients and faults, and checks the history.')
    .usage('[--version] [--help] [--help-all] command')
    .version(ordealVersion(), '-V, --version', 'print the version of ordeal')
    .configureOutput({
      writeOut: print,
      writeErr: (text) => printMessage(text.trimEnd()),
    })
    .enablePositionalOptions()
    .exitOverride()
    .configureHelp({
      subcommandTerm: (command) => command.name(),
      // The top-level help omits the list of options to fit one screen. Its usage line already shows them.
      visibleOptions(command) {
        return command.parent === null ? [] : Help.prototype.visibleOptions.call(this, command)
      },
    })
    .showHelpAfterError('(run with --help for usage)')
    .helpCommand(false)
    .addHelpText('after', EXIT_CODES_HELP)
  program.commandsGroup('More ways to test a system:')
  addRun(program, ended)
  addUp(program, ended)
  addGuarantees(program, ended)
  addExplore(program, ended)
  addElections(program, ended)
  addClientCheck(program, ended)
  addSuite(program, ended)
  addBisect(program, ended)
  addBeside(program, ended)
  addBugs(program, ended)
  program.commandsGroup('Stored runs and images:')
  addCheck(program, ended)
  addReports(program, ended)
  addShrink(program, ended)
  addReplay(program, ended)
  addList(program, ended)
  addNew(program, ended)
  addImages(program, ended)
  addMachine(program, ended)
  for (const command of program.commands) if (EVERYDAY.includes(command.name())) command.helpGroup('Everyday commands:')
  for (const command of program.commands) addFormerOptions(command)
  for (const command of program.commands) guardOut(command)
  omitFromHelp(program, TWINS)
  addGuidance(program, [])
  return program
}

/** Adds help examples, and advice for wrong flags and commands, to the command and its subcommands. */
function addGuidance(command: Command, path: readonly string[]): void {
  const examples = EXAMPLES[path.join(' ')] ?? []
  command
    .addHelpText('after', () =>
      ['\nExamples:', ...examples.map((example) => `  ${ordealCommand()} ${example}`)].join('\n'),
    )
    .configureOutput({ outputError: (message, write) => write(withAdvice(message, command)) })
  refuseRepeatedOptions(command)
  for (const child of command.commands) addGuidance(child, [...path, child.name()])
}

const EXIT_CODES_HELP = `
Exit codes: 0 valid, or --expect met; 1 invalid; 5 unknown; 2 wrong usage;
3 environment; 4 plugin; 70 bug in ordeal.`
