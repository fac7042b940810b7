/** Implements the faults that run a command in a server's own container, or kill some of its processes. */
import { setTimeout as sleep } from 'node:timers/promises'
import { messageOf } from '../../../core/errors.ts'
import {
  type InsideStep,
  type MishapOutcome,
  type MishapStep,
  type Obstacle,
  Outcomes,
} from '../../../core/faults/mishaps.ts'
import { withSecretsNoted } from '../../../core/secrets.ts'
import { execIn } from '../exec.ts'
import { allDone } from '../in-turn.ts'
import { withSeenSyncs } from '../lines/launchers.ts'
import type { DockerNode } from '../node.ts'
import { nodeNamed } from '../node-named.ts'
import { CONTAINER_KINDS } from '../rights.ts'
import { engineOf, runOnce } from '../run-once.ts'
import { printed } from './exec-port.ts'
import { joining } from './joining.ts'
import { runOffline } from './offline-command.ts'
import { helperKind, type ProcessPort } from './process-port.ts'
import { sharesProcesses } from './stop-signals.ts'

const DEADLINE_MS = 120_000
const KILLED = 137
const NO_PROGRAM = [126, 127]
const SHELL_SCRIPT = /(^|[ /])(a|ba|da)?sh -[a-z]*c /

/**
 * Prints the ids of the server's processes that have the name in $0, and then kills them and waits for their end. The kernel cuts a name
 * off after 15 characters. Helpers in the same namespace have other mounts than process 1.
 */
const KILL = `
for process in /proc/[0-9]*; do
  [ "$process/ns/mnt" -ef /proc/1/ns/mnt ] && read -r name <"$process/comm" || continue
  if [ "$name" = "\${0:0:15}" ]; then found+=("\${process#/proc/}"); else others+=("$name"); fi
done 2>/dev/null
[ "$found" ] || { echo "no process is named $0, only: \${others[*]}" >&2; exit 1; }
echo "\${found[*]}"
[ "$found" = 1 ] && exit
kill -KILL "\${found[@]}"
for id in "\${found[@]}"; do while [ -e /proc/$id/ns/mnt ]; do sleep 0.01; done; done`

export class InsidePort extends Outcomes {
  readonly #nodes: readonly DockerNode[]
  readonly #processes: ProcessPort

  constructor(nodes: readonly DockerNode[], processes: ProcessPort) {
    super()
    this.#nodes = nodes
    this.#processes = processes
  }

  /** The engine runs no command in a paused container. The fault then stays unconfirmed, and the run continues. */
  async perform(step: InsideStep): Promise<void> {
    const act = async (node: DockerNode): Promise<void> => {
      const outcome = step.do === 'run' ? run(node, step.command) : this.#kill(node, step.name)
      this.note(step.fault, node.name, await outcome.catch((error) => ({ holds: false, detail: messageOf(error) })))
    }
    await allDone(step.nodes.map((name) => act(nodeNamed(this.#nodes, name))))
  }

  async obstacle(step: MishapStep, name: string): Promise<Obstacle | undefined> {
    if (step.do === 'configure' && step.change.args.length > 0) {
      const { Path, Args } = await nodeNamed(this.#nodes, name).server.inspect()
      const why = 'its command line is a shell script, which would not pass more arguments on'
      return SHELL_SCRIPT.test([Path, ...Args].join(' ')) ? { why, hint: 'Use `set` or `env`.' } : undefined
    }
    if (step.do !== 'run' || step.command[0] !== 'sh') return undefined
    const tried = await execIn(nodeNamed(this.#nodes, name).server, ['sh', '-c', ':']).catch(() => undefined)
    if (!NO_PROGRAM.includes(tried?.exitCode ?? 0)) return undefined
    return { why: 'it has no shell', hint: 'Give the command as a list of a program and its arguments.' }
  }

  async #kill(node: DockerNode, name: string): Promise<MishapOutcome> {
    const { server } = node
    const result = await joining(node, async () => {
      const { State, HostConfig } = await server.inspect()
      if (!State.Running) return 'its server does not run'
      if (sharesProcesses(HostConfig)) return 'it has no process namespace of its own'
      const place = { PidMode: `container:${server.id}`, NetworkMode: 'none' }
      const job = { command: ['bash', '-c', KILL, name], rights: CONTAINER_KINDS.signals, deadlineMs: DEADLINE_MS }
      return runOnce(engineOf(server), { ...(await helperKind(node)), ...job, place })
    })
    if (typeof result === 'string') return { holds: false, detail: result }
    const ids = result.stdout.match(/\d+/g) ?? []
    if (ids.length === 0 || result.stderr !== '') return { holds: false, detail: printed(result) }
    // Only the engine can kill process 1. If process 1 exits because a child was killed, the kill script dies with it.
    const ends = ids[0] === '1' || result.exitCode === KILLED
    if (ends) await this.#processes.perform({ port: 'process', do: 'kill', nodes: [node.name] })
    return { holds: true, detail: `killed process ${ids.join(', ')}${ends ? ', and the container ended' : ''}` }
  }
}

async function run(node: DockerNode, stored: readonly string[]): Promise<MishapOutcome> {
  const inspected = await node.server.inspect()
  const command = withSeenSyncs(
    inspected,
    stored.map((word) => withSecretsNoted(word, process.env)),
  )
  const variables = pathOverride(inspected.Config.Env ?? [])
  const isOffline = !inspected.State.Running
  const result = await (isOffline
    ? runOffline(node, inspected, { command, variables, deadlineMs: DEADLINE_MS })
    : Promise.race([execIn(node.server, command, { Env: variables }), sleep(DEADLINE_MS, undefined, { ref: false })]))
  if (result === undefined) return { holds: false, detail: `it still ran after ${DEADLINE_MS / 1000} s` }
  const end = `exit code ${result.exitCode}${isOffline ? ' while the server was stopped' : ''}`
  return { holds: result.exitCode === 0, detail: [end, printed(result)].filter(Boolean).join(': ') }
}

/** Puts the container's ORDEAL_EXEC_PATH in front of its PATH. A system cannot set PATH itself, because each image has its own. */
function pathOverride(environment: readonly string[]): string[] {
  const folders = ['ORDEAL_EXEC_PATH=', 'PATH='].map((name) =>
    environment.find((entry) => entry.startsWith(name))?.slice(name.length),
  )
  return folders.includes(undefined) ? [] : [`PATH=${folders.join(':')}`]
}
