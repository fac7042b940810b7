/** A vitest reporter that sends each file's counts and time to the gate, which has started this vitest (programs.ts). */
import { relative } from 'node:path'
import type { Reporter, SerializedError, TestModule, Vitest } from 'vitest/node'
import { skippedText, type Tally, tallyOf } from '../../test/support/plain-line-reporter.ts'

export type FileResult = {
  readonly name: string
  readonly tally: Tally
  readonly timeMs: number
  /** A test that is skipped without a reason does not apply at all, so it lacks nothing. */
  readonly lacksPrerequisite: boolean
}

export type Message =
  | ({ readonly type: 'file' } & FileResult)
  | { readonly type: 'image'; readonly name: string; readonly timeMs: number }
  /** An error was thrown outside of any test. `name` is the file that was running, if vitest knows it. */
  | { readonly type: 'error'; readonly name: string | undefined }
  | { readonly type: 'skipped'; readonly text: string }

/** npm does not pass the gate's channel on, so below `npm test` a message is a line of output that begins with this text. */
export const MESSAGE_LINE = 'to the gate: '

// biome-ignore lint/style/noDefaultExport: vitest loads a reporter of one's own by its default export.
export default class GateReporter implements Reporter {
  #vitest: Vitest | undefined
  readonly #sentErrors = new Set<unknown>()

  onInit(vitest: Vitest): void {
    this.#vitest = vitest
    // This vitest leads a process group, which must not go on if the gate is killed.
    process.once('disconnect', () => process.kill(-process.pid, 'SIGTERM'))
    process.channel?.unref()
  }

  async onTestModuleEnd(module: TestModule): Promise<void> {
    // Errors go first, so that a run that is interrupted later has not stored their file as passed.
    await this.#sendErrors(this.#vitest?.state.getUnhandledErrors() ?? [])
    for (const test of module.children.allTests('passed')) {
      const { image } = test.meta()
      if (image !== undefined) await send({ type: 'image', name: image, timeMs: test.diagnostic()?.duration ?? 0 })
    }
    // A file whose process has died ends with tests that have no result. The gate fails a file that it hears nothing of.
    if ([...module.children.allTests('pending')].length > 0) return
    const { setupDuration, collectDuration, duration } = module.diagnostic()
    const timeMs = setupDuration + collectDuration + duration
    const lacksPrerequisite = skippedText([module]) !== ''
    await send({ type: 'file', name: module.relativeModuleId, tally: tallyOf([module], []), timeMs, lacksPrerequisite })
  }

  async onTestRunEnd(modules: readonly TestModule[], unhandled: readonly SerializedError[]): Promise<void> {
    await this.#sendErrors(unhandled)
    await send({ type: 'skipped', text: skippedText(modules) })
  }

  async #sendErrors(errors: readonly unknown[]): Promise<void> {
    for (const error of errors) {
      if (this.#sentErrors.has(error)) continue
      this.#sentErrors.add(error)
      const path = (error as { readonly VITEST_TEST_PATH?: string } | undefined)?.VITEST_TEST_PATH
      await send({ type: 'error', name: path && relative(process.cwd(), path) })
    }
  }
}

function send(message: Message): Promise<unknown> {
  return new Promise((sent) => {
    if (process.send) process.send(message, sent)
    else process.stdout.write(`${MESSAGE_LINE}${JSON.stringify(message)}\n`, sent)
  })
}
