/**
 * `ordeal client-check` tests a user's client, which is a command that reads and writes JSON lines. It exits with 0 if
 * the client reports all outcomes correctly, 1 if it does not, and 5 if the test was inconclusive.
 */
import { checkClient, honestyOf, honestyText } from '../../client-check.ts'
import { commandClients } from '../../command-client/command-client.ts'
import { parseDurationMs } from '../../core/duration.ts'
import { UsageError } from '../../core/errors.ts'
import { EXIT } from '../exit-codes.ts'
import { interruptible } from '../terminal/interruptible.ts'
import { print } from '../terminal/output.ts'

export type ClientCheckCommandOptions = {
  readonly system?: string
  readonly version?: string
  readonly image?: string
  readonly target?: string
  readonly functions: string
  readonly deadline: string
  readonly json?: true
}

const DEADLINE_MS_MIN = 100
/** A client may miss its deadline by this much, because its timers and its pipe can be late on a busy machine. */
const SLACK_MS = 250

export async function clientCheck(command: readonly string[], options: ClientCheckCommandOptions): Promise<number> {
  const { functions, deadline, json, ...server } = options
  const deadlineMs = parseDurationMs(deadline)
  if (deadlineMs === undefined || deadlineMs < DEADLINE_MS_MIN)
    throw new UsageError('DEADLINE', `'${deadline}' is no deadline`, {
      hint: `such as 500ms or 2s, at least ${DEADLINE_MS_MIN}ms`,
    })
  const report = await interruptible(
    ({ onStep, signal }) =>
      checkClient({
        ...server,
        functions: functions.split(','),
        deadlineMs,
        slackMs: SLACK_MS,
        open: commandClients(command, process.env),
        signal,
        onProgress: onStep,
      }),
    () => 'removing what was started',
  )
  const verdict = honestyOf(report)
  print(
    json === true ? `${JSON.stringify({ honest: verdict === 'honest', verdict, ...report })}\n` : honestyText(report),
  )
  return { honest: EXIT.valid, dishonest: EXIT.invalid, unknown: EXIT.unknown }[verdict]
}
