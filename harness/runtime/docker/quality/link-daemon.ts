/**
 * Controls the daemon in a node's helper that degrades and measures links. The daemon starts on first use, takes one
 * command per line on stdin, and exits when stdin closes. helpers/links/ordeal-links.c documents the commands.
 */
import type Docker from 'dockerode'
import { EnvironmentError, messageOf } from '../../../core/errors.ts'
import { KeptExec } from '../kept-exec.ts'

export type DaemonNode = { readonly name: string; readonly address: string; readonly helper: Docker.Container }

type Counter = { readonly address: string; readonly tcpPort?: number; readonly seen: number }

export class LinkDaemon {
  readonly #node: string
  readonly #exec: KeptExec

  constructor({ name, helper }: DaemonNode) {
    this.#node = name
    this.#exec = new KeptExec(helper, ['ordeal-links'])
  }

  /**
   * Sends one command and returns the parsed reply. Rejects with EnvironmentError LINK_DAEMON if the daemon refuses,
   * keeps exiting or does not answer.
   */
  async ask<Answer>(line: string): Promise<Answer> {
    const [reply = ''] = await this.#exec
      .ask({ line, name: line, takes: ({ channel }) => channel === 'stdout', isLast: () => true })
      .catch((error: unknown) => Promise.reject(this.#failed(messageOf(error))))
    const answer = JSON.parse(reply) as Answer & { readonly error?: string }
    if (answer.error !== undefined) throw this.#failed([answer.error, this.#exec.stray].filter(Boolean).join(': '))
    return answer
  }

  /** Returns how many packets the daemon has handled from each sender whose packets it degrades now. */
  async counters(): Promise<readonly Counter[]> {
    return (await this.ask<{ peers: Counter[] }>('counters')).peers
  }

  close(): Promise<void> {
    return this.#exec.close()
  }

  #failed(why: string): EnvironmentError {
    return new EnvironmentError('LINK_DAEMON', `the link daemon of ${this.#node}: ${why}`, {
      hint: 'bad links need nfnetlink_queue and xt_NFQUEUE in the kernel; `ordeal doctor` shows whether they are there',
      facts: { node: this.#node },
    })
  }
}
