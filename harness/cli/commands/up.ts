/** `ordeal up` keeps a cluster running while the user types steps, and saves those steps as a plan. */
import { createInterface } from 'node:readline'
import { flagsText, quoted, replayOptions } from '../../core/replay-command.ts'
import { displayPath } from '../../execute/display-path.ts'
import { ordealCommand } from '../../execute/pasteable.ts'
import { writeReport } from '../../fixture/report.ts'
import { endpointsOf, exposed, type Servers, startTestServers } from '../../fixture/servers.ts'
import { Session } from '../../fixture/session.ts'
import { PLAN_FILE } from '../../run/store/store.ts'
import { undoLater } from '../../runtime/host/cleanup.ts'
import type { ScenarioOptions } from '../../scenario/scenario-options.ts'
import { EXIT } from '../exit-codes.ts'
import { openTerminal } from '../terminal/interruptible.ts'
import { MESSAGES, print, printError } from '../terminal/output.ts'
import { executeLine, HELP } from './up/lines.ts'

export type UpOptions = ScenarioOptions & { readonly out: string; readonly uses?: string }

export async function up({ out, uses, ...options }: UpOptions): Promise<number> {
  const terminal = openTerminal(() => 'removing the cluster')
  const setup = { out, uses: uses?.split(',') ?? [], hasQueues: true } as const
  try {
    const servers = await startTestServers(options, setup, terminal)
    terminal.status.clear()
    const session = new Session(servers, `up-${servers.run.system.name}`)
    const end = undoLater(() => save(session, options).finally(servers.cluster.stop))
    await printEndpoints(servers)
    await readLines(session).finally(end)
  } finally {
    await terminal.close()
  }
  return EXIT.valid
}

async function printEndpoints(servers: Servers): Promise<void> {
  print(`${servers.run.system.name} is up\n`)
  for (const [node, endpoint] of endpointsOf(servers)) {
    const outside = await exposed(servers, endpoint)
    print(`  ${node}  ${outside}${outside === endpoint ? '' : `, or in a container ${endpoint}`}\n`)
  }
  if (servers.network !== undefined) print(`A container can join with --network ${servers.network}\n`)
}

async function readLines(session: Session): Promise<void> {
  const isPrompt = process.stdin.isTTY === true
  const { over } = session.faults
  const lines = createInterface({ input: process.stdin, signal: over, ...(isPrompt && { output: process.stdout }) })
  let isOpen = true
  lines.on('close', () => (isOpen = false))
  // At a prompt, Ctrl-C arrives as a key.
  lines.on('SIGINT', () => process.kill(process.pid, 'SIGINT'))
  if (isPrompt) print(HELP)
  lines.prompt()
  try {
    for await (const typed of lines) {
      const line = typed.trim()
      if (line === 'exit' || line === 'quit') break
      if (!isPrompt) print(`> ${line}\n`)
      await executeLine(session, line).catch((error: unknown) => {
        if (!isPrompt || over.aborted) throw error
        printError(error)
      })
      if (isOpen) lines.prompt()
    }
    over.throwIfAborted()
  } finally {
    lines.close()
  }
}

async function save(session: Session, given: ScenarioOptions): Promise<void> {
  await writeReport(session, false, MESSAGES)
  const plan = displayPath(session.store.path(PLAN_FILE))
  // The stored options have placeholders for secrets, which the typed ones lack.
  const stored = Object.entries(replayOptions(session.servers.run.scenario))
  const repeated = stored.filter(([name]) => name in given || name === 'client' || name === 'plugin')
  print(`\nreport  ${displayPath(session.store.path('report.html'))}\nplan    ${plan}\n`)
  print(`repeat  ${ordealCommand()} run ${flagsText(Object.fromEntries(repeated))} --nemesis ${quoted(plan)}\n`)
}
