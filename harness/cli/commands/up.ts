/** `ordeal up` keeps a cluster running while the user types steps, and saves those steps as a plan. */
import { createInterface } from 'node:readline'
import { HarnessError } from '../../core/errors.ts'
import { flagsText, quoted, replayOptions } from '../../core/replay-command.ts'
import { displayPath } from '../../execute/display-path.ts'
import { errorForReport } from '../../execute/error-text.ts'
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
import { executeLine, HELP, type LineAnswer } from './up/lines.ts'

export type UpOptions = ScenarioOptions & { readonly out: string; readonly uses?: string; readonly json?: true }

export async function up({ out, uses, json, ...options }: UpOptions): Promise<number> {
  const terminal = openTerminal(() => 'removing the cluster')
  const setup = { out, uses: uses?.split(',') ?? [], hasQueues: true } as const
  try {
    const servers = await startTestServers(options, setup, terminal).catch((error: unknown) => {
      printAnswer({ text: '', error }, json)
      throw error
    })
    terminal.status.clear()
    const session = new Session(servers, `up-${servers.run.system.name}`)
    const end = undoLater(() => save(session, options, json).finally(servers.cluster.stop))
    printAnswer(await howToConnect(servers), json)
    await readLines(session, json).finally(end)
  } finally {
    await terminal.close()
  }
  return EXIT.valid
}

function printAnswer({ text, fields, error }: LineAnswer, isJson = false): void {
  const code = error instanceof HarnessError ? error.code : null
  const outcome = error === undefined ? { ok: true } : { ok: false, code, error: errorForReport(error) }
  print(isJson ? `${JSON.stringify({ ...outcome, ...fields })}\n` : text)
}

async function howToConnect(servers: Servers): Promise<LineAnswer> {
  const { run, network, support } = servers
  const rows = [`${run.system.name} is up`]
  const nodes = []
  for (const [name, inContainer] of endpointsOf(servers)) {
    const endpoint = await exposed(servers, inContainer)
    nodes.push({ name, endpoint, ...(network && { inContainer }) })
    rows.push(`  ${name}  ${endpoint}${endpoint === inContainer ? '' : `, or in a container ${inContainer}`}`)
  }
  const first = nodes[0]?.endpoint as string
  const connectionUrl = support.connectionUrl?.(first) ?? first
  if (connectionUrl !== first) rows.push(`Connect to ${connectionUrl}`)
  if (network !== undefined) rows.push(`A container can join with --network ${network}`)
  return { text: `${rows.join('\n')}\n`, fields: { connectionUrl, nodes, network } }
}

async function readLines(session: Session, isJson = false): Promise<void> {
  const isPrompt = process.stdin.isTTY === true && !isJson
  // Nobody reads the answers to a script, so its first error ends it.
  const isScript = !isPrompt && !isJson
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
      if (isScript) print(`> ${line}\n`)
      const answer = await executeLine(session, line)
      printAnswer(answer, isJson)
      if (answer.error !== undefined && (isScript || over.aborted)) throw answer.error
      if (answer.error !== undefined && isPrompt) printError(answer.error)
      if (isOpen) lines.prompt()
    }
    over.throwIfAborted()
  } finally {
    lines.close()
  }
}

async function save(session: Session, given: ScenarioOptions, isJson = false): Promise<void> {
  await writeReport(session, false, MESSAGES)
  const plan = displayPath(session.store.path(PLAN_FILE))
  // The stored options have placeholders for secrets, which the typed ones lack.
  const stored = Object.entries(replayOptions(session.servers.run.scenario))
  const repeated = stored.filter(([name]) => name in given || name === 'client' || name === 'plugin')
  const report = displayPath(session.store.path('report.html'))
  const repeat = `${ordealCommand()} run ${flagsText(Object.fromEntries(repeated))} --nemesis ${quoted(plan)}`
  const text = `\nreport  ${report}\nplan    ${plan}\nrepeat  ${repeat}\n`
  printAnswer({ text, fields: { report, plan, repeat } }, isJson)
}
