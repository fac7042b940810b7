/**
 * The channel to a node's helper, through which ports set packet rules, read counters and run commands. It is one exec
 * that stays open, with two programs of the helper's image:
 *
 *     stdin -> bash -> nft --interactive -> stdout     The answers come in the order of the requests.
 *                   -> a background job  -> stderr     Each line of an answer begins with the job's number.
 *
 * nft stays running because a new nft needs 20 ms to replace a rule, most of it in the kernel as it exits, and a running
 * one needs 2 ms. Jobs run beside it, so a slow probe delays no change of the rules.
 */
import type Docker from 'dockerode'
import { EnvironmentError, messageOf } from '../../core/errors.ts'
import { type ExecRequest, KeptExec } from './kept-exec.ts'

/** nft has no echo command, so the output of a `describe` command marks the end of each answer. */
const MARK = { command: 'describe ip ttl', answer: /^payload expression, datatype integer/ }

/** A job's output is sent in pieces on single lines, which are short enough for a pipe to write each atomically. */
const SCRIPT = `
rules() { printf '%s\\n' "$@" '${MARK.command}'; }
datagrams() { local to; for to in "\${@:2}"; do echo probe > "/dev/udp/$to/$1"; done 2> /dev/null; rules; }
job() {
  local output status at
  output=$("\${@:2}" 2>&1); status=$?
  output=\${output//$'\\n'/$'\\r'}
  for ((at = 0; at < \${#output}; at += 1000)); do printf '%s+%s\\n' "$1" "\${output:at:1000}"; done
  printf '%s=%s\\n' "$1" $status
}
exec nft --json --interactive < <(while IFS= read -r line; do eval "$line"; done) 2>&1`

/** `output` has both stdout and stderr. */
export type Printed = { readonly isOk: boolean; readonly output: string }

/** Returns the channel to a node's helper. */
export type ChannelOf = (node: { readonly name: string }) => HelperChannel

/** All methods reject with EnvironmentError LINKS_FAILED if the helper cannot be reached. Requests must be safe to repeat. */
export class HelperChannel {
  readonly #node: string
  readonly #exec: KeptExec
  #jobs = 0

  constructor({ name, helper }: { readonly name: string; readonly helper: Docker.Container }) {
    this.#node = name
    this.#exec = new KeptExec(helper, ['bash', '-c', SCRIPT])
  }

  /** Has nft execute the commands as one transaction. A listing is printed as JSON. */
  async nft(commands: string): Promise<Printed> {
    // An interactive nft executes each line by itself.
    const lines = await this.#inOrder('nft', ['rules', commands.replaceAll('\n', ';')])
    return { isOk: !lines.some((line) => line.includes('Error: ')), output: lines.join('\n') }
  }

  /** Sends one datagram to this UDP port of each address. Whether they arrive is for the receivers' counters to show. */
  async sendDatagrams(port: number, addresses: readonly string[]): Promise<void> {
    await this.#inOrder('datagrams', ['datagrams', String(port), ...addresses])
  }

  /** Runs a command in the helper container, concurrently with other requests. The command must end within a few seconds. */
  async run(command: readonly string[]): Promise<Printed> {
    const job = ++this.#jobs
    const lines = await this.#ask({
      line: `job ${job} ${command.map(quoted).join(' ')} >&2 &`,
      name: command[0] ?? '',
      takes: ({ channel, text }) => channel === 'stderr' && (text.startsWith(`${job}+`) || text.startsWith(`${job}=`)),
      isLast: (text) => text.startsWith(`${job}=`),
    })
    const pieces = lines.map((line) => line.slice(`${job}+`.length))
    return { isOk: pieces.pop() === '0', output: pieces.join('').replaceAll('\r', '\n') }
  }

  close(): Promise<void> {
    return this.#exec.close()
  }

  async #inOrder(name: string, words: readonly string[]): Promise<readonly string[]> {
    const lines = await this.#ask({
      line: words.map(quoted).join(' '),
      name,
      takes: ({ channel }) => channel === 'stdout',
      isLast: (text) => MARK.answer.test(text),
    })
    return lines.slice(0, -1)
  }

  async #ask(request: ExecRequest): Promise<readonly string[]> {
    try {
      return await this.#exec.ask(request)
    } catch (cause) {
      throw new EnvironmentError('LINKS_FAILED', `could not reach the helper of ${this.#node}: ${messageOf(cause)}`, {
        hint: this.#exec.isHung
          ? 'The machine of the engine may be overloaded. Run again with fewer nodes, or when it has less to do.'
          : 'the kernel must have nf_tables, and the helper container of the node must run',
        facts: { node: this.#node, command: request.name },
        cause,
      })
    }
  }
}

/** Quotes a word for bash so that it stays on one line. */
function quoted(word: string): string {
  return `$'${word.replace(/['\\]/g, '\\$&').replaceAll('\n', '\\n')}'`
}
