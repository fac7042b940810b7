/** `ordeal beside` runs a command in a container on the engine, so that its clients are close to the nodes. */

import { existsSync, realpathSync } from 'node:fs'
import { resolve } from 'node:path'
import type { Command } from 'commander'
import { UsageError } from '../../core/errors.ts'
import { unknownName } from '../../core/nearest.ts'
import { COMMIT_VARIABLES, JOB_VARIABLE, WORKSPACE_VARIABLES } from '../../execute/ci-variables.ts'
import { displayPath } from '../../execute/display-path.ts'
import { COMMAND_VARIABLE, ordealCommand } from '../../execute/pasteable.ts'
import { indexRuns } from '../../execute/write-reports.ts'
import { configFile } from '../../plugins/config-file.ts'
import { fileWithWord } from '../../plugins/import-plugin.ts'
import { connectEngine } from '../../runtime/docker/engine/engine.ts'
import { getImage } from '../../runtime/docker/images/get-image.ts'
import { GET_IMAGES, REGISTRY_MIRROR } from '../../runtime/docker/images/image-policy.ts'
import { runnerImage } from '../../runtime/docker/images/runner-image.ts'
import { engineSocket, runInRunner } from '../../runtime/docker/runner.ts'
import { ADDRESS_RANGE } from '../../runtime/docker/subnets.ts'
import { removeDeadRuns } from '../../runtime/start.ts'
import { filesOfItems } from '../../scenario/load-faults.ts'
import { itemsOf } from '../../scenario/nemesis-items.ts'
import type { ScenarioOptions } from '../../scenario/scenario-options.ts'
import { baselineFile, refuseUnrelatedFiles } from '../../suite/result-files.ts'
import { SHARD_VARIABLES, shardOf } from '../../suite/shard.ts'
import { EXIT } from '../exit-codes.ts'
import { interruptible } from '../terminal/interruptible.ts'
import { MESSAGES, printMessage, relay } from '../terminal/output.ts'
import { addStepSummary } from './suite-result.ts'

export type BesideOptions = {
  readonly with?: readonly string[]
  readonly env?: readonly string[]
  readonly socket?: string
}

const WITH_CLIENTS = ['run', 'guarantees', 'suite', 'bisect', 'shrink', 'client-check', 'doctor']
/** These variables also apply on another machine that runs a command for this one. */
export const SETTINGS: readonly string[] = [GET_IMAGES, REGISTRY_MIRROR, 'ORDEAL_READY_LIMIT', ADDRESS_RANGE]
const PASSED_ON = [
  ...SETTINGS,
  'GITHUB_ACTIONS',
  JOB_VARIABLE,
  ...SHARD_VARIABLES,
  ...COMMIT_VARIABLES,
  ...WORKSPACE_VARIABLES,
]

/** Resolves with the exit code of the command. */
export async function beside(
  args: readonly string[],
  options: BesideOptions,
  commands: readonly Command[],
): Promise<number> {
  const [name = '', ...rest] = args
  const command = commands.find((each) => each.name() === name && WITH_CLIENTS.includes(name))
  if (command === undefined) throw unknownName('UNKNOWN_COMMAND', 'command for beside:', name, WITH_CLIENTS)
  // The arguments are only parsed here, so that a wrong option is reported before an image is built.
  await command.action(() => {}).parseAsync(rest, { from: 'user' })
  const { out, shard } = command.opts<{ readonly out?: string; readonly shard?: string }>()
  // Refuse now if the suite's reports would overwrite unrelated files, because the container cannot see those files.
  if (name === 'suite' && out !== undefined && shardOf(shard, process.env).total === 1) refuseUnrelatedFiles(out)
  const files = filesToSend(command, options.with ?? [])
  const variables = [...PASSED_ON, ...(options.env ?? [])].flatMap((each) =>
    each in process.env ? `${each}=${process.env[each]}` : [],
  )
  // The user pastes the commands that the container prints into the host's shell, so they must start ordeal as the host does.
  variables.push(`${COMMAND_VARIABLE}=${ordealCommand()}`)
  const engine = await connectEngine()
  const { docker } = engine
  const socket = options.socket ?? engineSocket(engine)
  const { exitCode, stepSummary } = await interruptible(
    async (terminal) => {
      await removeDeadRuns(printMessage)
      const { reference: image } = await getImage(docker, { title: 'the runner', recipe: runnerImage() }, terminal)
      terminal.status.clear()
      printMessage(`starting ${image}${files.length === 0 ? '' : ` with ${files.map(displayPath).join(', ')}`}`)
      return runInRunner(docker, {
        image,
        args,
        variables,
        files,
        out: out && resolve(out),
        socket,
        onOutput: relay,
      })
    },
    () => 'stopping the container, and copying its files back',
  )
  if (stepSummary !== '') addStepSummary(stepSummary)
  // Rewrite the index page of all runs, because the one from the container lists only the container's own runs.
  if (out !== undefined && name !== 'suite') indexRuns(out, MESSAGES)
  if (exitCode === EXIT.usage)
    printMessage('The container has only the files that the command names. To send others: ordeal beside --with PATH')
  return exitCode
}

/** Only files that the command names leave this machine, because a working folder may hold secrets. */
function filesToSend(command: Command, further: readonly string[]): readonly string[] {
  const missing = further.find((path) => !existsSync(path))
  if (missing !== undefined) throw new UsageError('BAD_OPTION', `--with ${missing}: there is no such file or folder`)
  const {
    system = '',
    workload = '',
    nemesis = '',
    baseline,
    plugin = [],
  } = command.opts<ScenarioOptions & { baseline?: string }>()
  const code = [system, workload, ...plugin, ...command.args].map((arg) => fileWithWord(arg)?.from)
  const named = [
    ...code,
    ...filesOfItems(itemsOf(nemesis)),
    ...command.args,
    baseline && baselineFile(baseline),
    configFile(),
    ...further,
  ]
  const paths = named.flatMap((path) =>
    path !== undefined && existsSync(path) ? [resolve(path), realpathSync(path)] : [],
  )
  return [...new Set(paths)]
}
