/**
 * Keeps the stderr of a run's client programs, and counts their crashes and replacements. A program may be started deep inside
 * a user's definition, or in advance as a spare. So it finds its log through the asynchronous context of its first request.
 */
import { AsyncLocalStorage } from 'node:async_hooks'
import { appendFileSync, mkdirSync } from 'node:fs'
import { join } from 'node:path'
import type { AsyncClient } from '../contracts/client.ts'
import { hideSecrets } from '../core/hide-secrets.ts'
import { isRenewal } from './renewal.ts'

/** A log ends after this many characters, so that a client that logs in a loop cannot fill the disk. */
const LOG_MAX = 64 * 2 ** 20

export type ProcessListener = {
  onStderr(line: string): void
  onCrash(how: string): void
  onClose(): void
}

/** The context is global because a plugin may import another copy of ordeal than the one that runs it. */
const shared = globalThis as { [key: symbol]: AsyncLocalStorage<() => ProcessListener> | undefined }
const KEY = Symbol.for('ordeal.process-log')
shared[KEY] ??= new AsyncLocalStorage()
const context = shared[KEY]

/** A process calls this at its first request. It gets no listener if the request does not belong to a run. */
export function joinProcessLog(): ProcessListener | undefined {
  return context.getStore()?.()
}

export class ProcessLog {
  readonly crashes: { readonly name: string; readonly how: string }[] = []
  processes = 0
  replacements = 0
  /** This many processes were closed, and have no successor yet. */
  #vacancies = 0
  readonly #sizes = new Map<string, number>()
  readonly #folder: string

  constructor(folder: string) {
    this.#folder = folder
  }

  /** Returns the same client, whose process logs to NAME.log if it has one. A control's process is not counted. */
  follow(name: string, client: AsyncClient, isControl = false): AsyncClient {
    const isPlanned = isRenewal()
    const join = () => this.#join(name, isControl, isPlanned)
    return {
      invoke: (request, deadlineMs) => context.run(join, () => client.invoke(request, deadlineMs)),
      close: () => client.close(),
    }
  }

  /** The clients that prepared the run were closed because their work was done, so later ones do not replace them. */
  beginCounting(): void {
    this.#vacancies = 0
    this.replacements = 0
  }

  /** With `isPlanned`, ordeal starts this process for the final reads, so it does not count as the replacement of a failed one. */
  #join(name: string, isControl: boolean, isPlanned: boolean): ProcessListener {
    const label = isControl ? 'control' : `#${++this.processes}`
    const onStderr = (line: string) => this.#write(name, `[${label}] ${hideSecrets(line)}\n`)
    onStderr('ordeal: this process gets its first request')
    if (isControl) return { onStderr, onCrash: () => {}, onClose: () => {} }
    if (this.#vacancies > 0) {
      this.#vacancies -= 1
      if (!isPlanned) this.replacements += 1
    }
    return {
      onStderr,
      onCrash: (how) => {
        this.crashes.push({ name, how })
        onStderr(`ordeal: this process ${how.split('\n')[0]}`)
      },
      onClose: () => {
        this.#vacancies += 1
      },
    }
  }

  #write(name: string, text: string): void {
    const size = this.#sizes.get(name) ?? 0
    if (size > LOG_MAX) return
    this.#sizes.set(name, size + text.length)
    const ending = size + text.length > LOG_MAX ? 'ordeal: the log is full, and the rest is left out\n' : ''
    try {
      if (size === 0) mkdirSync(this.#folder, { recursive: true })
      appendFileSync(join(this.#folder, `${name.replace(/[^\w.-]/g, '-')}.log`), text + ending)
    } catch {
      // No verdict depends on this log. If the disk is full, writing the history reports it.
    }
  }
}
