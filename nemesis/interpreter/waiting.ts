/** Lets the tasks of a plan wait for a time or for each other, without promises, so that they also run in the simulator. */
import type { Host, Task } from '../tasks/ask.ts'

/** A condition variable: `ring` wakes all waiting tasks, and each must then check its condition again. */
export class Bell {
  readonly #host: Host
  readonly #waiting = new Set<() => void>()

  constructor(host: Host) {
    this.#host = host
  }

  ring(): void {
    for (const wake of [...this.#waiting]) wake()
  }

  /** Waits until `holds` returns true or the time `untilNs` has come, and returns whether it holds. */
  *until(holds: () => boolean, untilNs: number = Number.POSITIVE_INFINITY): Task<boolean> {
    while (!holds() && this.#host.nowNs() < untilNs)
      yield { ask: 'park', park: (resume) => this.#park(holds, untilNs, resume) }
    return holds()
  }

  #park(holds: () => boolean, untilNs: number, resume: () => void): void {
    const end = (): void => {
      if (this.#waiting.delete(wake)) resume()
    }
    const wake = (): void => {
      if (holds()) end()
    }
    this.#waiting.add(wake)
    if (Number.isFinite(untilNs)) this.#host.wakeAt(untilNs, end)
  }
}

/** A set of tasks that run side by side. */
export class TaskGroup {
  readonly #host: Host
  readonly #bell: Bell
  #running = 0

  constructor(host: Host) {
    this.#host = host
    this.#bell = new Bell(host)
  }

  get isIdle(): boolean {
    return this.#running === 0
  }

  spawn(task: Task): void {
    this.#running += 1
    this.#host.spawn(task, () => {
      this.#running -= 1
      this.#bell.ring()
    })
  }

  *join(): Task {
    yield* this.#bell.until(() => this.isIdle)
  }
}
